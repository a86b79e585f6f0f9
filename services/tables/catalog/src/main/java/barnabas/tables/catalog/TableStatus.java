package barnabas.tables.catalog;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The last report of a table's writer.
///
/// @param reason why it has failed or is blocked; else empty
/// @param resumeToken the value of `iceberg.resume` with which a blocked table continues; empty if
///   it can't
/// @param node the writer's broker; -1 before the first report
/// @param configHash of the configs that the report is for
/// @param warning why a value in the table is probably not the meant one; else null
/// @param verification the last one; null if there was none
/// @param recoveries the value of [WriterOptions#RECOVERIES] that the report is for; null if
///   unknown
/// @param sinceMs when the table came into its state; 0 if unknown
/// @param rejected null if the error table has no records, or the user may not read the topic
/// @param rewrite the table that will replace this one; null unless it is being written again
public record TableStatus(
    String topic,
    State state,
    String reason,
    String resumeToken,
    int node,
    int configHash,
    Contents contents,
    @Nullable String warning,
    @Nullable Verification verification,
    @Nullable String recoveries,
    long sinceMs,
    @Nullable Rejected rejected,
    @Nullable Contents rewrite) {
  /// The topic's config that asks for a rewrite. Its value is the rewrite's token.
  public static final String REWRITE_CONFIG = "iceberg.rewrite";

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
    /// The topic is deleted or has no table any more, or the cluster is a standby. The table is
    /// still readable.
    STOPPED
  }

  /// A table at its last commit.
  ///
  /// @param mode `append`, `upsert` or `changes`; empty before the first record
  /// @param errors the rows of the error table
  /// @param files with those of deletes
  /// @param committedMs -1 before the first commit
  /// @param offsetSum of the next offsets of all partitions
  /// @param rewriteToken of the rewrite that has made the table; null if none has
  public record Contents(
      String location,
      String mode,
      long rows,
      long errors,
      long files,
      long bytes,
      long committedMs,
      long offsetSum,
      @Nullable String rewriteToken) {
    public static final Contents NONE = new Contents("", "", 0, 0, 0, 0, -1, 0, null);

    public Contents {
      Stream.of(location, mode).forEach(Objects::requireNonNull);
    }
  }

  /// Why records are in the error table, and how many of a sample are there for that reason.
  ///
  /// @param text can quote a record
  public record Reason(String text, long count) {}

  /// A summary of the error table.
  ///
  /// @param sampled the number of its newest records whose reasons were counted
  /// @param newestMs when it last got a record; 0 if unknown
  public record Rejected(Reason commonest, long sampled, long newestMs) {}

  /// A comparison of a table with its topic, up to the table's last commit.
  ///
  /// @param token the value of [#CONFIG] that has asked for it
  /// @param rows that equal their records
  /// @param errors the records that are in the error table instead of a row
  /// @param unchecked the rows whose records the topic no longer has
  /// @param uncompared the topic's offsets after that commit, when the comparison began
  /// @param examples of the differences
  /// @param failure why there is no result; else empty
  public record Verification(
      String token,
      long rows,
      long errors,
      long unchecked,
      long uncompared,
      long differences,
      List<String> examples,
      String failure) {
    /// The topic's config. Each new value asks the writer for a comparison.
    public static final String CONFIG = "iceberg.verify";

    public Verification {
      Stream.of(token, examples, failure).forEach(Objects::requireNonNull);
    }

    public static Verification failed(String token, String failure) {
      return new Verification(token, 0, 0, 0, 0, 0, List.of(), failure);
    }
  }

  public static TableStatus starting(String topic) {
    return new TableStatus(
        topic, State.STARTING, "", "", -1, 0, Contents.NONE, null, null, null, 0, null, null);
  }

  /// Without the parts that can quote a record.
  public TableStatus in(State other, String why) {
    return new TableStatus(
        topic,
        other,
        why,
        "",
        node,
        configHash,
        contents,
        null,
        null,
        recoveries,
        other == state ? sinceMs : 0,
        null,
        null);
  }

  /// The status for a user without READ on the topic. The result of a verification is hidden but
  /// its token stays, so that a command that waits for this verification still ends.
  public TableStatus withoutRecords() {
    Verification hidden =
        verification == null
            ? null
            : Verification.failed(verification.token, "its result needs READ on the topic");
    return new TableStatus(
        topic,
        state,
        "",
        "",
        node,
        configHash,
        contents,
        null,
        hidden,
        recoveries,
        sinceMs,
        null,
        rewrite);
  }

  /// A report from before a recovery or a take-over says nothing about the table after it.
  ///
  /// @param configs those that the writer gets
  public TableStatus under(Map<String, String> configs) {
    return recoveries == null || recoveries.equals(configs.get(WriterOptions.RECOVERIES))
        ? this
        : in(State.STARTING, "");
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
