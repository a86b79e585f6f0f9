package barnabas.tables.catalog;

import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The last report of a table's writer.
///
/// @param reason why it has failed or is blocked; else empty
/// @param resumeToken the value of `iceberg.resume` with which a blocked table continues; empty if
///   it can't
/// @param node the writer's broker; -1 before the first report
/// @param configHash of the configs that the report is for
public record TableStatus(
    String topic,
    State state,
    String reason,
    String resumeToken,
    int node,
    int configHash,
    Contents contents) {
  public TableStatus {
    Stream.of(topic, state, reason, resumeToken, contents).forEach(Objects::requireNonNull);
  }

  /// Whether a table follows its topic.
  public enum State {
    STARTING,
    RUNNING,
    /// The writer keeps trying.
    FAILED,
    /// Continuing would lose or double records, so an operator has to decide.
    BLOCKED,
    /// The topic is deleted, or has no table any more. The table is still readable.
    STOPPED
  }

  /// A table at its last commit.
  ///
  /// @param mode `append`, `upsert` or `changes`; empty before the first record
  /// @param errors the rows of the error table
  /// @param files with those of deletes
  /// @param committedMs -1 before the first commit
  /// @param offsetSum of the next offsets of all partitions
  public record Contents(
      String location,
      String mode,
      long rows,
      long errors,
      long files,
      long bytes,
      long committedMs,
      long offsetSum) {
    public static final Contents NONE = new Contents("", "", 0, 0, 0, 0, -1, 0);

    public Contents {
      Stream.of(location, mode).forEach(Objects::requireNonNull);
    }
  }

  public static TableStatus starting(String topic) {
    return new TableStatus(topic, State.STARTING, "", "", -1, 0, Contents.NONE);
  }

  public TableStatus in(State other, String why) {
    return new TableStatus(topic, other, why, "", node, configHash, contents);
  }

  /// @param configs those that are set on the topic
  public static int hashOf(Map<String, String> configs) {
    var own = new TreeMap<>(configs);
    own.entrySet()
        .removeIf(each -> !each.getKey().startsWith("iceberg.") || each.getValue().isBlank());
    // DescribeConfigs normalizes booleans and numbers.
    own.replaceAll((_, value) -> value.strip().toLowerCase(Locale.ROOT).replaceFirst("^[+0]+", ""));
    return own.toString().hashCode();
  }
}
