package barnabas.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The software that a [Node] runs: a build of Barnabas, Apache Kafka, or another server.
public interface Distribution {
  /// The command that starts a node.
  ///
  /// @param settings each as `key=value`
  /// @param file has the same settings
  List<String> command(List<String> settings, Path file);

  /// Prepares the empty log directories that a settings file names, before the first start.
  default void format(Path file) {}

  /// Barnabas of any release, with its settings in a file.
  static Distribution withFile(Path launcher) {
    return (_, file) -> List.of(launcher.toString(), "start", file.toString());
  }

  /// Barnabas of any release, with its settings on the command line.
  ///
  /// @param start the command without settings
  static Distribution withOverrides(List<String> start) {
    return (settings, _) -> {
      var command = new ArrayList<>(start);
      settings.forEach(setting -> command.addAll(List.of("--override", setting)));
      return command;
    };
  }

  /// A server whose command has all its settings.
  static Distribution of(List<String> command) {
    return (_, _) -> command;
  }
}
