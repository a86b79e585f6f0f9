package barnabas.sql.engine;

import java.io.Serializable;
import java.util.List;

/// A query, as text from which any process plans the same [Dataflow].
///
/// @param id of letters, digits and `_`; never used again for another query
/// @param statements definitions of the streams and tables that it uses, and then the query
/// @param persistent whether it writes to a topic, or else gives rows to its client
/// @param starts where it begins if it has no checkpoint, as [Intake#positions] gives them
/// @param upstream of a join: the id and the topic of each query that fills its topics, each behind
///   those that it reads from
public record Job(
    String id,
    List<String> statements,
    boolean persistent,
    List<String> starts,
    List<String> upstream)
    implements Serializable {
  /// One that waits for no other.
  public Job(String id, List<String> statements, boolean persistent, List<String> starts) {
    this(id, statements, persistent, starts, List.of());
  }

  /// The group whose offsets say how far a persistent query has read and written.
  public static String group(String id) {
    return "_barnabas_sql_" + id;
  }

  public Job {
    statements = List.copyOf(statements);
    starts = List.copyOf(starts);
    upstream = List.copyOf(upstream);
  }
}
