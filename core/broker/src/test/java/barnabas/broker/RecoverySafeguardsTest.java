package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sim.ports.Mutant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Mutation tests of quorum recovery: [LostQuorum#play] must fail, with the matching assertion, in
/// a product that lacks one safeguard.
@Tag("slow")
final class RecoverySafeguardsTest {

  @ParameterizedTest
  @CsvSource({
    "quorum.Transport, isSuperseded, old voters are fenced",
    "quorum.MetadataOpen$Opened, isFenced, the fence is stored",
    "quorum.Survivor, skip, terms are skipped",
    "metadata.image.RecoveredImage, skipEpochs, epochs are skipped",
    "metadata.image.RecoveredImage, skipProducerIds, producer ids are skipped",
    "broker.UnknownLogs, isUnknown, unknown logs are set aside"
  })
  void aMissingSafeguardIsNoticed(String type, String method, String assertion) throws Exception {
    Class<?> scenario =
        new Mutant(type, method, "quorum", "metadata", "replica", "coordinator", "broker", "log")
            .loadClass(LostQuorum.class.getName());

    assertThatThrownBy(() -> scenario.getMethod("play", long.class).invoke(null, 0L))
        .cause()
        .hasMessageContaining(assertion);
  }
}
