package barnabas.sql.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.wire.SqlNames;
import java.io.Serializable;
import java.util.List;
import java.util.UUID;

/// A query in text form, from which any process can plan the same [Dataflow].
///
/// @param id letters, digits and `_`; never reused for another query
/// @param statements the definitions of the streams and tables that it uses, followed by the query
/// @param persistent whether it writes to a topic, or else returns rows to its client
/// @param starts the start positions if it has no checkpoint, in the form of
///   [QueryReader#positions]
/// @param upstream what the job waits for before it reads topics that other queries write, in
///   dependency order
/// @param serial whether the job must run with parallelism 1, because a join reads the job's
///   results and depends on their order
public record Job(
    String id,
    List<String> statements,
    boolean persistent,
    List<String> starts,
    List<Wait> upstream,
    boolean serial)
    implements Serializable {
  /// The folder in Flink's directory that has a checkpoint folder for each query.
  public static final String CHECKPOINT_FOLDER = "checkpoints";

  /// A file in a query's checkpoint folder, which says that the folder is a copy of that topic.
  public static final String REPLICATED_MARK = "replicated";

  /// Leaves room for the prefix and a hash in a topic's name.
  private static final int ID_IN_TOPIC_MAX = 180;

  /// A job without upstream queries.
  public Job(String id, List<String> statements, boolean persistent, List<String> starts) {
    this(id, statements, persistent, starts, List.of());
  }

  /// A job as it is stored. Its order matters only in relation to other queries.
  public Job(
      String id,
      List<String> statements,
      boolean persistent,
      List<String> starts,
      List<Wait> upstream) {
    this(id, statements, persistent, starts, upstream, false);
  }

  /// The group whose offsets say how far a persistent query has read and written.
  public static String group(String id) {
    return SqlNames.GROUP_PREFIX + id;
  }

  /// The topic with the replicated checkpoints of a persistent query.
  public static String checkpointTopic(String id) {
    return SqlNames.CHECKPOINTS_PREFIX
        + (id.length() <= ID_IN_TOPIC_MAX
            ? id
            : id.substring(0, ID_IN_TOPIC_MAX) + "-" + UUID.nameUUIDFromBytes(id.getBytes(UTF_8)));
  }

  public Job {
    statements = List.copyOf(statements);
    starts = List.copyOf(starts);
    upstream = List.copyOf(upstream);
  }
}
