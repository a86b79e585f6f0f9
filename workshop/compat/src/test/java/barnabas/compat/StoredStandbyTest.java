package barnabas.compat;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Setup;
import barnabas.harness.Folders;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Promotes the standbys that `workshop/releases/store-standby` has made.
@Tag("slow")
final class StoredStandbyTest {
  private static final Path ARCHIVES = Path.of("../releases/src/test/resources/standby");

  static String[] stored() {
    return ARCHIVES.toFile().list();
  }

  @ParameterizedTest
  @MethodSource("stored")
  void aStoredStandbyIsPromotedAtItsLastPoint(String archive, @TempDir Path folder)
      throws Exception {
    Folders.unpack(ARCHIVES.resolve(archive), folder);
    String settings = "log.retention.ms=-1\ngroup.initial.rebalance.delay.ms=0";
    try (Broker broker = Broker.start(folder, Setup.of(List.of(), settings, List.of()))) {
      Cli cli = Cli.of(broker);
      assertThat(cli.feed("x\n", "produce orders").output()).contains("is a standby");
      // Only the point's entries can bring the group's offset back.
      cli.run("groups reset g --topic orders --to-latest --execute");

      cli.run("standby promote --execute");

      cli.runWithInput("e\n", "produce orders");
      String consume = "consume orders --isolation-level read_committed --format <%s>";
      assertThat(cli.run(consume)).contains("<b><c><d><e>").doesNotContain("<a>");
      assertThat(cli.run(consume + " --group g")).contains("<c><d><e>").doesNotContain("<b>");
    }
  }
}
