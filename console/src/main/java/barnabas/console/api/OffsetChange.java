package barnabas.console.api;

import barnabas.client.Admin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.console.user.ApiError;
import barnabas.console.user.User;
import barnabas.tools.admin.OffsetTarget;
import barnabas.tools.connection.BlockingAdmin;
import barnabas.tools.connection.Lookups;
import barnabas.tools.output.Times;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A new offset for the partitions of a topic: the start of a trim, or the reset of a group.
///
/// @param partitions all unless given
/// @param value for `OFFSET` and `SHIFT` a number; for `TIME` ISO 8601, how long ago (`10m`), or
///   milliseconds since 1970
record OffsetChange(
    String topic, @Nullable List<Integer> partitions, Target to, @Nullable String value) {
  enum Target {
    EARLIEST,
    LATEST,
    OFFSET,
    TIME,
    SHIFT
  }

  /// The effect on each partition.
  record OffsetPreview(List<OffsetMove> moves) {}

  /// @param before null if there is no offset yet
  record OffsetMove(String topic, int partition, @Nullable Long before, long after, long end) {
    TopicPartition name() {
      return new TopicPartition(topic, partition);
    }
  }

  List<OffsetMove> resolve(User user, SortedMap<TopicPartition, Long> before) {
    BlockingAdmin admin = user.admin();
    Topology.Topic known = user.topic(topic);
    String time = to == Target.TIME ? text() : null;
    OffsetTarget target =
        OffsetTarget.of(
            to == Target.LATEST,
            to == Target.OFFSET ? number() : null,
            time,
            to == Target.SHIFT ? number() : null);
    long timeMs = time == null ? 0 : Times.toSearchFor("value: ", time, System.currentTimeMillis());
    SortedMap<TopicPartition, Long> after = target.resolve(admin, known, timeMs, before);
    SortedMap<TopicPartition, Long> ends = Lookups.offsets(admin, known, Admin.LATEST);
    after.keySet().removeIf(each -> partitions != null && !partitions.contains(each.partition()));
    if (after.isEmpty()) {
      throw ApiError.invalid(topic + " has no such partition, or no offset to shift.");
    }
    return after.entrySet().stream()
        .map(
            each ->
                new OffsetMove(
                    topic,
                    each.getKey().partition(),
                    before.get(each.getKey()),
                    each.getValue(),
                    ends.getOrDefault(each.getKey(), each.getValue())))
        .toList();
  }

  private String text() {
    if (value == null || value.isBlank()) {
      throw ApiError.invalid("'value' is required for " + to + ".");
    }
    return value.strip();
  }

  private Long number() {
    if (!text().matches("[-+]?\\d{1,18}")) {
      throw ApiError.invalid("'value' must be a whole number for " + to + ".");
    }
    return Long.parseLong(text());
  }
}
