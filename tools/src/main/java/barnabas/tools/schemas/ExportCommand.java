package barnabas.tools.schemas;

import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Writes the content of a registry to a folder or a file.
@Command(
    name = "export",
    description = "Writes all schemas with their ids, configs and modes, for 'schemas import'.",
    footer = {"  ./barnabas schemas export backup", "  ./barnabas schemas export backup.json"})
public final class ExportCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Mixin RegistryOptions where = new RegistryOptions();

  @Parameters(
      paramLabel = "PATH",
      description = "A new or empty folder, or a new file whose name ends in .json.")
  Path target = Path.of("");

  public ExportCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    if (Files.exists(target) && !isEmptyFolder(target)) {
      throw new ToolFailure(target + " already exists; name a new file, or a new or empty folder");
    }
    var snapshot = RegistrySnapshot.of(where.connect(connecting), List.of(), terminal);
    ExportFiles.write(snapshot, target);
    terminal.println("exported " + RegistrySnapshot.count(snapshot.versions()) + " to " + target);
    return 0;
  }

  private static boolean isEmptyFolder(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      return false;
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries.findAny().isEmpty();
    }
  }
}
