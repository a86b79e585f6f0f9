package barnabas.tools.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.Partition;
import barnabas.admin.facts.ClusterSnapshot.State;
import barnabas.admin.facts.HiddenTopics;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.text.Counts;
import barnabas.admin.text.Durations;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ClusterAdmin;
import barnabas.client.TopicPartition;
import barnabas.tools.connection.NodeSnapshot;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.ElectLeadersResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Restarts nodes one at a time, waiting for a healthy cluster before each. It stores no state, so
/// it may be interrupted at any point. Owned by one command.
final class RollingRestart {
  private final NodeAccess nodes;
  private final BlockingAdmin admin;
  private final Terminal terminal;
  private final RestartOptions options;
  private final Goal aim;
  private final Restarter restarter;
  private final HealthWait hold;
  private final long pauseMs;

  /// The goal of the restart.
  enum Goal {
    /// A new process.
    RESTART,
    /// A new release. Nodes that already run it are skipped.
    UPGRADE
  }

  /// A healthy cluster, and the node that is restarted next.
  private record Next(ClusterSnapshot cluster, NodeSnapshot node) {}

  RollingRestart(NodeAccess nodes, Terminal terminal, RestartOptions options, Goal aim) {
    this.nodes = nodes;
    this.admin = nodes.admin();
    this.terminal = terminal;
    this.options = options;
    this.aim = aim;
    this.restarter =
        options.command == null
            ? new Restarter.SelfRestart()
            : new Restarter.ByCommand(
                (terminal.out().isJson() ? "exec >&2; " : "") + options.command, options.holdMs());
    this.hold = new HealthWait(admin, terminal, options.holdMs());
    this.pauseMs = options.pauseMs();
  }

  void run() {
    ClusterSnapshot cluster = options.execute ? hold.until(0, this::healthyCluster) : cluster();
    HiddenTopics.requireNone(admin);
    List<Integer> due = plan(cluster);
    due.forEach(id -> refuseDowntime(cluster, id));
    if (due.isEmpty()) {
      print(
          "no node needs a restart: each runs "
              + (options.command == null
                  ? "the release that is installed on its host"
                  : "the release of this command"));
    } else if (options.execute) {
      restartAll(due);
      returnLeaders();
    } else {
      String problem = new RestartRules(cluster).obstacle();
      if (problem != null) {
        print("the restart would wait: " + problem);
      }
      print("nothing was changed; add --execute to do it");
    }
  }

  /// Checks all chosen nodes before any is stopped, and shows them.
  ///
  /// @return the nodes to restart
  private List<Integer> plan(ClusterSnapshot cluster) {
    var rules = new RestartRules(cluster);
    var table = new Table("NODE", "RUNS", "WILL RUN", "STEP", "INTERRUPTS");
    List<Integer> due = new ArrayList<>();
    for (int id : rules.order(chosen(cluster))) {
      if (cluster.state(id) != State.UP) {
        due.add(id);
        table.add(id, null, null, due.size(), rules.downtime(id));
        continue;
      }
      NodeSnapshot node =
          options.execute
              ? hold.until(0, () -> nodes.facts(cluster, id))
              : nodes.facts(cluster, id);
      String runs = NodeSnapshot.releaseName(node.release());
      String target =
          NodeSnapshot.releaseName(
              options.execute
                  ? hold.untilAnswered(() -> restarter.target(node))
                  : restarter.target(node));
      if (aim == Goal.UPGRADE && runs.equals(target)) {
        table.add(id, runs, target, "done", null);
      } else {
        due.add(id);
        boolean known = aim == Goal.UPGRADE || options.command == null;
        table.add(id, runs, known ? target : null, due.size(), rules.downtime(id));
      }
    }
    table.print(terminal.out());
    print("");
    return due;
  }

  private SortedSet<Integer> chosen(ClusterSnapshot cluster) {
    SortedSet<Integer> all = cluster.nodeIds();
    for (int id : options.nodes) {
      if (!all.contains(id)) {
        throw new ToolFailure("there is no node " + id + "; the nodes are " + all);
      }
    }
    return options.nodes.isEmpty() ? all : new TreeSet<>(options.nodes);
  }

