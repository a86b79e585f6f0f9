package barnabas.host.metrics;

import barnabas.broker.counters.ApiMetrics;
import barnabas.broker.measure.BlockingTransaction;
import barnabas.broker.measure.ClusterMetrics;
import barnabas.broker.measure.Lag;
import barnabas.broker.measure.LagReport;
import barnabas.broker.measure.NodeMetrics;
import barnabas.broker.measure.ShardMetrics;
import barnabas.broker.measure.TransactionReport;
import barnabas.coordinator.GroupSnapshot;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.coordinator.transaction.TransactionSnapshot;
import barnabas.host.os.HostMeter;
import barnabas.quorum.QuorumStatus;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.Comparator;
import java.util.List;

/// Converts a node's metrics snapshot and its meter into Prometheus samples, except for the
/// [LogSeries]. Owned by the thread that builds the page.
final class MetricsPage {
  private static final String VERSION = version();

  /// Each named transaction creates a new time series in the monitoring system.
  private static final int NAMED_TRANSACTIONS_MAX = 20;

  /// On each page that is being sent, a group takes about as much heap as in its coordinator.
  private static final int NAMED_EMPTY_GROUPS_MAX = 5_000;

  /// Each topic of a queue has eight series.
  private static final int QUEUE_TOPICS_MAX = 2_000;

  private final Families families = new Families();

  private MetricsPage() {}

  static List<MetricSnapshot> of(NodeMetrics node, HostMeter meter, ClientMetrics clients) {
    MetricsPage page = new MetricsPage();
    page.node(node);
    page.quorum(node);
    node.shards().forEach(page::shard);
    node.shards().forEach(shard -> page.partitions(shard.totals(), node.large()));
    page.lag(node.lag());
    page.transactions(node.transactions());
    page.meter(meter);
    clients.addTo(page.families);
    return page.families.snapshots();
  }

  private static String version() {
    String version = MetricsPage.class.getPackage().getImplementationVersion();
    return version == null ? "unpackaged" : version;
  }

  private void node(NodeMetrics node) {
    ClusterMetrics cluster = node.cluster();
    families.add(Metric.BUILD, 1, VERSION, "" + node.brokerId(), cluster.image().clusterId());
    families.add(Metric.TOPICS, cluster.image().topics().size());
    families.add(Metric.CLUSTER_BROKERS, cluster.image().brokers().size());
    families.add(Metric.CLUSTER_BROKERS_FENCED, cluster.fencedBrokers());
    families.add(Metric.CLUSTER_PARTITIONS_LEADERLESS, cluster.leaderlessPartitions());
    ClusterMetrics.Placements placements = cluster.placements();
    families.add(Metric.CLUSTER_LEADERS_NOT_PREFERRED, placements.displacedLeaders());
    families.add(Metric.CLUSTER_PARTITIONS_REASSIGNING, placements.movingPartitions());
    families.add(Metric.CLUSTER_REPLICAS_ADDING, placements.addingReplicas());
    families.add(Metric.CLUSTER_BROKERS_CORDONED, cluster.cordonedBrokers());
  }

  private void quorum(NodeMetrics node) {
    QuorumStatus quorum = node.cluster().quorum();
    boolean active = quorum.leaderId() == node.brokerId();
    families.add(Metric.CONTROLLER_ACTIVE, active ? 1 : 0);
    families.add(Metric.QUORUM_LEADER, quorum.leaderId());
    families.add(Metric.QUORUM_TERM, quorum.term());
    families.add(Metric.QUORUM_VOTERS, quorum.voters().size());
    families.add(Metric.QUORUM_APPLIED_INDEX, node.cluster().appliedIndex());
    if (active) {
      quorum.voters().forEach(each -> member(node.cluster(), each, "voter"));
      quorum.observers().forEach(each -> member(node.cluster(), each, "observer"));
    }
  }

