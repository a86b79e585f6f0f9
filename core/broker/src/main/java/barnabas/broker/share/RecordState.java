package barnabas.broker.share;

/// The state of a record that a share group has looked at, and has not finished.
public enum RecordState {
  /// It can be delivered.
  READY,
  /// It waits for its scheduled time or for a retry.
  DELAYED,
  /// It waits for an earlier record with its key.
  BLOCKED,
  /// A member holds its lock.
  ACQUIRED,
  /// It is yet to be written to the dead-letter topic.
  ARCHIVING
}