  private void refuseDowntime(ClusterSnapshot cluster, int id) {
    String downtime = new RestartRules(cluster).downtime(id);
    if (downtime != null && !options.allowDowntime) {
      throw new ToolFailure(
          "stopping node %d interrupts %s; add voters or replicas ('./barnabas cluster replicate'), or accept it with --allow-downtime"
              .formatted(id, downtime));
    }
  }

  private void restartAll(List<Integer> due) {
    SortedSet<Integer> left = new TreeSet<>(due);
    try {
      while (!left.isEmpty()) {
        Next next = hold.until(pauseMs, () -> next(left));
        int id = next.node().id();
        refuseDowntime(next.cluster(), id);
        print("node " + id + " restarts");
        String outcome = restart(next.node());
        left.remove(id);
        print(left.isEmpty() ? outcome : outcome + "; left: " + option(left));
      }
    } catch (ToolFailure e) {
      throw new ToolFailure(e.getMessage() + "; to resume later, give " + option(left));
    }
  }

  /// Both are asked in one wait, so that a slow node delays the restart and does not end it.
  private Next next(SortedSet<Integer> left) {
    ClusterSnapshot cluster = healthyCluster();
    int id = new RestartRules(cluster).order(left).getFirst();
    return new Next(cluster, nodes.facts(cluster, id));
  }

  /// @return a message with the outcome
  private String restart(NodeSnapshot before) {
    long beganNanos = System.nanoTime();
    restarter.restart(before);
    NodeSnapshot after = hold.until(0, () -> successor(before));
    String release = NodeSnapshot.releaseName(after.release());
    if (aim == Goal.UPGRADE && after.release().equals(before.release())) {
      throw new ToolFailure("node " + before.id() + " is back, but still runs " + release);
    }
    return "node %d runs %s and is in sync, after %s"
        .formatted(before.id(), release, Durations.format((System.nanoTime() - beganNanos) / 1e9));
  }

  /// Describes the node's new process, if the cluster is healthy. Health is checked again after the
  /// node answers: before that, the old process may still be listed as in sync.
  private NodeSnapshot successor(NodeSnapshot before) {
    NodeSnapshot now = nodes.facts(healthyCluster(), before.id());
    if (before.supportsDescribeNode() && now.startedMs() == before.startedMs()) {
      throw new ToolFailure("node " + before.id() + " has not stopped");
    }
    healthyCluster();
    return now;
  }

  private void returnLeaders() {
    hold.until(0, this::electPreferred);
    print("done; the preferred replicas lead");
  }

  /// @return the cluster, once nothing is left to elect
  private ClusterSnapshot electPreferred() {
    ClusterSnapshot cluster = cluster();
    List<TopicPartition> needy =
        cluster.partitions(Partition::canPreferredLead).stream().map(Partition::name).toList();
    if (needy.isEmpty()) {
      return cluster;
    }
    admin.<ElectLeadersResponse>ask(
        (one, reply) -> new ClusterAdmin(one).elect(false, needy, reply));
    throw new ToolFailure(
        "all nodes are back, but the preferred replica does not yet lead "
            + Counts.partitions(needy.size()));
  }

  private ClusterSnapshot healthyCluster() {
    ClusterSnapshot cluster = cluster();
    String problem = new RestartRules(cluster).obstacle();
    if (problem != null) {
      throw new ToolFailure(problem);
    }
    return cluster;
  }

  private ClusterSnapshot cluster() {
    return ClusterSnapshot.of(admin, QuorumSnapshot.of(admin));
  }

  private static String option(Collection<Integer> nodeIds) {
    return nodeIds.stream().map(String::valueOf).collect(Collectors.joining(",", "--node ", ""));
  }

  private void print(String line) {
    terminal.println(line);
    terminal.out().flush();
  }
}
