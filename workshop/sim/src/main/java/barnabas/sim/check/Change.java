package barnabas.sim.check;

import org.jspecify.annotations.Nullable;

/// A metadata change by an admin client. At most one is in progress per topic.
public sealed interface Change {
  /// The topic that it concerns.
  String topic();

  /// The topic was made.
  record Created(String topic, int partitions) implements Change {}

  /// The topic was removed.
  record Deleted(String topic) implements Change {}

  /// The topic has so many partitions.
  record Grown(String topic, int partitions) implements Change {}

  /// One of its configs has that value, or none of its own.
  record Configured(String topic, String key, @Nullable String value) implements Change {}

  /// A partition's log start offset is at least this one.
  record Trimmed(String topic, int partition, long start) implements Change {}

  /// A change has an unknown outcome, so nothing is expected of the topic from now on.
  record Open(String topic) implements Change {}
}
