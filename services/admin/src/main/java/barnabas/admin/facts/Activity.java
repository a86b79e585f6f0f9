package barnabas.admin.facts;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.ActivityAdmin;
import barnabas.client.ActivityAdmin.Answers;
import barnabas.client.TopicPartition;
import barnabas.wire.ActivityScope;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeActivityResponse.DeviceRow;
import barnabas.wire.DescribeActivityResponse.GroupRow;
import barnabas.wire.DescribeActivityResponse.LagRow;
import barnabas.wire.DescribeActivityResponse.NodeRow;
import barnabas.wire.DescribeActivityResponse.PartitionRow;
import barnabas.wire.DescribeActivityResponse.ProblemStart;
import barnabas.wire.DescribeActivityResponse.TopicRow;
import barnabas.wire.DescribeActivityResponse.UnreadableRow;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Traffic, lag, skew and their history, merged from the brokers that answer. It has only what the
/// user may describe. Rates are per second, and `sinceMs` is the start of a history.
public record Activity(BlockingAdmin admin, Collection<Integer> brokerIds) {
  private static final int HOT_TOPICS_MAX = 5;

  /// Empty without DESCRIBE on the cluster.
  ///
  /// @param sinceMs a time in the future for no history
  public ClusterActivity cluster(long sinceMs) {
    DescribeActivityRequest request = request(ActivityScope.NODE, "", sinceMs);
    long nowMs = request.nowMs();
    Answers answers = ask(request);
    SortedMap<Integer, List<UnreadableRow>> unreadable = new TreeMap<>();
    List<NodeActivity> nodes = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    Map<Problem.Key, Long> starts = new HashMap<>();
    List<String> diskHints = new ArrayList<>();
    List<String> hints = new ArrayList<>();
    answers
        .pages()
        .forEach(
            (id, pages) -> {
              DescribeActivityResponse page = pages.getFirst();
              unreadable.put(id, page.unreadable());
              problems.addAll(NodeProblems.of(id, page, nowMs));
              for (ProblemStart each : page.problemStarts()) {
                var key = new Problem.Key(ProblemKind.of(each.kind()), each.subject());
                starts.merge(key, each.sinceMs(), Math::min);
              }
              if (page.problems() == null) {
                hints.add(ActivityAdvice.onEarlierRelease(id));
              }
              if (page.node() instanceof NodeRow node) {
                nodes.add(node(id, node, nowMs));
                diskHints.addAll(ActivityAdvice.onDevices(id, node));
              }
            });
    hints.addAll(0, diskHints);
    List<DescribeActivityResponse> pages = answers.firstPages();
    // A broker looks at least every 30 s, so a problem that it has not seen yet is new.
    long unseenMs =
        pages.stream().anyMatch(page -> page.problems() != null) ? nowMs : Problem.UNKNOWN;
    answers.silent().forEach(id -> hints.add(ActivityAdvice.onSilentBroker(id)));
    hints.addAll(new Activity(admin, answers.pages().keySet()).hotPartitions(pages));
    return new ClusterActivity(
        nodes,
        history(pages, nowMs),
        problems,
        key -> starts.getOrDefault(key, unseenMs),
        hints,
        diskHints,
        new UnreadableReplicas(unreadable),
        StandbyStatus.of(pages));
  }

  private static List<ClusterSample> history(List<DescribeActivityResponse> pages, long nowMs) {
    return ActivityHistory.sum(pages, nowMs).stream()
        .map(
            at ->
                new ClusterSample(
                    at.atMs(),
                    at.value(0),
                    at.value(1),
                    at.value(2),
                    at.latencyMs(0.5),
                    at.latencyMs(0.99)))
        .toList();
  }

  public TopicList topics() {
    Answers answers = ask(request(ActivityScope.TOPICS, "", Long.MAX_VALUE));
    Map<String, TopicSummary> topics = new HashMap<>();
    TopicTotals.byName(answers.allPages())
        .forEach((name, totals) -> topics.put(name, totals.summary()));
    return new TopicList(topics, answers.silent());
  }

  public GroupList groups() {
    Answers answers = ask(request(ActivityScope.GROUPS, "", Long.MAX_VALUE));
    SortedMap<String, GroupSummary> groups = new TreeMap<>();
    for (var page : answers.allPages()) {
      page.groups().forEach(row -> groups.put(row.id(), summary(row)));
    }
    return new GroupList(List.copyOf(groups.values()), answers.silent());
  }

