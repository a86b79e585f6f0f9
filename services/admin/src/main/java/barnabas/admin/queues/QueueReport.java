package barnabas.admin.queues;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.client.ShareAdmin;
import barnabas.process.text.LauncherName;
import barnabas.wire.DescribeQueueResponse;
import barnabas.wire.DescribeQueueResponse.QueuePartition;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.ShareGroupDescribeResponse.DescribedGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A share group's settings, workers and waiting records, for the command line and the console.
///
/// @param settings null without DESCRIBE_CONFIGS on the group
/// @param records the first that have failed or are scheduled
/// @param advice what is wrong, and what to do
public record QueueReport(
    String id,
    String state,
    @Nullable QueueSettings settings,
    QueueCounts total,
    List<QueuePartitionCounts> partitions,
    List<Worker> workers,
    List<WaitingRecord> records,
    List<String> advice) {

  /// The state of a queue without workers.
  public static final String EMPTY = "Empty";

  /// Numbers of records. The totals count since the group's last reset.
  ///
  /// @param available those that could be delivered now, and offsets that the group has not looked
  ///   at
  /// @param delayed those that wait for a retry or for their scheduled time
  /// @param blocked those that wait for an earlier record with their key
  /// @param archiving those that are yet to be written as dead letters
  /// @param incomplete whether a leader did not answer, so that `available` is too low
  /// @param failedTotal the attempts that have ended in a release or a timeout
  /// @param archivedTotal the records that were rejected, had their last attempt, or were deleted
  ///   while they waited
  public record QueueCounts(
      long available,
      long acquired,
      long delayed,
      long blocked,
      long archiving,
      @Nullable Long nextDueMs,
      boolean incomplete,
      long acceptedTotal,
      long failedTotal,
      long archivedTotal) {
    static QueueCounts of(List<QueuePartition> all) {
      return new QueueCounts(
          sum(all, each -> each.ready() + Math.max(0, each.unread())),
          sum(all, QueuePartition::acquired),
          sum(all, QueuePartition::delayed),
          sum(all, QueuePartition::blocked),
          sum(all, QueuePartition::archiving),
          all.stream()
              .map(QueuePartition::nextDueMs)
              .filter(ms -> ms >= 0)
              .min(Long::compare)
              .orElse(null),
          all.stream().anyMatch(each -> each.unread() < 0),
          sum(all, QueuePartition::acceptedTotal),
          sum(all, QueuePartition::failedTotal),
          sum(all, QueuePartition::archivedTotal));
    }

    private static long sum(List<QueuePartition> all, ToLongFunction<QueuePartition> value) {
      return all.stream().mapToLong(value).sum();
    }
  }

  /// One partition.
  ///
  /// @param startOffset the first offset that is not finished
  public record QueuePartitionCounts(
      String topic, int partition, long startOffset, QueueCounts counts) {}

  /// A member, or a former one whose locks have not run out.
  ///
  /// @param host null for a former member
  /// @param oldest the record that it has held longest, as `TOPIC-PARTITION@OFFSET`
  public record Worker(
      String id,
      String clientId,
      @Nullable String host,
      int records,
      @Nullable String oldest,
      @Nullable Long sinceMs) {}

  /// A record that has failed or is scheduled.
  ///
  /// @param state ready, delayed, blocked, acquired or archiving
  /// @param lastFailure released, timed out or rejected
  public record WaitingRecord(
      String topic,
      int partition,
      long offset,
      String state,
      int attempts,
      @Nullable String lastFailure,
      @Nullable Long dueMs) {}

  /// A row of the list of queues.
  ///
  /// @param counts null without DESCRIBE on the group
  public record QueueSummary(
      String id, String state, List<String> topics, @Nullable QueueCounts counts) {}

  /// All share groups, and the queues that have only settings so far; sorted.
  public static List<QueueSummary> list(BlockingAdmin admin) {
    List<ListGroupsResponse.ListedGroup> groups = admin.groups();
    List<String> configured =
        admin.askUnless(
            List.of(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, ErrorCode.UNSUPPORTED_VERSION),
            List.of(),
            (one, reply) -> one.configs().list(ConfigAdmin.Kind.GROUP, reply));
    var unused = new TreeSet<>(configured);
    groups.forEach(group -> unused.remove(group.groupId()));
    return Stream.concat(
            groups.stream().filter(Lookups::isQueue).map(group -> summary(admin, group)),
            QueueSettings.keysSet(admin, List.copyOf(unused)).keySet().stream()
                .map(id -> new QueueSummary(id, EMPTY, List.of(), QueueCounts.of(List.of()))))
        .sorted(Comparator.comparing(QueueSummary::id))
        .toList();
  }

  /// A queue's partitions without their records; none if there is no such queue.
  public static List<QueuePartition> partitionsOf(BlockingAdmin admin, String group) {
    return admin
        .askUnless(
            List.of(ErrorCode.GROUP_ID_NOT_FOUND),
            DescribeQueueResponse.DEFAULT,
            (one, reply) -> new ShareAdmin(one).describeQueue(group, 0, reply))
        .partitions();
  }

  /// @throws ToolFailure if there is no such share group
  public static QueueReport of(BlockingAdmin admin, String group, int recordsMax) {
    DescribedGroup described = describe(admin, group);
    List<QueuePartition> partitions =
        admin
            .askUnless(
                List.of(ErrorCode.GROUP_ID_NOT_FOUND),
                DescribeQueueResponse.DEFAULT,
                (one, reply) ->
                    new ShareAdmin(one).describeQueue(group, Math.max(1, recordsMax), reply))
            .partitions()
            .stream()
            .sorted(
                Comparator.comparing(QueuePartition::topic)
                    .thenComparingInt(QueuePartition::partition))
            .toList();
    QueueSettings settings = QueueSettings.ifAllowed(admin, group);
    QueueCounts total = QueueCounts.of(partitions);
    return new QueueReport(
        group,
        described.groupState(),
        settings,
        total,
        partitions.stream()
            .map(
                each ->
                    new QueuePartitionCounts(
                        each.topic(),
                        each.partition(),
                        each.startOffset(),
                        QueueCounts.of(List.of(each))))
            .toList(),
        workers(described, partitions),
        partitions.stream().flatMap(QueueReport::records).limit(recordsMax).toList(),
        advice(described, settings, total, partitions.stream().anyMatch(QueuePartition::full)));
  }

  /// @throws ToolFailure if there is no such share group
  public static DescribedGroup describe(BlockingAdmin admin, String group) {
    DescribedGroup described =
        admin.askUnless(
            List.of(ErrorCode.GROUP_ID_NOT_FOUND),
            DescribedGroup.DEFAULT,
            (one, reply) -> new ShareAdmin(one).describe(group, reply));
    if (described.groupState().isEmpty()) {
      if (!QueueSettings.keysSet(admin, List.of(group)).isEmpty()
          && !Lookups.queueExists(admin, group)) {
        return described.withGroupId(group).withGroupState(EMPTY);
      }
      throw new ToolFailure(
          ErrorCode.GROUP_ID_NOT_FOUND,
          "there is no queue "
              + group
              + "; './barnabas queues list' shows them. A queue appears when it is set, or when its first worker joins");
    }
    return described;
  }

  private static QueueSummary summary(BlockingAdmin admin, ListGroupsResponse.ListedGroup group) {
    DescribeQueueResponse absent =
        DescribeQueueResponse.DEFAULT.withErrorCode(ErrorCode.GROUP_ID_NOT_FOUND.code());
    DescribeQueueResponse found =
        admin.askUnless(
            List.of(ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.GROUP_AUTHORIZATION_FAILED),
            absent,
            (one, reply) -> new ShareAdmin(one).describeQueue(group.groupId(), 0, reply));
    return new QueueSummary(
        group.groupId(),
        group.groupState(),
        found.partitions().stream().map(QueuePartition::topic).distinct().sorted().toList(),
        found.equals(absent) ? null : QueueCounts.of(found.partitions()));
  }

  private static List<Worker> workers(DescribedGroup group, List<QueuePartition> partitions) {
    Map<String, Worker> workers = new TreeMap<>();
    group
        .members()
        .forEach(
            each ->
                workers.put(
                    each.memberId(),
                    new Worker(
                        each.memberId(),
                        each.clientId(),
                        each.clientHost().replaceFirst("^/", ""),
                        0,
                        null,
                        null)));
    for (QueuePartition partition : partitions) {
      for (DescribeQueueResponse.QueueHolder holder : partition.holders()) {
        Worker before =
            workers.getOrDefault(
                holder.memberId(),
                new Worker(holder.memberId(), holder.clientId(), null, 0, null, null));
        boolean older = before.sinceMs == null || holder.sinceMs() < before.sinceMs;
        String place = partition.topic() + "-" + partition.partition() + "@" + holder.firstOffset();
        workers.put(
            before.id,
            new Worker(
                before.id,
                before.clientId,
                before.host,
                before.records + holder.records(),
                older ? place : before.oldest,
                older ? Long.valueOf(holder.sinceMs()) : before.sinceMs));
      }
    }
    return List.copyOf(workers.values());
  }

  private static Stream<WaitingRecord> records(QueuePartition partition) {
    return partition.records().stream()
        .map(
            each ->
                new WaitingRecord(
                    partition.topic(),
                    partition.partition(),
                    each.offset(),
                    each.state(),
                    each.deliveryCount(),
                    each.lastFailure().isEmpty() ? null : each.lastFailure(),
                    each.dueMs() < 0 ? null : each.dueMs()));
  }

  private static List<String> advice(
      DescribedGroup group, @Nullable QueueSettings settings, QueueCounts total, boolean full) {
    List<String> advice = new ArrayList<>();
    if (group.members().isEmpty() && total.available > 0) {
      advice.add(
          "No worker is running. Available: up to %s."
              .formatted(Counts.of(total.available, "record")));
    }
    if (full) {
      advice.add(
          "The memory for waiting records is full, so available records are read only as others finish. Raise the brokers' heap.");
    }
    if (total.archiving > 0) {
      advice.add(
          "Dead letters wait to be written. If they stay, the log of their partition's leader says why.");
    }
    if (settings != null && settings.deadLetterTopic() == null && total.archivedTotal > 0) {
      advice.add(
          "%s had no dead-letter topic to go to. './barnabas queues set %s --dead-letters' keeps further ones."
              .formatted(Counts.of(total.archivedTotal, "failed record"), group.groupId()));
    }
    if (total.incomplete) {
      advice.add("A partition's leader did not answer, so more records may be available.");
    }
    return advice.stream().map(LauncherName::in).toList();
  }
}
