package barnabas.console.api;

import barnabas.admin.offsets.OffsetPlan;
import barnabas.admin.offsets.OffsetPlan.OffsetMove;
import barnabas.admin.offsets.OffsetTarget;
import barnabas.client.TopicPartition;
import barnabas.console.http.Call;
import barnabas.console.user.ApiError;
import java.util.List;
import java.util.Map;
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

  OffsetPlan planReset(Call call, Map<TopicPartition, Long> committed) {
    return nonEmpty(
        OffsetPlan.of(call.admin(), call.user().topic(topic), this::has, target(call), committed));
  }

  OffsetPlan planTrim(Call call) {
    return nonEmpty(
        OffsetPlan.ofTrim(call.admin(), call.user().topic(topic), this::has, target(call)));
  }

  private OffsetPlan nonEmpty(OffsetPlan plan) {
    if (plan.moves().isEmpty()) {
      throw ApiError.invalid(topic + " has no such partition, or no offset to shift.");
    }
    return plan;
  }

  private boolean has(int partition) {
    return partitions == null || partitions.contains(partition);
  }

  private OffsetTarget target(Call call) {
    return switch (to) {
      case EARLIEST -> OffsetTarget.EARLIEST;
      case LATEST -> OffsetTarget.LATEST;
      case OFFSET -> new OffsetTarget.Offset(number());
      case TIME -> new OffsetTarget.Time(call.timeMs("value", text()));
      case SHIFT -> new OffsetTarget.Shift(number());
    };
  }

  private String text() {
    if (value == null || value.isBlank()) {
      throw ApiError.invalid("'value' is required for " + to + ".");
    }
    return value.strip();
  }

  private long number() {
    if (!text().matches("[-+]?\\d{1,18}")) {
      throw ApiError.invalid("'value' must be a whole number for " + to + ".");
    }
    return Long.parseLong(text());
  }
}
