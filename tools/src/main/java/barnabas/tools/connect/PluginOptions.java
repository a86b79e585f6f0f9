package barnabas.tools.connect;

import barnabas.connect.Coordinates;
import barnabas.connect.Plugin;
import barnabas.tools.output.ToolFailure;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// The options that change which libraries a plugin has.
final class PluginOptions {

  @Option(
      names = "--with",
      paramLabel = "GROUP:ARTIFACT:VERSION",
      split = ",",
      description = "An additional library, such as a JDBC driver, or another version of one.")
  List<String> with = new ArrayList<>();

  @Option(
      names = "--without",
      paramLabel = "GROUP:ARTIFACT",
      split = ",",
      description = "A library to leave out.")
  List<String> without = new ArrayList<>();

  boolean areGiven() {
    return !with.isEmpty() || !without.isEmpty();
  }

  Plugin plugin(String coordinates) {
    try {
      return new Plugin(
          Coordinates.parse(coordinates),
          with.stream().map(Coordinates::parse).toList(),
          without.stream().map(String::strip).toList());
    } catch (IllegalArgumentException e) {
      throw ToolFailure.usage(String.valueOf(e.getMessage()));
    }
  }

  static Coordinates coordinates(String text) {
    return new PluginOptions().plugin(text).main();
  }
}
