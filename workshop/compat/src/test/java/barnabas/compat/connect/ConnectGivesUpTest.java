package barnabas.compat.connect;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("connectors")
class ConnectGivesUpTest {
  /// Connect can't write such a name into an assignment. Other workers would store it.
  private static final String FATAL_NAME = "n".repeat(33_000);

  @TempDir Path folder;

  @Test
  void aWorkerEndsSoonAfterConnectHasGivenUp() throws Exception {
    try (Broker broker = Broker.start()) {
      Cli cli = Cli.of(broker);
      String add = "connect add " + ConnectFilesTest.PLUGIN + " --class FileStreamSource";
      String file = "file=" + Files.createFile(folder.resolve("in"));
      cli.run(add + " --name lines --set topic=lines", "--set", file);
      assertThat(cli.run("connect pause lines")).contains("paused lines: PAUSED");
      assertThat(cli.run("connect resume lines")).contains("resumed lines: RUNNING");
      long pid = cli.json("connect workers").get(0).get("pid").asLong();
      ProcessHandle worker = ProcessHandle.of(pid).orElseThrow();

      assertThat(
              cli.attempt(add + " --set topic=lines --name " + FATAL_NAME, "--set", file).output())
          .contains("at most 500 characters");
      assertThat(worker.isAlive()).isTrue();

      cli.feed(
          "{\"properties\":{\"connector.class\":\"FileStreamSource\"}}\n",
          "produce barnabas-connect-configs -k connector-" + FATAL_NAME);

      assertThat(worker.onExit()).succeedsWithin(20, TimeUnit.SECONDS);
    }
  }
}
