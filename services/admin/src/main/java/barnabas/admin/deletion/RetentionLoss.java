package barnabas.admin.deletion;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.facts.Activity;
import barnabas.admin.facts.TierActivity;
import barnabas.admin.facts.TierActivity.TieredPartition;
import barnabas.admin.records.Retention;
import barnabas.admin.records.TopicScan;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.metadata.image.Holds;
import barnabas.wire.DescribeLogDirsResponse;
import barnabas.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.zip.CRC32;

/// Counts the existing records that a topic would lose under another retention. The counts are
/// upper limits, since brokers delete whole segments, and some offsets have no record. Owned by one
/// command or request.
final class RetentionLoss {

  /// Up to this many offsets, the keys are read to count what compaction removes.
  private static final int COMPARED_KEYS_MAX = 500_000;

  /// DescribeConfigs lists `retention.hold.max.ms` only if it is set.
  private static final long DEFAULT_HOLD_MS = Duration.ofDays(30).toMillis();

  private final BlockingAdmin admin;
  private final GroupListing groups;
  private final Topology.Topic topic;
  private final Retention before;
  private final Retention after;
  private final boolean hasOfflinePartitions;
  private final Map<TopicPartition, Long> starts;
  private final Map<TopicPartition, Long> ends;
  private final long nowMs = System.currentTimeMillis();

  RetentionLoss(
      BlockingAdmin admin,
      GroupListing groups,
      Topology.Topic topic,
      Retention before,
      Retention after) {
    this.admin = admin;
    this.groups = groups;
    this.topic = Lookups.online(topic);
    this.before = before;
    this.after = after;
    this.hasOfflinePartitions = !this.topic.equals(topic);
    this.starts = Lookups.offsets(admin, this.topic, Admin.EARLIEST);
    this.ends = Lookups.offsets(admin, this.topic, Admin.LATEST);
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    boolean isShorter = isLower(after.ms(), before.ms());
    boolean beginsCompaction = after.compacts() && !before.compacts();
    boolean endsTiering = before.isTiered() && !after.isTiered();
    if (hasOfflinePartitions
        && (isShorter
            || beginsCompaction
            || endsTiering
            || isLower(after.bytes(), before.bytes())
            || !after.holds().containsAll(before.holds()))) {
      lines.add("the offline partitions of %s may lose records".formatted(topic.name()));
    }
    if (beginsCompaction) {
      for (String queue : new TopicReaders(admin, topic, groups).queues()) {
        lines.add(
            "compaction of %s would delete waiting tasks of the queue %s"
                .formatted(topic.name(), queue));
      }
    }
    if (countBefore(ends) == 0) {
      return lines;
    }
    List<String> ended = new ArrayList<>(before.holds());
    ended.removeAll(after.holds());
    if (!ended.isEmpty() && (after.ms() >= 0 || after.bytes() >= 0 || after.compacts())) {
      lines.addAll(
          new DeletionChecks(new TopicReaders(admin, topic, groups)).againstRelease(ended));
    }
    long expired = countBefore(firstKept(after));
    // Expired records stay while their segment has newer ones, so a shorter time counts them all.
    if (isShorter || expired > countBefore(firstKept(before))) {
      add(lines, "retention would delete up to %s of %s", expired);
    }
    if (beginsCompaction) {
      add(lines, "compaction would delete up to %s of %s", superseded());
    }
    if (endsTiering) {
      add(
          lines,
          "up to %s of %s would be deleted from remote storage, which no broker has",
          tiered(activity()).stream().mapToLong(TieredPartition::onlyRemoteOffsets).sum());
    }
    return lines;
  }

  private void add(List<String> lines, String format, long records) {
    if (records > 0) {
      lines.add(format.formatted(Counts.of(records, "record"), topic.name()));
    }
  }

  /// A negative limit is none.
  private static boolean isLower(long limit, long other) {
    return limit >= 0 && (other < 0 || limit < other);
  }

  private long countBefore(Map<TopicPartition, Long> offsets) {
    return offsets.entrySet().stream()
        .mapToLong(each -> Math.max(0, each.getValue() - starts.getOrDefault(each.getKey(), 0L)))
        .sum();
  }

