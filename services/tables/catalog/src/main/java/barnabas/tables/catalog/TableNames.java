package barnabas.tables.catalog;

/// The names of a topic's tables, and of the group that has its offsets.
public record TableNames(String namespace) {
  /// Readers split a name at its dots. No two topics differ only in `.` and `_`.
  public static String table(String topic) {
    return topic.replace('.', '_');
  }

  /// The start of the name of a table's folder.
  public static String folderPrefix(String topic) {
    return "%.200s-".formatted(table(topic));
  }

  public static String group(String topic) {
    return CatalogLog.TOPIC + "_" + topic;
  }

  public String errorsNamespace() {
    return namespace + "_errors";
  }

  /// As `NAMESPACE.TABLE`.
  public String rows(String topic) {
    return namespace + "." + table(topic);
  }

  /// The table of the records that do not fit.
  public String errors(String topic) {
    return errorsNamespace() + "." + table(topic);
  }
}
