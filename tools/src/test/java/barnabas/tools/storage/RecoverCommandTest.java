package barnabas.tools.storage;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.config.StartRefused;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The cases in which `cluster recover` and `cluster rejoin` change nothing.
class RecoverCommandTest {
  private static final List<String> COMMANDS = List.of("recover", "rejoin");

  @TempDir Path folder;

  @Test
  void aRunningNodeIsRefusedAndAnOnlyVoterNeedsNoRecovery() throws StartRefused {
    try (var _ = new Broker(folder)) {
      COMMANDS.forEach(each -> assertThat(execute(each).refused()).contains("stop that node"));
    }

    COMMANDS.forEach(each -> assertThat(execute(each).done().getFirst()).contains("only voter"));

    assertThat(folder.resolve("metadata")).isDirectory();
    assertThat(folder.resolve("metadata.set-aside")).doesNotExist();
  }

  @Test
  void aFolderThatIsNoLogDirectoryIsRefused() {
    COMMANDS.forEach(each -> assertThat(execute(each).refused()).contains("not a log directory"));

    assertThat(folder).isEmptyDirectory();
  }

  private CommandResult execute(String command) {
    return CommandResult.of("", "cluster", command, folder.toString(), "--execute");
  }
}
