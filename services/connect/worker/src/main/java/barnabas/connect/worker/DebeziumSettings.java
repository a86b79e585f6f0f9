package barnabas.connect.worker;

import barnabas.connect.worker.PostgresCatalogue.Table;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the resolved settings of a connector of Debezium as Debezium does.
record DebeziumSettings(Map<String, String> all) {
  /// Lists the findings that the user accepts.
  static final String ACCEPT = "barnabas.accept";

  String text(String key, String otherwise) {
    return all.getOrDefault(key, otherwise).strip();
  }

  /// @param choices a regular expression
  boolean is(String key, String choices) {
    return text(key, "").matches("(?i)" + choices);
  }

  /// The settings with this prefix, without the prefix.
  Map<String, String> under(String prefix) {
    Map<String, String> found = new TreeMap<>();
    all.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .forEach(key -> found.put(key.substring(prefix.length()), all.get(key)));
    return found;
  }

  List<String> list(String key) {
    return Stream.of(text(key, "").split("(?<!\\\\),", -1))
        .map(each -> each.strip().replace("\\,", ","))
        .filter(each -> !each.isEmpty())
        .toList();
  }

  static boolean matches(String pattern, String name) {
    return Pattern.compile(pattern, Pattern.CASE_INSENSITIVE).matcher(name).matches();
  }

  /// Whether a regular expression of that list matches.
  boolean lists(String key, String name) {
    return list(key).stream().anyMatch(each -> matches(each, name));
  }

  /// @param kind `database`, `schema`, `table` or `column`
  boolean includes(String kind, String name) {
    return list(kind + ".include.list").isEmpty()
        ? !lists(kind + ".exclude.list", name)
        : lists(kind + ".include.list", name);
  }

  boolean captures(Table table) {
    return includes("schema", table.schema()) && includes("table", table.name());
  }

  boolean takesSnapshotOf(Table table) {
    String only = "snapshot.include.collection.list";
    return !is("snapshot.mode", "no_data|never")
        && (list(only).isEmpty() || lists(only, table.name()));
  }

  /// @param operation `c`, `u`, `d` or `t`
  boolean sends(String operation) {
    return !text("skipped.operations", "t").replace("none", "").contains(operation)
        && (operation.equals("c") || !hasTransform(".*EventRouter"));
  }

  boolean hasTransform(String typePattern) {
    return list("transforms").stream()
        .anyMatch(each -> is("transforms." + each + ".type", typePattern));
  }

  boolean accepts(String finding) {
    return list(ACCEPT).stream().anyMatch(each -> each.equals(finding) || matches(each, finding));
  }
}
