package barnabas.tools.cluster;

import barnabas.client.ClusterAdmin;
import barnabas.client.TopicPartition;
import barnabas.tools.connection.Administering;
import barnabas.tools.facts.ClusterFacts;
import barnabas.tools.facts.ClusterFacts.Partition;
import barnabas.tools.facts.ClusterFacts.State;
import barnabas.tools.facts.HiddenTopics;
import barnabas.tools.facts.NodeFacts;
import barnabas.tools.facts.QuorumFacts;
import barnabas.tools.output.Counts;
import barnabas.tools.output.Durations;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.tools.output.ToolFailure;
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
  private final Administering admin;
  private final Terminal terminal;
  private final RestartOptions options;
  private final Aim aim;
  private final Restarter restarter;
  private final Hold hold;
  private final long pauseMs;

  /// The goal of the restart.
  enum Aim {
    /// A new process.
    RESTART,
    /// A new release. Nodes that already run it are skipped.
    UPGRADE
  }

  RollingRestart(NodeAccess nodes, Terminal terminal, RestartOptions options, Aim aim) {
    this.nodes = nodes;
    this.admin = nodes.admin();
    this.terminal = terminal;
    this.options = options;
    this.aim = aim;
    this.restarter =
        options.command == null
            ? new Restarter.Itself()
            : new Restarter.ByCommand(options.command, options.holdMs());
    this.hold = new Hold(admin, terminal, options.holdMs());
    this.pauseMs = options.pauseMs();
  }

  void run() {
    ClusterFacts cluster = options.execute ? hold.until(0, this::wellCluster) : cluster();
    HiddenTopics.requireNone(admin);
    List<Integer> due = plan(cluster);
    due.forEach(id -> refuseDowntime(cluster, id));
    if (due.isEmpty()) {
      say(
          "no node needs a restart: each runs "
              + (options.command == null
                  ? "the release that is installed on its host"
                  : "the release of this command"));
    } else if (options.execute) {
      restartAll(due);
      returnLeaders();
    } else {
      String trouble = new RestartRules(cluster).trouble();
      if (trouble != null) {
        say("the restart would wait: " + trouble);
      }
      say("nothing was changed; add --execute to do it");
    }
  }

  /// Checks all chosen nodes before any is stopped, and shows them.
  ///
  /// @return the nodes to restart
  private List<Integer> plan(ClusterFacts cluster) {
    var rules = new RestartRules(cluster);
    var table = new Table("NODE", "RUNS", "WILL RUN", "STEP", "INTERRUPTS");
    List<Integer> due = new ArrayList<>();
    for (int id : rules.order(chosen(cluster))) {
      if (cluster.state(id) != State.UP) {
        due.add(id);
        table.add(id, null, null, due.size(), rules.downtime(id));
        continue;
      }
      NodeFacts node = nodes.facts(cluster, id);
      String runs = NodeFacts.words(node.release());
      String target = NodeFacts.words(restarter.target(node));
      if (aim == Aim.UPGRADE && runs.equals(target)) {
        table.add(id, runs, target, "done", null);
      } else {
        due.add(id);
        boolean known = aim == Aim.UPGRADE || options.command == null;
        table.add(id, runs, known ? target : null, due.size(), rules.downtime(id));
      }
    }
    table.print(terminal.out());
    say("");
    return due;
  }

  private SortedSet<Integer> chosen(ClusterFacts cluster) {
    SortedSet<Integer> all = cluster.nodeIds();
    for (int id : options.nodes) {
      if (!all.contains(id)) {
        throw new ToolFailure("there is no node " + id + "; the nodes are " + all);
      }
    }
    return options.nodes.isEmpty() ? all : new TreeSet<>(options.nodes);
  }

  private void refuseDowntime(ClusterFacts cluster, int id) {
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
        ClusterFacts cluster = hold.until(pauseMs, this::wellCluster);
        int id = new RestartRules(cluster).order(left).getFirst();
        refuseDowntime(cluster, id);
        say("node " + id + " restarts");
        String outcome = restart(nodes.facts(cluster, id));
        left.remove(id);
        say(left.isEmpty() ? outcome : outcome + "; left: " + option(left));
      }
    } catch (ToolFailure e) {
      throw new ToolFailure(e.getMessage() + "; to resume later, give " + option(left));
    }
  }

  /// @return a message with the outcome
  private String restart(NodeFacts before) {
    long beganNanos = System.nanoTime();
    restarter.restart(before);
    NodeFacts after = hold.until(0, () -> successor(before));
    String release = NodeFacts.words(after.release());
    if (aim == Aim.UPGRADE && after.release().equals(before.release())) {
      throw new ToolFailure("node " + before.id() + " is back, but still runs " + release);
    }
    return "node %d runs %s and is in sync, after %s"
        .formatted(before.id(), release, Durations.words((System.nanoTime() - beganNanos) / 1e9));
  }

  /// Describes the node's new process, if the cluster is healthy. Health is checked again after the
  /// node answers: before that, the old process may still be listed as in sync.
  private NodeFacts successor(NodeFacts before) {
    NodeFacts now = nodes.facts(wellCluster(), before.id());
    if (before.tellsOfItself() && now.startedMs() == before.startedMs()) {
      throw new ToolFailure("node " + before.id() + " has not stopped");
    }
    wellCluster();
    return now;
  }

  private void returnLeaders() {
    hold.until(0, this::electPreferred);
    say("done; the preferred replicas lead");
  }

  /// @return the cluster, once nothing is left to elect
  private ClusterFacts electPreferred() {
    ClusterFacts cluster = cluster();
    List<TopicPartition> needy =
        cluster.partitions(Partition::canPreferredLead).stream().map(Partition::name).toList();
    if (needy.isEmpty()) {
      return cluster;
    }
    admin.<ElectLeadersResponse>ask(
        (one, reply) -> new ClusterAdmin(one).elect(false, needy, reply));
    throw new ToolFailure(
        "all nodes are back, but not the leaders of " + Counts.partitions(needy.size()));
  }

  private ClusterFacts wellCluster() {
    ClusterFacts cluster = cluster();
    String trouble = new RestartRules(cluster).trouble();
    if (trouble != null) {
      throw new ToolFailure(trouble);
    }
    return cluster;
  }

  private ClusterFacts cluster() {
    return ClusterFacts.of(admin, QuorumFacts.of(admin));
  }

  private static String option(Collection<Integer> nodeIds) {
    return nodeIds.stream().map(String::valueOf).collect(Collectors.joining(",", "--node ", ""));
  }

  private void say(String line) {
    terminal.out().println(line);
    terminal.out().flush();
  }
}