  private void member(ClusterMetrics cluster, QuorumStatus.Member member, String role) {
    String[] labels = {"" + member.nodeId(), role};
    if (member.endIndex() >= 0) {
      families.add(
          Metric.QUORUM_LAG_ENTRIES,
          Math.max(0, cluster.quorum().commitIndex() - member.endIndex()),
          labels);
    }
    double silentSeconds =
        member.lastFetchMs() < 0
            ? Double.POSITIVE_INFINITY
            : Math.max(0, cluster.nowMs() - member.lastFetchMs()) / 1_000.0;
    families.add(Metric.QUORUM_SILENT_SECONDS, silentSeconds, labels);
  }

  private void shard(ShardMetrics shard) {
    shard
        .connections()
        .forEach((listener, count) -> families.add(Metric.CONNECTIONS, count, listener));
    families.add(Metric.REQUEST_MEMORY_BYTES, shard.requestBytes());
    families.add(Metric.RESPONSE_MEMORY_BYTES, shard.answerBytes());
    shard.apis().forEach(this::api);
  }

  private void api(ApiMetrics api) {
    String name = api.key().protocolName();
    api.requests()
        .forEach((version, count) -> families.add(Metric.REQUESTS, count, name, "" + version));
    api.errors()
        .forEach((code, count) -> families.add(Metric.REQUEST_ERRORS, count, name, code.name()));
    families.add(Metric.REQUEST_IN_BYTES, api.requestBytes(), name);
    families.add(Metric.REQUEST_OUT_BYTES, api.responseBytes(), name);
    families.add(Metric.REQUEST_SECONDS, api.total(), name);
    families.add(Metric.REQUEST_QUEUE_SECONDS, api.queue(), name);
    families.add(Metric.REQUEST_LOCAL_SECONDS, api.local(), name);
    families.add(Metric.REQUEST_REMOTE_SECONDS, api.remote(), name);
    families.add(Metric.REQUEST_SEND_SECONDS, api.send(), name);
  }

  private void partitions(ShardMetrics.Totals totals, boolean large) {
    families.add(Metric.PARTITIONS, totals.partitions());
    families.add(Metric.PARTITIONS_LED, totals.led());
    families.add(Metric.PARTITIONS_OFFLINE, totals.offline());
    families.add(Metric.PARTITIONS_UNDER_REPLICATED, totals.underReplicated());
    families.add(Metric.PARTITIONS_AT_MIN_ISR, totals.atMinIsr());
    families.add(Metric.PARTITIONS_UNDER_MIN_ISR, totals.underMinIsr());
    if (large) {
      families.add(Metric.PARTITIONS_TROUBLED_LEFT_OUT, totals.troubledLeftOut());
    }
  }

  private void transactions(TransactionReport report) {
    TransactionSnapshot coordinated = report.coordinated();
    families.add(Metric.TRANSACTIONAL_IDS, coordinated.ids());
    families.add(Metric.TRANSACTIONS_OPEN, coordinated.open().size());
    families.add(Metric.TRANSACTIONS_COMMITTED, coordinated.committed());
    families.add(Metric.TRANSACTIONS_ABORTED, coordinated.aborted());
    families.add(Metric.TRANSACTIONS_TIMED_OUT, coordinated.timedOut());
    List<BlockingTransaction> blocking = report.blocking();
    families.add(Metric.TRANSACTIONS_BLOCKING, blocking.size());
    families.add(
        Metric.TRANSACTIONS_HANGING, blocking.stream().filter(BlockingTransaction::hangs).count());
    blocking.stream().limit(NAMED_TRANSACTIONS_MAX).forEach(this::blocking);
  }

  private void blocking(BlockingTransaction one) {
    String[] labels = {one.printableId(), "" + one.producerId()};
    families.add(Metric.TRANSACTION_BLOCKING_SECONDS, one.openMs() / 1_000.0, labels);
    families.add(Metric.TRANSACTION_BLOCKED_RECORDS, one.records(), labels);
  }

