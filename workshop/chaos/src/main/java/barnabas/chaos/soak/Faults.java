package barnabas.chaos.soak;

import barnabas.chaos.process.Pause;
import barnabas.harness.Node;
import barnabas.harness.Wait;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;

/// Kills, stops and pauses nodes 1 and 2, pauses the store, and silences the standby's link. A
/// fault waits until the cluster and the workloads have recovered, so a busy machine gets fewer.
/// Owned by its thread.
final class Faults {
  private static final long OVERDUE_MS_MAX = 40_000;

  private final List<Fault> remaining = new ArrayList<>();
  private final SoakCluster cluster;
  private final SlowLink link;
  private final Rounds rounds;
  private final Report report;
  private final Turnovers turnovers;
  private final Random random;
  private long nextMs = Rounds.nowMs() + 60_000;

  private enum Fault {
    KILL,
    STOP,
    PAUSE,
    KILL_AND_PAUSE_OTHER,
    PAUSE_BOTH,
    PAUSE_STORE,
    SILENCE_LINK
  }

  Faults(
      SoakCluster cluster,
      SlowLink link,
      Rounds rounds,
      Report report,
      Turnovers turnovers,
      Random random) {
    this.cluster = cluster;
    this.link = link;
    this.rounds = rounds;
    this.report = report;
    this.turnovers = turnovers;
    this.random = random;
  }

  void inject(long endMs) throws Exception {
    for (int id = 1; id <= 3; id++) {
      if (cluster.node(id).hasExitedByItself()) {
        throw new Violation("no node exits by itself", "see " + cluster.node(id).log());
      }
    }
    if (!isInSync()) {
      throw new IOException("a replica is not in sync");
    }
    if (Rounds.nowMs() < nextMs
        || Rounds.nowMs() > endMs - 30_000
        || rounds.overdueMs() > OVERDUE_MS_MAX) {
      return;
    }
    if (remaining.isEmpty()) {
      remaining.addAll(List.of(Fault.values()));
      Collections.shuffle(remaining, random);
    }
    apply(remaining.removeLast(), random.nextInt(1, 3), random.nextInt(2_000, 12_000));
    turnovers.add(Turnovers.Kind.FAULTS);
    nextMs = Rounds.nowMs() + random.nextInt(50_000, 100_000);
  }

  private void apply(Fault fault, int id, int durationMs) throws Exception {
    report.log("%s, node %d, %d ms".formatted(fault, id, durationMs));
    Node node = cluster.node(id);
    Node other = cluster.node(3 - id);
    List<ProcessHandle> children =
        ProcessHandle.of(node.pid()).orElseThrow().descendants().toList();
    if (fault == Fault.KILL || fault == Fault.KILL_AND_PAUSE_OTHER) {
      node.kill();
    } else if (fault == Fault.STOP && node.stop(Duration.ofMinutes(3)) == Node.RUNNING) {
      report.fail("node " + id + " did not stop");
    } else if (fault == Fault.SILENCE_LINK) {
      // Sometimes longer than a request's timeout.
      link.silence(4L * durationMs);
    }
    List<Node> paused =
        switch (fault) {
          case KILL, STOP, SILENCE_LINK -> List.of();
          case PAUSE -> List.of(node);
          case KILL_AND_PAUSE_OTHER -> List.of(other);
          case PAUSE_BOTH -> List.of(node, other);
          case PAUSE_STORE -> List.of(cluster.store().process());
        };
    paused.forEach(Node::pause);
    Pause.ms(durationMs);
    paused.forEach(Node::resume);
    if (!node.isAlive()) {
      node.start();
      // A zombie has no command.
      if (!Wait.poll(
          Duration.ofMinutes(2),
          Duration.ofSeconds(1),
          () -> children.stream().allMatch(child -> child.info().command().isEmpty()))) {
        report.fail("a child process has outlived node " + id);
        children.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  private boolean isInSync() throws Exception {
    Admin admin = cluster.admin();
    return admin
        .describeTopics(admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get())
        .allTopicNames()
        .get()
        .values()
        .stream()
        .flatMap(topic -> topic.partitions().stream())
        .allMatch(each -> each.isr().size() == each.replicas().size());
  }
}
