package barnabas.host.health;

import barnabas.admin.cluster.ClusterHealth;
import barnabas.admin.cluster.ClusterProblems;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.NodeProblems;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.broker.Node;
import barnabas.host.os.HostMeter;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.Topic;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeActivityResponse.StandbyRow;
import barnabas.wire.DescribeClusterResponse.DescribeClusterBroker;
import barnabas.wire.DescribeQuorumResponse;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.world.Loop;
import barnabas.world.Work;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/// Lists the problems that this node can see after each sample of its activity, with the code that
/// `cluster` and the console use. The list gives the metrics their series, and the problems their
/// ages. Reviews run on a worker thread, one at a time; the quorum's loop owns `busy`.
public final class HealthMonitor {
  /// Each problem is a time series, and a failed store can give each topic one.
  private static final int SERIES_PER_KIND_MAX = 20;

  private final Node node;
  private final ProblemStarts starts;
  private final Configs configs;
  private final Loop quorumLoop;
  private final Work work;
  private volatile List<Problem> problems = List.of();
  private volatile List<HostMeter.CounterReading> ofStandby = List.of();
  private boolean busy;

  private HealthMonitor(
      Node node, ProblemStarts starts, Configs configs, Loop quorumLoop, Work work) {
    this.node = node;
    this.starts = starts;
    this.configs = configs;
    this.quorumLoop = quorumLoop;
    this.work = work;
  }

  /// To be called before the node's start.
  public static void install(
      Node node,
      ProblemStarts starts,
      Configs configs,
      Loop quorumLoop,
      Work work,
      HostMeter meter) {
    var monitor = new HealthMonitor(node, starts, configs, quorumLoop, work);
    node.onActivity(activity -> quorumLoop.post(() -> monitor.begin(activity)));
    meter.gauges("health", monitor::metrics);
  }

  private void begin(Supplier<DescribeActivityResponse> activity) {
    if (!busy) {
      busy = true;
      ClusterImage image = node.image();
      DescribeQuorumResponse quorum = node.describeQuorum();
      work.run(quorumLoop, () -> review(activity, image, quorum), _ -> busy = false);
    }
  }

  /// A bug here must not stop the node, as an exception in a worker's task would.
  private boolean review(
      Supplier<DescribeActivityResponse> activity,
      ClusterImage image,
      DescribeQuorumResponse quorum) {
    try {
      long nowMs = System.currentTimeMillis();
      DescribeActivityResponse sample = activity.get();
      ofStandby = standbyMetrics(image, sample);
      List<Problem> found = find(sample, nowMs);
      found.addAll(ClusterProblems.of(snapshot(image, quorum)));
      problems = ClusterHealth.merge(found, key -> starts.of(key, nowMs));
      starts.keep(problems);
      return true;
    } catch (RuntimeException bug) {
      LoggerFactory.getLogger(HealthMonitor.class).error("cannot review the node's health", bug);
      return false;
    }
  }

  private List<Problem> find(DescribeActivityResponse activity, long nowMs) {
    int nodeId = configs.nodeId();
    List<Problem> found = new ArrayList<>(NodeProblems.of(nodeId, activity, nowMs));
    Stream.ofNullable(activity.node())
        .flatMap(row -> row.disks().stream())
        .flatMap(
            disk ->
                Stream.ofNullable(
                    NodeProblems.ofDisk(
                        nodeId,
                        disk.path(),
                        disk.offline(),
                        disk.totalBytes(),
                        disk.usableBytes())))
        .forEach(found::add);
    return found;
  }

  /// Has only the partitions that may have a problem, since a cluster can have very many.
  private ClusterSnapshot snapshot(ClusterImage image, DescribeQuorumResponse quorum) {
    SortedMap<Integer, DescribeClusterBroker> brokers = new TreeMap<>();
    image
        .brokers()
        .forEach(
            (id, broker) ->
                brokers.put(
                    id,
                    DescribeClusterBroker.DEFAULT.withBrokerId(id).withIsFenced(broker.fenced())));
    List<ClusterSnapshot.Partition> partitions = new ArrayList<>();
    for (Topic topic : image.topics().values()) {
      for (int index = 0; index < topic.partitions().size(); index++) {
        PartitionState state = topic.partitions().get(index);
        if (state.leader() != state.replicas().getFirst()
            || state.isr().size() < state.replicas().size()) {
          partitions.add(ClusterSnapshot.Partition.of(configs, image, topic.name(), index, state));
        }
      }
    }
    return new ClusterSnapshot(
        image.clusterId(), QuorumSnapshot.of(quorum), brokers, new TreeSet<>(), partitions);
  }

  private static List<HostMeter.CounterReading> standbyMetrics(
      ClusterImage image, DescribeActivityResponse sample) {
    String label = StandbyState.of(image).role().label();
    var role = new HostMeter.CounterReading("standby_role", List.of("role", label), 1);
    if (sample.standby() instanceof StandbyRow row && row.pointMs() >= 0) {
      long seconds = Math.ceilDiv(row.pointAgeMs(), 1_000);
      return List.of(
          role, new HostMeter.CounterReading("standby_point_age_seconds", List.of(), seconds));
    }
    return List.of(role);
  }

  private List<HostMeter.CounterReading> metrics() {
    List<Problem> present = problems;
    List<HostMeter.CounterReading> readings = new ArrayList<>(ofStandby);
    for (String severity : List.of("critical", "warning")) {
      long count = present.stream().filter(each -> each.kind().severity().equals(severity)).count();
      readings.add(new HostMeter.CounterReading("problems", List.of("severity", severity), count));
    }
    Map<ProblemKind, Integer> series = new EnumMap<>(ProblemKind.class);
    for (Problem each : present) {
      if (series.merge(each.kind(), 1, Integer::sum) <= SERIES_PER_KIND_MAX) {
        readings.add(
            new HostMeter.CounterReading(
                "problem_start_timestamp_seconds",
                List.of(
                    "kind", each.kind().word(),
                    "severity", each.kind().severity(),
                    "subject", each.subject()),
                each.sinceMs() / 1_000));
      }
    }
    return readings;
  }
}