  private void lag(LagReport report) {
    int empty = 0;
    for (GroupSnapshot group : report.groups()) {
      families.add(Metric.GROUPS, 1, group.state());
      if (group.members() > 0 || empty++ < NAMED_EMPTY_GROUPS_MAX) {
        families.add(Metric.GROUP_MEMBERS, group.members(), group.groupId());
        families.add(Metric.GROUP_REBALANCES, group.rebalances(), group.groupId());
        families.add(Metric.GROUP_ENDANGERED, 0, group.groupId());
      }
    }
    queues(report);
    report.lags().values().forEach(lag -> lag(lag, report.nowMs()));
    families.add(Metric.GROUP_LOST_RECORDS, report.lostRecords());
    families.add(Metric.GROUP_LAGS_LEFT_OUT, report.leftOut());
  }

  /// A queue has all its series or none, since they sum up its partitions.
  private void queues(LagReport report) {
    List<GroupSnapshot> queues =
        report.groups().stream()
            .filter(GroupSnapshot::isQueue)
            .sorted(Comparator.comparing(each -> each.members() == 0))
            .toList();
    long topics = 0;
    int leftOut = 0;
    for (GroupSnapshot group : queues) {
      long own = group.positions().stream().map(GroupSnapshot.Position::topic).distinct().count();
      if (group.omitted() > 0 || topics + own > QUEUE_TOPICS_MAX) {
        leftOut++;
      } else {
        topics += own;
        group.positions().forEach(position -> queue(group.groupId(), position));
      }
    }
    families.add(Metric.QUEUES_LEFT_OUT, leftOut);
  }

  private void queue(String group, GroupSnapshot.Position position) {
    if (position.queue() instanceof ShareProgress queue) {
      String topic = position.topic();
      families.add(Metric.QUEUE_RECORDS, queue.ready(), group, topic, "ready");
      families.add(Metric.QUEUE_RECORDS, queue.delayed(), group, topic, "delayed");
      families.add(Metric.QUEUE_RECORDS, queue.blocked(), group, topic, "blocked");
      families.add(Metric.QUEUE_RECORDS, queue.acquired(), group, topic, "acquired");
      families.add(Metric.QUEUE_RECORDS, queue.archiving(), group, topic, "archiving");
      families.add(Metric.QUEUE_ACCEPTED, queue.acceptedTotal(), group, topic);
      families.add(Metric.QUEUE_FAILED, queue.failedTotal(), group, topic);
      families.add(Metric.QUEUE_ARCHIVED, queue.archivedTotal(), group, topic);
    }
  }

  private void lag(Lag lag, long nowMs) {
    String group = lag.place().group();
    String[] labels = {group, lag.place().topic(), "" + lag.place().partition()};
    families.add(Metric.GROUP_LAG_RECORDS, lag.records(), labels);
    families.add(Metric.GROUP_LAG_SECONDS, lag.seconds(nowMs), labels);
    if (lag.deletedAtMs() >= 0) {
      double left = Math.max(0, lag.deletedAtMs() - nowMs) / 1_000.0;
      families.add(Metric.GROUP_RETENTION_SECONDS, left, labels);
    }
    if (lag.endangered()) {
      families.add(Metric.GROUP_ENDANGERED, 1, group);
    }
  }

  private void meter(HostMeter meter) {
    for (HostMeter.CounterReading counter : meter.counters()) {
      Metric metric = Metric.ofMeter(counter.name());
      if (metric != null) {
        families.add(metric, counter.value(), values(counter.labels()));
      }
    }
    for (HostMeter.TimingReading timing : meter.timings()) {
      Metric metric = Metric.ofMeter(timing.name());
      if (metric != null) {
        families.add(metric, timing.durations(), values(timing.labels()));
      }
    }
  }

  /// The values of labels that are pairs of name and value.
  private static String[] values(List<String> labels) {
    String[] values = new String[labels.size() / 2];
    for (int i = 0; i < values.length; i++) {
      values[i] = labels.get(2 * i + 1);
    }
    return values;
  }
}
