package barnabas.log.readiness;

/// The wait until a log meets a [Need].
public enum Readiness {
  READY,
  /// A small log's cell must be read or reserved.
  SHORT_WAIT,
  /// The log's files must be created or opened, possibly after those of thousands of other logs.
  LONG_WAIT
}
