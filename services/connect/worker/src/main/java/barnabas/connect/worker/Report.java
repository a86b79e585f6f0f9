package barnabas.connect.worker;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A connector's status as one worker sees it. Every worker knows all states, but each metric is
/// known to only one worker.
///
/// @param type `source`, `sink` or `unknown`
/// @param version the version of its running class
/// @param parts the connector itself, which only plans the tasks, followed by its tasks
/// @param lag the records that a sink has not committed yet
/// @param lagMs the delay from the database commit to Debezium's read of the last change
/// @param deadLetters the records in a sink's dead-letter topic
/// @param takesSnapshot whether a restart would make Debezium begin its snapshot again
public record Report(
    String name,
    String type,
    @Nullable String version,
    List<Part> parts,
    @Nullable Long lag,
    @Nullable Long lagMs,
    @Nullable Long deadLetters,
    boolean takesSnapshot) {

  /// A connector or one of its tasks.
  ///
  /// @param task [#CONNECTOR] for the connector itself
  /// @param state Connect's, such as `RUNNING`
  /// @param reason why it has failed, or can't work
  /// @param records since it started; 0 if another worker runs it, as are the next two
  /// @param rate records a second, over the last five to ten seconds
  /// @param restarts after failures, by this worker
  public record Part(
      int task,
      String state,
      String worker,
      @Nullable String reason,
      long records,
      double rate,
      long restarts) {
    static final int CONNECTOR = -1;

    static Part unassigned(int task) {
      return new Part(task, "UNASSIGNED", "", null, 0, 0, 0);
    }
  }
}
