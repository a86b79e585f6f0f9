package barnabas.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("connectors")
class ConnectGivesUpTest {
  /// Connect stores such a name, and then can't write it into an assignment.
  private static final String FATAL_NAME = "n".repeat(33_000);

  @TempDir Path folder;

  @Test
  void aWorkerEndsSoonAfterConnectHasGivenUp() throws Exception {
    try (BuiltBroker broker = BuiltBroker.start()) {
      Cli cli = Cli.of(broker);
      String add = "connect add " + ConnectFilesTest.PLUGIN + " --class FileStreamSource";
      String file = "file=" + Files.createFile(folder.resolve("in"));
      cli.run(add + " --name lines --set topic=lines", "--set", file);
      assertThat(cli.run("connect pause lines")).contains("paused lines: PAUSED");
      assertThat(cli.run("connect resume lines")).contains("resumed lines: RUNNING");
      long pid = cli.json("connect workers").get(0).get("pid").asLong();
      ProcessHandle worker = ProcessHandle.of(pid).orElseThrow();

      cli.attempt(add + " --set topic=lines --name " + FATAL_NAME, "--set", file);

      assertThat(worker.onExit()).succeedsWithin(20, TimeUnit.SECONDS);
    }
  }
}