  public TopicActivity topic(String name, long sinceMs) {
    DescribeActivityRequest request = request(ActivityScope.TOPIC, name, sinceMs);
    Answers answers = ask(request);
    SortedMap<Integer, PartitionActivity> partitions = new TreeMap<>();
    for (DescribeActivityResponse page : answers.allPages()) {
      for (PartitionRow row : page.partitions()) {
        partitions.put(
            row.partition(),
            new PartitionActivity(
                row.partition(), row.sizeBytes(), row.bytesIn(), row.recordsIn()));
      }
    }
    HotPartition hot = HotPartition.find(name, answers.firstPages());
    return new TopicActivity(
        List.copyOf(partitions.values()),
        ActivityHistory.sum(answers.firstPages(), request.nowMs()).stream()
            .map(at -> new TopicSample(at.atMs(), at.value(0), at.value(1), at.value(2)))
            .toList(),
        lags(answers.allPages()),
        hot == null ? null : hot.skew(),
        TierActivity.of(answers),
        answers.silent());
  }

  /// The damaged or missing remote object at which a partition's readers stop; null if no broker
  /// knows one.
  public @Nullable String remoteDamage(TopicPartition partition) {
    return ask(request(ActivityScope.TOPIC, partition.topic(), Long.MAX_VALUE))
        .firstPages()
        .stream()
        .flatMap(page -> page.tierProblems().stream())
        .filter(each -> each.damaged() && each.topic().equals(partition.topic()))
        .filter(each -> each.partition() == partition.partition())
        .map(DescribeActivityResponse.TierProblem::reason)
        .findFirst()
        .orElse(null);
  }

  /// The history is empty unless the user may describe all of the group's topics.
  public GroupActivity group(String id, long sinceMs) {
    DescribeActivityRequest request = request(ActivityScope.GROUP, id, sinceMs);
    Answers answers = ask(request);
    // Two brokers answer for a moment when the group's coordinator changes.
    List<DescribeActivityResponse> one =
        answers.firstPages().stream().filter(page -> !page.history().isEmpty()).limit(1).toList();
    return new GroupActivity(
        lags(answers.allPages()),
        ActivityHistory.sum(one, request.nowMs()).stream()
            .map(at -> new GroupSample(at.atMs(), at.value(0), at.value(1)))
            .toList(),
        answers.firstPages().stream()
            .flatMap(page -> page.groups().stream())
            .anyMatch(GroupRow::incomplete),
        answers.silent());
  }

  /// Advice about the busiest of the topics with a hot partition.
  ///
  /// @param nodes the answers in the node's scope, whose candidates each need a closer look
  private List<String> hotPartitions(List<DescribeActivityResponse> nodes) {
    return TopicTotals.byName(nodes).values().stream()
        .filter(TopicTotals::mayBeSkewed)
        .map(TopicTotals::row)
        .sorted(Comparator.comparingDouble(TopicRow::busiestBytesIn).reversed())
        .limit(HOT_TOPICS_MAX)
        .map(TopicRow::name)
        .sorted()
        .flatMap(
            name ->
                Stream.ofNullable(
                    HotPartition.find(
                        name,
                        ask(request(ActivityScope.TOPIC, name, Long.MAX_VALUE)).firstPages())))
        .map(HotPartition::summary)
        .toList();
  }

  private static DescribeActivityRequest request(ActivityScope scope, String name, long sinceMs) {
    long nowMs = System.currentTimeMillis();
    int historyMs = Math.clamp(nowMs - Math.max(0, sinceMs), 0, Integer.MAX_VALUE);
    return new DescribeActivityRequest(scope.code(), name, null, 0, nowMs, historyMs);
  }

  private Answers ask(DescribeActivityRequest request) {
    return admin.probe((one, reply) -> ActivityAdmin.describe(one, brokerIds, request, reply));
  }

  private static NodeActivity node(int id, NodeRow node, long nowMs) {
    List<DiskActivity> disks =
        node.disks().stream()
            .map(
                disk ->
                    new DiskActivity(
                        disk.path(),
                        disk.totalBytes(),
                        disk.usableBytes(),
                        disk.offline(),
                        disk.fullInMs() < 0 ? null : nowMs + disk.fullInMs(),
                        device(disk.device())))
            .toList();
    return new NodeActivity(id, node.bytesIn(), node.bytesOut(), node.connections(), disks);
  }

  private static @Nullable DeviceActivity device(@Nullable DeviceRow row) {
    return row == null
        ? null
        : new DeviceActivity(row.limit(), row.busyShare(), row.bytes(), row.operations());
  }

  private static GroupSummary summary(GroupRow row) {
    return new GroupSummary(
        row.id(),
        row.state(),
        row.members() < 0 ? null : row.members(),
        row.topics(),
        row.lagRecords(),
        row.lagSeconds(),
        row.deletedAtMs() < 0 ? null : row.deletedAtMs(),
        row.endangered(),
        row.lostRecords(),
        row.incomplete(),
        row.beyondEnd());
  }

  /// Sorted, and each once.
  private static List<PartitionLag> lags(List<DescribeActivityResponse> pages) {
    SortedSet<LagRow> rows =
        new TreeSet<>(
            Comparator.comparing(LagRow::group)
                .thenComparing(LagRow::topic)
                .thenComparingInt(LagRow::partition));
    pages.forEach(page -> rows.addAll(page.lags()));
    return rows.stream().map(Activity::lag).toList();
  }

