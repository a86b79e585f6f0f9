package barnabas.tools.admin;

import barnabas.client.Admin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.tools.connection.BlockingAdmin;
import barnabas.tools.connection.Lookups;
import barnabas.tools.output.Times;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Mutually exclusive options that name a target offset, for `groups reset` and `topics trim`.
public final class OffsetTarget {
  @Option(names = "--to-earliest", description = "The earliest available record.")
  boolean earliest;

  @Option(names = "--to-latest", description = "The end of the partition.")
  boolean latest;

  @Option(names = "--to-offset", paramLabel = "N", description = "This offset.")
  @Nullable Long offset;

  @Option(
      names = "--to-time",
      paramLabel = "TIME",
      description =
          "The first record of this time or later: ISO 8601, how long ago (10m), or milliseconds"
              + " since 1970.")
  @Nullable String time;

  @Option(
      names = "--shift-by",
      paramLabel = "N",
      description = "Forward by N offsets, or back if N is negative.")
  @Nullable Long shift;

  /// The target that these options would name. At most one is given; none means the earliest.
  public static OffsetTarget of(
      boolean latest, @Nullable Long offset, @Nullable String time, @Nullable Long shift) {
    var target = new OffsetTarget();
    target.latest = latest;
    target.offset = offset;
    target.time = time;
    target.shift = shift;
    return target;
  }

  /// The time to go to, if that is the target.
  public long timeMs() {
    return time == null ? 0 : Times.toSearchFor("--to-time: ", time, System.currentTimeMillis());
  }

  /// The target in each partition of a topic, clamped to the partition's offset range.
  ///
  /// @param timeMs the result of [#timeMs]
  /// @param before the current offsets; a partition without one is not shifted
  public SortedMap<TopicPartition, Long> resolve(
      BlockingAdmin admin,
      Topology.Topic topic,
      long timeMs,
      SortedMap<TopicPartition, Long> before) {
    SortedMap<TopicPartition, Long> first = Lookups.offsets(admin, topic, Admin.EARLIEST);
    SortedMap<TopicPartition, Long> end = Lookups.offsets(admin, topic, Admin.LATEST);
    SortedMap<TopicPartition, Long> byTime =
        time == null ? new TreeMap<>() : Lookups.offsets(admin, topic, timeMs);
    var targets = new TreeMap<TopicPartition, Long>();
    first.forEach(
        (partition, lowest) -> {
          long highest = end.getOrDefault(partition, lowest);
          Long now = before.get(partition);
          if (shift != null && now == null) {
            return;
          }
          long wanted;
          if (latest) {
            wanted = highest;
          } else if (offset != null) {
            wanted = offset;
          } else if (time != null) {
            long found = byTime.getOrDefault(partition, -1L);
            wanted = found < 0 ? highest : found;
          } else if (shift != null && now != null) {
            wanted = now + shift;
          } else {
            wanted = lowest;
          }
          targets.put(partition, Math.clamp(wanted, lowest, highest));
        });
    return targets;
  }
}
