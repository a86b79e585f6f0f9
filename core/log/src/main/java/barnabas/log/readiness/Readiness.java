package barnabas.log.readiness;

/// The wait until a log meets a [Need].
public enum Readiness {
  READY,
  /// The log is small, and its space in the file `small-logs` must be read or reserved first.
  SHORT_WAIT,
  /// The log's files must be created or opened, possibly after those of thousands of other logs.
  LONG_WAIT
}