  private Map<TopicPartition, Long> firstKept(Retention retention) {
    Map<TopicPartition, Long> kept = firstWithin(retention.ms(), retention.bytes());
    if (countBefore(kept) == 0) {
      return kept;
    }
    Map<TopicPartition, Long> limits =
        firstWithin(
            extended(retention.ms(), retention.number(Holds.EXTRA_MS, DEFAULT_HOLD_MS)),
            extended(retention.bytes(), retention.number(Holds.EXTRA_BYTES, -1)));
    var readers = new TopicReaders(admin, topic, groups);
    List<String> holds = new ArrayList<>(retention.holds());
    // Queues hold only in a finalized cluster, so they excuse no change of the retention itself.
    if (after.ms() == before.ms() && after.bytes() == before.bytes()) {
      holds.addAll(readers.queues());
    }
    for (String group : holds) {
      Map<TopicPartition, Long> read = readers.offsets(group);
      kept.replaceAll(
          (each, offset) ->
              Math.min(
                  offset, Math.max(read.getOrDefault(each, 0L), limits.getOrDefault(each, 0L))));
    }
    return kept;
  }

  private static long extended(long limit, long extra) {
    // A sum that overflows is negative, and so no limit.
    return extra < 0 ? -1 : Math.max(0, limit) + extra;
  }

  /// The first offsets within an age and a size. A size counts as if all records were equally
  /// large.
  private Map<TopicPartition, Long> firstWithin(long ms, long bytes) {
    Map<TopicPartition, Long> byTime =
        ms < 0 || ms >= nowMs ? starts : Lookups.offsets(admin, topic, nowMs - ms);
    Map<Integer, Long> sizes = bytes < 0 ? Map.of() : sizes();
    Map<TopicPartition, Long> first = new TreeMap<>();
    ends.forEach(
        (partition, end) -> {
          long offset = byTime.getOrDefault(partition, -1L);
          long size = sizes.getOrDefault(partition.partition(), Long.MAX_VALUE);
          long count = end - starts.getOrDefault(partition, 0L);
          long bySize =
              bytes < 0 || size <= bytes ? 0 : end - (long) ((double) bytes / size * count);
          first.put(partition, Math.max(offset < 0 ? end : offset, bySize));
        });
    return first;
  }

  private Map<Integer, Long> sizes() {
    Activity.TopicActivity activity = activity();
    Map<Integer, Long> sizes = new HashMap<>();
    activity.partitions().forEach(each -> sizes.put(each.partition(), each.sizeBytes()));
    sizes.putAll(sizesOnDisk());
    tiered(activity)
        .forEach(
            each ->
                sizes.merge(each.partition(), each.remoteBytes() + each.pendingBytes(), Math::max));
    return sizes;
  }

  /// The activity's sizes are sampled, and lack new records. These need DESCRIBE on the cluster.
  private Map<Integer, Long> sizesOnDisk() {
    Map<Integer, Long> sizes = new HashMap<>();
    for (int leader :
        topic.partitions().stream().map(Topology.Partition::leaderId).distinct().toList()) {
      List<DescribeLogDirsResponse.DescribeLogDirsResult> directories =
          admin.askUnless(
              List.of(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, ErrorCode.UNSUPPORTED_VERSION),
              List.of(),
              (one, reply) -> one.brokers().logDirs(leader, reply));
      directories.stream()
          .flatMap(directory -> directory.topics().stream())
          .filter(each -> each.name().equals(topic.name()))
          .flatMap(each -> each.partitions().stream())
          .forEach(each -> sizes.merge(each.partitionIndex(), each.partitionSize(), Math::max));
    }
    return sizes;
  }

  private Activity.TopicActivity activity() {
    Topology cluster = admin.ask((one, reply) -> one.brokers().list(reply));
    return new Activity(admin, cluster.brokers().keySet()).topic(topic.name(), Long.MAX_VALUE);
  }

  private static List<TieredPartition> tiered(Activity.TopicActivity activity) {
    return activity.tier() instanceof TierActivity tier ? tier.partitions() : List.of();
  }

  /// The records that are not the only one of their key and partition, or all if that is unknown.
  private long superseded() {
    long offsets = countBefore(ends);
    if (offsets > COMPARED_KEYS_MAX) {
      return offsets;
    }
    LongStream.Builder hashes = LongStream.builder();
    long[] records = {0};
    try {
      new TopicScan(admin)
          .all(
              topic,
              (partition, record) -> {
                records[0]++;
                if (record.key() instanceof ByteBuffer key) {
                  var checksum = new CRC32();
                  checksum.update(key.duplicate());
                  hashes.add(checksum.getValue() << 32 ^ (key.hashCode() + partition.partition()));
                }
                return true;
              });
    } catch (ToolFailure _) {
      // The user may not read the topic, or a transaction is open.
      return offsets;
    }
    return records[0] - hashes.build().sorted().distinct().count();
  }
}
