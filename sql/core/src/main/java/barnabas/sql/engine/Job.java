package barnabas.sql.engine;

import java.io.Serializable;
import java.util.List;

/// A query, as text from which any process plans the same [Dataflow].
///
/// @param id of letters, digits and `_`; never used again for another query
/// @param statements definitions of the streams and tables that it uses, and then the query
/// @param persistent whether it writes to a topic, or else gives rows to its client
/// @param starts where it begins if it has no checkpoint, as [Intake#positions] gives them
public record Job(String id, List<String> statements, boolean persistent, List<String> starts)
    implements Serializable {
  public Job {
    statements = List.copyOf(statements);
    starts = List.copyOf(starts);
  }
}
