package barnabas.tools.facts;

import barnabas.tools.connection.BlockingAdmin;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Traffic, lag, skew and their history, merged from the brokers that answer. It has only what the
/// user may describe. Rates are per second, and `sinceMs` is the start of a history.
public record Activity(BlockingAdmin admin, Collection<Integer> brokerIds) {
  /// Needs DESCRIBE on the cluster.
  public ClusterActivity cluster(long sinceMs) {
    return new ClusterActivity(List.of(), List.of(), List.of());
  }

  /// All topics by name. One that was just created may be missing.
  public Map<String, TopicSummary> topics() {
    return Map.of();
  }

  /// All groups, sorted by id.
  public List<GroupSummary> groups() {
    return List.of();
  }

  public TopicActivity topic(String name, long sinceMs) {
    return new TopicActivity(List.of(), List.of(), List.of(), null);
  }

  public GroupActivity group(String id, long sinceMs) {
    return new GroupActivity(List.of(), List.of());
  }

  /// The activity of all nodes.
  ///
  /// @param history of the whole cluster, oldest first
  /// @param advice about disks that will soon be full, hot partitions, and groups that lose records
  public record ClusterActivity(
      List<NodeActivity> nodes, List<ClusterSample> history, List<String> advice) {}

  /// One broker's present activity.
  public record NodeActivity(
      int nodeId, double bytesIn, double bytesOut, int connections, List<DiskActivity> disks) {}

  /// A log directory.
  ///
  /// @param fullAtMs when it is full if it keeps growing; null if it does not grow
  public record DiskActivity(
      String path, long totalBytes, long usableBytes, boolean offline, @Nullable Long fullAtMs) {}

  /// The cluster's traffic at one time. Latencies are null without produce requests.
  public record ClusterSample(
      long atMs,
      double bytesIn,
      double bytesOut,
      double recordsIn,
      @Nullable Double produceP50Ms,
      @Nullable Double produceP99Ms) {}

  /// A topic's totals.
  ///
  /// @param sizeBytes of one replica of each partition
  /// @param records the number of retained offsets
  /// @param lagRecords of the group that lags most; null if no group reads it
  /// @param skewed whether it has a hot partition
  public record TopicSummary(
      long sizeBytes,
      long records,
      double bytesIn,
      double bytesOut,
      double recordsIn,
      @Nullable Long lagRecords,
      boolean skewed) {}

  /// A group's totals.
  ///
  /// @param lagSeconds the age of its oldest unread record
  /// @param deletedAtMs when retention first deletes an unread record; null if it is not expected
  /// @param endangered whether that is soon
  /// @param lostRecords those that retention has deleted unread
  public record GroupSummary(
      String id,
      String state,
      int members,
      List<String> topics,
      long lagRecords,
      double lagSeconds,
      @Nullable Long deletedAtMs,
      boolean endangered,
      long lostRecords) {}

  /// One topic's activity.
  ///
  /// @param skew null unless it has a hot partition
  public record TopicActivity(
      List<PartitionActivity> partitions,
      List<TopicSample> history,
      List<PartitionLag> lags,
      @Nullable Skew skew) {}

  /// A partition at its leader.
  public record PartitionActivity(
      int partition, long sizeBytes, double bytesIn, double recordsIn) {}

  /// A topic's traffic at one time.
  public record TopicSample(long atMs, double bytesIn, double bytesOut, double recordsIn) {}

  /// The partition that gets much more than its share of a topic's bytes. Shares are from 0 to 1.
  ///
  /// @param keys empty unless the user may read the topic
  public record Skew(
      int partition,
      double share,
      List<HeavyKey> keys,
      List<HeavyProducer> producers,
      List<String> advice) {}

  /// A key's share of a hot partition's bytes.
  ///
  /// @param key as text, or in hexadecimal after `0x`; null for records without one
  public record HeavyKey(@Nullable String key, double share) {}

  /// A producer's share of a hot partition's bytes.
  public record HeavyProducer(String clientId, String principal, String host, double share) {}

  /// One group's activity.
  public record GroupActivity(List<PartitionLag> lags, List<GroupSample> history) {}

  /// A group's lag in one partition. The last fields are as in [GroupSummary].
  ///
  /// @param reason the setting that deletes the oldest unread record, such as `retention.ms=60000`
  public record PartitionLag(
      String group,
      String topic,
      int partition,
      long committed,
      long end,
      long lagRecords,
      double lagSeconds,
      @Nullable Long deletedAtMs,
      String reason,
      boolean endangered,
      long lostRecords) {}

  /// A group's lag at one time.
  public record GroupSample(long atMs, double lagRecords, double lagSeconds) {}
}
