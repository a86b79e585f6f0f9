package barnabas.chaos.volume;

import barnabas.chaos.process.Pause;
import barnabas.chaos.process.Plan;
import barnabas.harness.Distribution;
import barnabas.harness.Node;
import barnabas.sim.check.Violation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Upgrades two of three nodes, and crashes both with records that are not sorted. After a start
/// and a clean stop of the new release, the earlier one must serve all acknowledged records.
public final class RollbackCheck {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private RollbackCheck() {}

  public static void run(Plan plan) throws Exception {
    if (plan.earlier().isEmpty()) {
      throw new IllegalArgumentException("a rollback needs -Dchaos.earlier=LAUNCHER");
    }
    try (var cluster = new VolumeCluster(plan.folder(), 3)) {
      cluster.form(plan.earlier(), VolumeCluster.SMALL_VOLUME, Load.values());
      List<VolumeNode> upgraded = cluster.nodes().subList(0, 2);
      cluster.write(List.of(Load.values()));
      Pause.ms(1_000);
      upgraded.forEach(node -> node.process().kill());
      start(cluster, upgraded, plan.launcher());

      cluster.write(List.of(Load.values()));
      awaitUnsorted(cluster, upgraded.getFirst());
      upgraded.getFirst().process().kill();
      awaitUnsorted(cluster, upgraded.getLast());
      upgraded.getLast().cutPower();
      start(cluster, upgraded, plan.launcher());

      cluster.write(List.of(Load.values()));
      for (VolumeNode node : upgraded) {
        awaitUnsorted(cluster, node);
        if (node.process().stop(TIMEOUT) == Node.RUNNING) {
          throw new Violation("a stop under load ends", "not within a minute");
        }
      }
      start(cluster, upgraded, plan.earlier());
      cluster.verify();
    }
  }

  private static void start(VolumeCluster cluster, List<VolumeNode> nodes, String launcher)
      throws Exception {
    nodes.forEach(node -> node.process().install(Distribution.withFile(Path.of(launcher))));
    cluster.start();
    cluster.settle();
    System.out.println("two nodes have recovered with " + launcher);
  }

  private static void awaitUnsorted(VolumeCluster cluster, VolumeNode node) throws Exception {
    cluster.await(
        "records are not sorted",
        () -> {
          JournalUse use = JournalUse.measure(node);
          System.out.println("node " + node.id() + ": " + use);
          return use.unsortedBytes() > 0;
        });
  }
}
