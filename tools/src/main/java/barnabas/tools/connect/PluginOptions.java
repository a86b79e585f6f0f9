package barnabas.tools.connect;

import barnabas.admin.text.ToolFailure;
import barnabas.connect.Coordinates;
import barnabas.connect.Plugin;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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

  /// @param coordinates or the name of a [KnownConnector], whose libraries the options override
  Plugin plugin(String coordinates) {
    KnownConnector known = KnownConnector.named(coordinates);
    try {
      List<Coordinates> given = with.stream().map(Coordinates::parse).toList();
      List<String> added = given.stream().map(Coordinates::name).toList();
      List<String> removed = without.stream().map(String::strip).toList();
      Stream<Coordinates> usual =
          known.with().stream()
              .map(Coordinates::parse)
              .filter(each -> !added.contains(each.name()) && !removed.contains(each.name()));
      Stream<String> usuallyRemoved =
          known.without().stream().filter(each -> !added.contains(each) && !removed.contains(each));
      return new Plugin(
          Coordinates.parse(known.plugin()),
          Stream.concat(usual, given.stream()).toList(),
          Stream.concat(usuallyRemoved, removed.stream()).toList());
    } catch (IllegalArgumentException e) {
      throw ToolFailure.usage(String.valueOf(e.getMessage()));
    }
  }

  static Coordinates coordinates(String text) {
    return new PluginOptions().plugin(text).main();
  }
}
