package barnabas.console.api;

import barnabas.client.Admin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.console.http.Call;
import barnabas.console.user.ApiError;
import barnabas.tools.admin.OffsetTarget;
import barnabas.tools.connection.BlockingAdmin;
import barnabas.tools.connection.Lookups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.LongBinaryOperator;
import java.util.stream.Collectors;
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

  List<OffsetMove> resolve(Call call, SortedMap<TopicPartition, Long> before) {
    BlockingAdmin admin = call.admin();
    Topology.Topic known = call.user().topic(topic);
    String time = to == Target.TIME ? text() : null;
    OffsetTarget target =
        OffsetTarget.of(
            to == Target.LATEST,
            to == Target.OFFSET ? number() : null,
            time,
            to == Target.SHIFT ? number() : null);
    long timeMs = time == null ? 0 : call.timeMs("value", time);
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

  /// The moves of the previewed partitions. A relative time and the log's end advance between a
  /// preview and its confirmation.
  ///
  /// @param choice gets the previewed offset and the present one
  static List<OffsetMove> withPreview(
      List<OffsetMove> moves, List<OffsetMove> previewed, LongBinaryOperator choice) {
    Map<TopicPartition, Long> shown =
        previewed.stream()
            .collect(Collectors.toMap(OffsetMove::name, OffsetMove::after, Math::min));
    List<OffsetMove> chosen = new ArrayList<>();
    for (OffsetMove move : moves) {
      if (shown.get(move.name()) instanceof Long offset) {
        // DeleteRecords reads -1 as the log's end.
        long after = Math.max(0, choice.applyAsLong(offset, move.after));
        chosen.add(new OffsetMove(move.topic, move.partition, move.before, after, move.end));
      }
    }
    if (chosen.isEmpty()) {
      throw ApiError.invalid("'previewed' has none of these partitions.");
    }
    return chosen;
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
