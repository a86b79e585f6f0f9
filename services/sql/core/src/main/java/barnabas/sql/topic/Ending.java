package barnabas.sql.topic;

/// The behaviour of a [TimestampMerge] on reaching the known end offsets.
public enum Ending {
  STOPS,
  /// Waits until [TimestampMerge#expect] supplies later end offsets.
  WAITS,
  GOES_ON
}
