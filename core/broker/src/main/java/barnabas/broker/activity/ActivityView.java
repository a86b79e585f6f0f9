package barnabas.broker.activity;

import barnabas.broker.activity.SpaceSaving.Weighted;
import barnabas.broker.activity.TopicTraffic.PartitionTraffic;
import barnabas.broker.measure.Lag;
import barnabas.broker.shard.NodeProcess;
import barnabas.broker.shard.ShardProblems;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.replica.model.UnreadableReplica;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeActivityResponse.GroupRow;
import barnabas.wire.DescribeActivityResponse.KeyShare;
import barnabas.wire.DescribeActivityResponse.LagRow;
import barnabas.wire.DescribeActivityResponse.NodeRow;
import barnabas.wire.DescribeActivityResponse.PartitionRow;
import barnabas.wire.DescribeActivityResponse.ProblemRow;
import barnabas.wire.DescribeActivityResponse.ProblemStart;
import barnabas.wire.DescribeActivityResponse.ProduceSample;
import barnabas.wire.DescribeActivityResponse.ProducerShare;
import barnabas.wire.DescribeActivityResponse.TierProblem;
import barnabas.wire.DescribeActivityResponse.TopicRow;
import barnabas.wire.DescribeActivityResponse.UnreadableRow;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers one DescribeActivity request from a snapshot, without what the user may not see.
/// Immutable. The caller checks the permission for the request's own subject.
///
/// @param nowMs the request's arrival, by the snapshot's clock
public record ActivityView(
    ActivitySnapshot snapshot,
    DescribeActivityRequest request,
    long nowMs,
    BiPredicate<Operation, Resource> may) {

  /// The most rows in a list, since a response is encoded on a loop.
  public static final int PAGE_ROWS = 500;

  private static final DescribeActivityResponse EMPTY =
      DescribeActivityResponse.DEFAULT.withErrorMessage(null);
  private static final int HEAVY_MAX = 5;
  private static final double SHARE_MIN = 0.05;
  private static final int SAMPLED_RECORDS_MIN = 20;

  /// The node, with its busiest topics, its endangered groups and its problems.
  public DescribeActivityResponse node(NodeProcess process) {
    List<TopicRow> all = snapshot.topics.values().stream().map(topic -> topic.row(-1)).toList();
    NodeRow node =
        new NodeRow(
            all.stream().mapToDouble(TopicRow::bytesIn).sum(),
            all.stream().mapToDouble(TopicRow::bytesOut).sum(),
            snapshot.connections,
            snapshot.disks.stream().map(DiskUsage::row).toList());
    List<TopicRow> busiest =
        all.stream()
            .filter(topic -> topic.busiestBytesIn() >= 1 && seesTopic(topic.name()))
            .sorted(Comparator.comparingDouble(TopicRow::busiestBytesIn).reversed())
            .limit(PAGE_ROWS)
            .toList();
    List<GroupRow> endangered =
        groupPage(
            snapshot.endangered.stream()
                .filter(each -> seesGroup(each.group().groupId()))
                .map(each -> each.row(this::seesTopic))
                .filter(GroupRow::endangered));
    return withHistory(
        EMPTY
            .withNode(node)
            .withTopics(busiest)
            .withGroups(endangered)
            .withUnreadable(unreadable(snapshot.unreadable))
            .withNodeWarnings(process.warnings())
            .withProblems(problems(process))
            .withProblemStarts(problemStarts(process))
            .withStandby(snapshot.standby)
            .withTierProblems(tierProblems(topic -> topic.isEmpty() || seesTopic(topic))),
        snapshot.nodeHistory);
  }

  public DescribeActivityResponse topics() {
    List<TopicRow> rows =
        remaining(snapshot.topics).stream()
            .filter(each -> seesTopic(each.topic().name()))
            .limit(PAGE_ROWS)
            .map(this::row)
            .toList();
    return EMPTY.withTopics(rows).withMore(rows.size() == PAGE_ROWS);
  }

  public DescribeActivityResponse groups() {
    List<GroupRow> rows =
        groupPage(
            remaining(snapshot.groups).stream()
                .filter(each -> listsGroup(each.group().groupId()))
                .map(
                    each ->
                        seesGroup(each.group().groupId())
                            ? each.row(this::seesTopic)
                            : each.listedRow()));
    boolean more =
        !rows.isEmpty()
            && snapshot.groups.tailMap(rows.getLast().id(), false).keySet().stream()
                .anyMatch(this::listsGroup);
    return EMPTY.withGroups(rows).withMore(more);
  }

  public DescribeActivityResponse topic() {
    TopicTraffic topic = snapshot.topics.get(request.name());
    if (topic == null) {
      return EMPTY;
    }
    List<PartitionRow> partitions =
        page(topic.partitions().stream().filter(PartitionTraffic::leading))
            .map(PartitionTraffic::row)
            .toList();
    List<LagRow> lags =
        lagPage(lagsIn(request.name()).stream().filter(lag -> seesGroup(lag.place().group())));
    TopicRow row = row(topic);
    Uuid id = topic.topic().id();
    boolean reads = may.test(Operation.READ, Resource.topic(request.name()));
    return withHistory(
        EMPTY
            .withTopics(List.of(row))
            .withPartitions(partitions)
            .withTierProblems(tierProblems(request.name()::equals))
            .withRemoteRequests(snapshot.remoteRequests.get(id))
            .withLags(lags)
            .withMore(partitions.size() == PAGE_ROWS || lags.size() == PAGE_ROWS)
            .withSample(reads ? sample(id, row.busiestPartition()) : null),
        snapshot.topicHistories.series().getOrDefault(id, snapshot.untrackedTopicHistory()));
  }

  /// The history is a sum over the group's topics, so it needs the permission for each of them.
  public DescribeActivityResponse group() {
    GroupLag group = snapshot.groups.get(request.name());
    if (group == null) {
      return EMPTY;
    }
    List<LagRow> lags =
        lagPage(group.lags().stream().filter(lag -> seesTopic(lag.place().topic())));
    boolean seesAll = group.topics().stream().allMatch(this::seesTopic);
    return withHistory(
        EMPTY
            .withGroups(List.of(group.row(this::seesTopic)))
            .withLags(lags)
            .withMore(lags.size() == PAGE_ROWS),
        seesAll ? snapshot.groupHistories.series().get(request.name()) : null);
  }

  /// The rows of the replicas whose topics the user may see.
  public List<UnreadableRow> unreadable(List<UnreadableReplica> replicas) {
    return replicas.stream()
        .filter(each -> seesTopic(each.topic()))
        .map(
            each ->
                new UnreadableRow(each.topic(), each.partition(), each.offline(), each.reason()))
        .toList();
  }

  /// Several loops may report the same problem.
  private List<ProblemRow> problems(NodeProcess process) {
    Map<ProblemKind, SortedSet<Problem>> byKind =
        Stream.concat(snapshot.problems.stream(), process.problems(snapshot.image).stream())
            .filter(each -> sees(each.key()))
            .collect(
                Collectors.groupingBy(
                    Problem::kind,
                    TreeMap::new,
                    Collectors.toCollection(() -> new TreeSet<>(Problem.MOST_SEVERE_FIRST))));
    return byKind.values().stream()
        .flatMap(alike -> alike.stream().limit(ShardProblems.OF_A_KIND_MAX))
        .limit(PAGE_ROWS)
        .map(each -> (seesCause(each) ? each : each.withoutCause()).row())
        .toList();
  }

  private List<ProblemStart> problemStarts(NodeProcess process) {
    return process.problemStarts().entrySet().stream()
        .filter(each -> sees(each.getKey()))
        .limit(PAGE_ROWS)
        .map(
            each ->
                new ProblemStart(
                    each.getKey().kind().word(), each.getKey().subject(), each.getValue()))
        .toList();
  }

  private boolean sees(Problem.Key problem) {
    return !problem.kind().isOfTopic() || seesTopic(problem.subject());
  }

  /// Connect's REST API shows a failure with DESCRIBE_CONFIGS. A query may read any topic, and only
  /// a user with ALTER on the cluster can get the permission for all of them.
  private boolean seesCause(Problem problem) {
    ProblemKind kind = problem.kind();
    if (!kind.quotesRecords()) {
      return true;
    } else if (kind.isOfTopic()) {
      return may.test(Operation.READ, Resource.topic(problem.subject()));
    }
    return may.test(
        kind == ProblemKind.CONNECTOR_FAILING ? Operation.DESCRIBE_CONFIGS : Operation.ALTER,
        Resource.CLUSTER);
  }

  /// Their reasons name the bucket and its account. Damage comes first.
  private List<TierProblem> tierProblems(Predicate<String> topics) {
    return snapshot.tierProblems.stream()
        .filter(each -> topics.test(each.topic()) && may.test(Operation.DESCRIBE, Resource.CLUSTER))
        .sorted(Comparator.comparing(TierProblem::damaged).reversed())
        .limit(PAGE_ROWS)
        .toList();
  }

  private DescribeActivityResponse withHistory(
      DescribeActivityResponse response, @Nullable Series series) {
    if (series == null) {
      return response;
    }
    Series.Steps steps = series.steps(nowMs, request.nowMs(), request.historyMs());
    return response.withStepMs(steps.stepMs()).withHistory(steps.rows());
  }

  private TopicRow row(TopicTraffic topic) {
    Map<String, Long> byGroup = new LinkedHashMap<>();
    for (Lag lag : lagsIn(topic.topic().name())) {
      byGroup.merge(lag.place().group(), GroupLag.records(lag), Long::sum);
    }
    long most = -1;
    for (Map.Entry<String, Long> group : byGroup.entrySet()) {
      if (group.getValue() > most && seesGroup(group.getKey())) {
        most = group.getValue();
      }
    }
    return topic.row(most);
  }

  private ProduceSample sample(Uuid topicId, int partition) {
    List<ProduceSampler.Reading> loops =
        snapshot.samples.stream()
            .filter(each -> each.partition() == partition && each.topicId().equals(topicId))
            .toList();
    boolean conclusive =
        loops.stream().mapToDouble(ProduceSampler.Reading::records).sum() >= SAMPLED_RECORDS_MIN;
    List<KeyShare> keys =
        heaviest(loops.stream().map(ProduceSampler.Reading::keys).toList())
            .map(
                each ->
                    new KeyShare(
                        each.item().bytes(),
                        each.item().length() > SampledKey.PREFIX_BYTES,
                        each.weight()))
            .toList();
    List<ProducerShare> producers =
        heaviest(loops.stream().map(ProduceSampler.Reading::producers).toList())
            .map(
                each ->
                    new ProducerShare(
                        each.item().clientId(),
                        each.item().principal(),
                        each.item().host(),
                        each.weight()))
            .toList();
    boolean seesClients = may.test(Operation.DESCRIBE, Resource.CLUSTER);
    return new ProduceSample(
        conclusive ? keys : List.of(), conclusive, seesClients ? producers : List.of());
  }

  /// The heaviest items over all loops, each with its share.
  private static <T> Stream<Weighted<T>> heaviest(List<SpaceSaving.Reading<T>> loops) {
    double total = loops.stream().mapToDouble(SpaceSaving.Reading::total).sum();
    Map<T, Double> weights = new LinkedHashMap<>();
    for (SpaceSaving.Reading<T> loop : loops) {
      loop.items().forEach(each -> weights.merge(each.item(), each.weight(), Double::sum));
    }
    return weights.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .map(each -> new Weighted<>(each.getKey(), Math.min(1, each.getValue() / total)))
        .filter(each -> each.weight() >= SHARE_MIN)
        .limit(HEAVY_MAX);
  }

  /// A group's topics count as parts of a row.
  private static List<GroupRow> groupPage(Stream<GroupRow> groups) {
    List<GroupRow> rows = new ArrayList<>();
    int fields = 0;
    for (var each = groups.iterator(); fields < PAGE_ROWS * 4 && each.hasNext(); ) {
      rows.add(each.next());
      fields += 4 + rows.getLast().topics().size();
    }
    return rows;
  }

  private List<LagRow> lagPage(Stream<Lag> lags) {
    return page(lags).map(this::lagRow).toList();
  }

  /// The reason quotes a topic config.
  private LagRow lagRow(Lag lag) {
    LagRow row = GroupLag.row(lag, snapshot.lagAtWallMs);
    return may.test(Operation.DESCRIBE_CONFIGS, Resource.topic(row.topic()))
        ? row
        : row.withReason("");
  }

  private <T> Stream<T> page(Stream<T> rows) {
    return rows.skip(request.skip()).limit(PAGE_ROWS);
  }

  private <T> Collection<T> remaining(NavigableMap<String, T> all) {
    String after = request.after();
    return after == null ? all.values() : all.tailMap(after, false).values();
  }

  private List<Lag> lagsIn(String topic) {
    return snapshot.lagsByTopic.getOrDefault(topic, List.of());
  }

  private boolean seesTopic(String name) {
    return may.test(Operation.DESCRIBE, Resource.topic(name));
  }

  private boolean listsGroup(String id) {
    return may.test(Operation.DESCRIBE, Resource.CLUSTER) || seesGroup(id);
  }

  private boolean seesGroup(String id) {
    return may.test(Operation.DESCRIBE, Resource.group(id));
  }
}
