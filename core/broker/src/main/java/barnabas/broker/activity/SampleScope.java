package barnabas.broker.activity;

/// The partitions that an activity sample includes.
enum SampleScope {
  /// Every partition that this broker leads, or that has had traffic.
  COMPLETE,

  /// Only the partitions that have had traffic.
  ACTIVE,

  /// No partition: nothing was appended since an earlier sample.
  IDLE
}
