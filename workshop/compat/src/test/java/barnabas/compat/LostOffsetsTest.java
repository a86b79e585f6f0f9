package barnabas.compat;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.harness.Broker;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The messages of a single broker process that has lost records.
@Tag("slow")
final class LostOffsetsTest {

  @Test
  void theLogAndTheStatusNameTheOffsets() throws Exception {
    try (Broker broker = Broker.start()) {
      Cli.of(broker).run("topics create t --partitions 3");
      for (int partition = 0; partition < 2; partition++) {
        assertThat(Cli.of(broker).feed("a\nb\n", "produce t --partition " + partition).code())
            .isZero();
      }
      broker.stop();
      Files.move(folder(broker, 0), broker.data().resolve("elsewhere"));
      Files.write(folder(broker, 1).resolve("0".repeat(20) + ".log"), new byte[0]);
      Files.delete(broker.data().resolve("journal.ring"));
      Files.delete(broker.data().resolve("clean-shutdown"));

      broker.killAndRestart();

      Program.Ended status = Cli.of(broker).attempt("cluster");
      assertThat(status.code()).isOne();
      assertThat(status.output())
          .contains("t-1 can't be read on node 1: offsets 0 to 1 are damaged");
      assertThat(broker.node().log())
          .content()
          .containsPattern("t-0: its folder .* is gone. The records before offset 2")
          .containsPattern("from these offsets on are lost.*t-2 at 0");
    }
  }

  private static Path folder(Broker broker, int partition) throws IOException {
    try (var folders = Files.newDirectoryStream(broker.data(), "*." + partition)) {
      return folders.iterator().next();
    }
  }
}
