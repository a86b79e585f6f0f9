package barnabas.tools.cluster;

import barnabas.admin.cluster.ClusterHealth;
import barnabas.admin.cluster.LayoutAdvice;
import barnabas.admin.cluster.MoveThrottle;
import barnabas.admin.cluster.PeerProblems;
import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.Activity;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.Partition;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.facts.HiddenTopics;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.facts.StandbyStatus;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.DescribeQuorumResponse.ReplicaState;
import barnabas.wire.Problem;
import java.io.PrintStream;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Shows cluster health on one screen, with suggested actions.
@Command(
    name = "status",
    description = {
      "Shows nodes, partitions and the problems of all features, and what to do. The same as 'cluster' alone.",
      "Exit code 1 without a quorum, if brokers can't connect to each other, or if a partition is offline, damaged or below its min ISR."
    },
    footer = {"  ./barnabas cluster", "  ./barnabas cluster status --json"})
public final class StatusCommand implements Callable<Integer> {
  private static final int PARTITIONS_SHOWN = 5;

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Option(
      names = "--all",
      description = "Every problem and every partition that lacks a replica, not just the worst.")
  boolean all;

  @Option(names = "--json", description = "As a JSON object.")
  boolean json;

  public StatusCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    String options = connecting.asTyped();
    try (var admin = connecting.admin()) {
      ClusterSnapshot cluster = ClusterSnapshot.of(admin, QuorumSnapshot.of(admin));
      if (cluster.quorum().hasLeader() && HiddenTopics.arePossible(admin)) {
        terminal.message("cluster: " + HiddenTopics.MESSAGE);
      }
      DiskSnapshot disks = DiskSnapshot.remeasured(admin, cluster);
      ClusterHealth health = health(admin, cluster, disks);
      if (json) {
        printJson(health, disks);
      } else {
        print(health.cluster(), health.standby());
        ProblemReport.print(terminal.out(), health.problems(), all, System.currentTimeMillis());
        health.hints().forEach(terminal::println);
        ProblemReport.remind(
            terminal.out(),
            options,
            Stream.concat(
                health.problems().stream().map(Problem::remedy), health.hints().stream()));
      }
      return health.available() ? 0 : ToolFailure.REFUSED;
    }
  }

  static ClusterHealth health(BlockingAdmin admin, ClusterSnapshot cluster, DiskSnapshot disks) {
    List<Problem> ofPeers = PeerProblems.of(admin, cluster);
    List<String> layout =
        LayoutAdvice.on(cluster, disks, MoveThrottle.throttledTopics(admin, cluster));
    return ClusterHealth.of(cluster, disks, activity(admin, cluster), ofPeers, layout);
  }

  private static Activity.ClusterActivity activity(BlockingAdmin admin, ClusterSnapshot cluster) {
    List<Integer> up =
        cluster.brokers().keySet().stream()
            .filter(id -> cluster.state(id) == ClusterSnapshot.State.UP)
            .toList();
    return new Activity(admin, up).cluster(Long.MAX_VALUE);
  }

  private void print(ClusterSnapshot cluster, @Nullable StandbyStatus standby) {
    PrintStream out = terminal.out();
    QuorumSnapshot quorum = cluster.quorum();
    out.printf(
        "cluster %s, %s%n",
        cluster.id(),
        quorum.hasLeader() ? "controller " + quorum.log().leaderId() : "no controller");
    if (standby != null) {
      out.println(standby.summary());
    }
    out.println();
    nodes(cluster).print(out);
    out.println();
    counts(cluster).print(out);
    List<Partition> degraded = degraded(cluster);
    int shown = all ? degraded.size() : Math.min(degraded.size(), PARTITIONS_SHOWN);
    table(degraded.subList(0, shown)).printSection(out);
    if (shown < degraded.size()) {
      out.printf("and %d more, which --all shows%n", degraded.size() - shown);
    }
    out.println();
  }

  private void printJson(ClusterHealth health, DiskSnapshot disks) {
    ClusterSnapshot cluster = health.cluster();
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("cluster", cluster.id());
    object.put("controller", cluster.quorum().log().leaderId());
    object.put("role", health.standby() instanceof StandbyStatus it ? it.role() : "primary");
    object.put("nodes", nodes(cluster).objects());
    object.putAll(counts(cluster).objects().getFirst());
    object.put("troubled", table(degraded(cluster)).objects());
    object.put("moving", cluster.partitions(one -> one.move() != null).size());
    object.put("cordoned", cluster.nodeIds().stream().filter(disks::isCordoned).toList());
    object.put("problems", ProblemReport.objects(health));
    object.put("advice", health.advice());
    object.put("hints", health.hints());
    terminal.println(Json.of(object));
  }

  static Table nodes(ClusterSnapshot cluster) {
    var table =
        new Table("NODE", "ADDRESS", "STATE", "QUORUM", "BEHIND", "LEADS", "REPLICAS", "IN SYNC");
    QuorumSnapshot quorum = cluster.quorum();
    for (int id : cluster.nodeIds()) {
      ReplicaState voter = quorum.voter(id);
      String role = voter == null ? "observer" : "voter";
      table.add(
          id,
          cluster.address(id),
          cluster.state(id).name().toLowerCase(Locale.ROOT),
          id == quorum.log().leaderId() ? "leader" : role,
          quorum.behind(voter == null ? quorum.observer(id) : voter),
          cluster.partitions(one -> one.leader() == id).size(),
          cluster.partitions(one -> one.replicas().contains(id)).size(),
          cluster.partitions(one -> one.inSync().contains(id)).size());
    }
    return table;
  }

  private static Table counts(ClusterSnapshot cluster) {
    var table =
        new Table("PARTITIONS", "UNDER REPLICATED", "AT MIN ISR", "UNDER MIN ISR", "OFFLINE");
    table.add(
        cluster.partitions().size(),
        cluster.partitions(Partition::isUnderReplicated).size(),
        cluster.partitions(Partition::isAtMin).size(),
        cluster.partitions(Partition::isUnderMin).size(),
        cluster.partitions(Partition::isOffline).size());
    return table;
  }

  /// Most severe first; among equals, user topics before internal ones.
  private static List<Partition> degraded(ClusterSnapshot cluster) {
    return cluster.partitions(one -> one.isOffline() || one.isUnderReplicated()).stream()
        .sorted(
            Comparator.comparing((Partition one) -> !one.isOffline())
                .thenComparingInt(one -> one.inSync().size() - one.inSyncMin())
                .thenComparing(one -> one.name().topic().startsWith("__")))
        .toList();
  }

  static Table table(List<Partition> partitions) {
    var table = new Table("TOPIC", "PARTITION", "LEADER", "REPLICAS", "IN SYNC", "MIN ISR");
    for (Partition one : partitions) {
      table.add(
          one.name().topic(),
          one.name().partition(),
          one.isOffline() ? null : one.leader(),
          one.replicas(),
          one.inSync(),
          one.inSyncMin());
    }
    return table;
  }
}