  private static PartitionLag lag(LagRow row) {
    return new PartitionLag(
        row.group(),
        row.topic(),
        row.partition(),
        row.committed(),
        row.end(),
        row.lagRecords(),
        row.lagSeconds(),
        row.deletedAtMs() < 0 ? null : row.deletedAtMs(),
        row.reason(),
        row.endangered(),
        row.lostRecords(),
        row.committed() > row.end());
  }

  /// The activity of all nodes.
  ///
  /// @param history of the whole cluster, oldest first
  /// @param problems see [NodeProblems]; several brokers may report the same one
  /// @param sinceMs when the brokers first saw a problem, also one that is not among `problems`
  /// @param hints about saturated devices, hot partitions, and brokers that did not answer in time
  /// @param diskHints those hints that are about disks
  /// @param standby null if the cluster is a primary
  public record ClusterActivity(
      List<NodeActivity> nodes,
      List<ClusterSample> history,
      List<Problem> problems,
      ToLongFunction<Problem.Key> sinceMs,
      List<String> hints,
      List<String> diskHints,
      UnreadableReplicas unreadable,
      @Nullable StandbyStatus standby) {}

  /// One broker's present activity.
  public record NodeActivity(
      int nodeId, double bytesIn, double bytesOut, int connections, List<DiskActivity> disks) {}

  /// A log directory.
  ///
  /// @param fullAtMs when it is full if it keeps growing; null if it does not grow
  /// @param device null if its load is unknown
  public record DiskActivity(
      String path,
      long totalBytes,
      long usableBytes,
      boolean offline,
      @Nullable Long fullAtMs,
      @Nullable DeviceActivity device) {}

  /// The reads and writes of all processes on a log directory's block device.
  ///
  /// @param limit the one that the device has reached: `bandwidth`, `operations` or `none`
  /// @param busyShare of the time, from 0 to 1
  public record DeviceActivity(String limit, double busyShare, double bytes, double operations) {}

  /// The cluster's traffic at one time. Latencies are null without produce requests.
  public record ClusterSample(
      long atMs,
      double bytesIn,
      double bytesOut,
      double recordsIn,
      @Nullable Double produceP50Ms,
      @Nullable Double produceP99Ms) {}

  /// All topics. One that was just created may be missing.
  ///
  /// @param silentBrokers those that did not answer in time, whose partitions are not counted
  public record TopicList(Map<String, TopicSummary> byName, List<Integer> silentBrokers) {}

  /// All groups, sorted by id.
  ///
  /// @param silentBrokers those that did not answer in time, whose groups are missing
  public record GroupList(List<GroupSummary> groups, List<Integer> silentBrokers) {}

  /// A topic's totals.
  ///
  /// @param sizeBytes of one replica of each partition, on local disks
  /// @param records the number of retained offsets
  /// @param lagRecords of the group that lags most; null if no group reads it
  /// @param skewed whether it has a hot partition
  public record TopicSummary(
      long sizeBytes,
      long remoteBytes,
      long records,
      double bytesIn,
      double bytesOut,
      double recordsIn,
      @Nullable Long lagRecords,
      boolean skewed) {}

  /// A group's totals.
  ///
  /// @param members null without DESCRIBE on the group
  /// @param lagSeconds the age of its oldest unread record
  /// @param deletedAtMs when retention first deletes an unread record; null if it is not expected
  /// @param endangered whether that is soon
  /// @param lostRecords those that retention has deleted unread
  /// @param incomplete whether the lag lacks partitions that could not be measured or are hidden
  /// @param beyondEnd whether a committed offset is beyond its partition's end, which adds no lag
  public record GroupSummary(
      String id,
      String state,
      @Nullable Integer members,
      List<String> topics,
      long lagRecords,
      double lagSeconds,
      @Nullable Long deletedAtMs,
      boolean endangered,
      long lostRecords,
      boolean incomplete,
      boolean beyondEnd) {}

  /// One topic's activity.
  ///
  /// @param skew null unless it has a hot partition
  /// @param tier null unless it is tiered
  public record TopicActivity(
      List<PartitionActivity> partitions,
      List<TopicSample> history,
      List<PartitionLag> lags,
      @Nullable Skew skew,
      @Nullable TierActivity tier,
      List<Integer> silentBrokers) {}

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
  ///
  /// @param incomplete as in [GroupSummary]
  public record GroupActivity(
      List<PartitionLag> lags,
      List<GroupSample> history,
      boolean incomplete,
      List<Integer> silentBrokers) {}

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
      long lostRecords,
      boolean beyondEnd) {}

  /// A group's lag at one time.
  public record GroupSample(long atMs, double lagRecords, double lagSeconds) {}
}
