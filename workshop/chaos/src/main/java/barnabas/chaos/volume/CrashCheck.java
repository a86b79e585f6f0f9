package barnabas.chaos.volume;

import barnabas.chaos.process.Pause;
import barnabas.chaos.process.Plan;
import barnabas.chaos.process.Statistics;
import barnabas.harness.CloudVolume;
import barnabas.sim.check.Violation;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.KafkaException;

/// Kills a node on an emulated volume and cuts its power, under each mix of loads. The node is
/// alone, so no replica hides a loss. Each round has a new random volume, and ends with a read of
/// all records.
public final class CrashCheck {
  private static final String BACKLOG = " with a backlog of unsorted records";
  private static final String OVERLAPPED = " while journal writes overlapped";

  private static final String KILLS = "kills";
  private static final String CUTS = "power cuts";
  private static final String LOSSY_CUTS = CUTS + " that dropped an unsynced file";

  /// Journal writes overlap only on a volume with a long latency, and a short run has few rounds.
  /// So volumes with less than this are skipped until that write path has had its power cut.
  private static final int OVERLAP_LATENCY_MICROS = 700;

  private static final List<List<Load>> MIXES =
      List.of(
          List.of(Load.BULK),
          List.of(Load.LIGHT),
          List.of(Load.BULK, Load.WIDE, Load.LIGHT),
          List.of(Load.WIDE));

  private final Statistics figures = new Statistics();
  private final SplittableRandom random;
  private final long endNanos;

  private CrashCheck(Plan plan) {
    random = new SplittableRandom(plan.seed());
    endNanos = System.nanoTime() + plan.seconds() * 1_000_000_000;
  }

  public static void run(Plan plan) throws Exception {
    var check = new CrashCheck(plan);
    for (long round = plan.seed(); check.hasTime(); round++) {
      var type = CloudVolume.Type.random(round);
      if (type.latencyMicros() < OVERLAP_LATENCY_MICROS
          && check.figures.counted(CUTS + OVERLAPPED) == 0) {
        continue;
      }
      System.out.println("a new volume: " + type);
      try (var cluster = new VolumeCluster(plan.folder(), 1)) {
        cluster.form(plan.launcher(), type, Load.BULK, Load.WIDE, Load.LIGHT);
        check.playRound(cluster);
      }
    }
    check.figures.lines().forEach(System.out::println);
    for (String required : List.of(LOSSY_CUTS, CUTS + BACKLOG, CUTS + OVERLAPPED)) {
      if (check.figures.counted(required) == 0) {
        throw new Violation("the run covers each write path", "there were no " + required);
      }
    }
  }

  private boolean hasTime() {
    return System.nanoTime() < endNanos;
  }

  /// Each mix gets a power cut, and then random faults.
  private void playRound(VolumeCluster cluster) throws Exception {
    try {
      for (int step = 0; step < 3 * MIXES.size() && hasTime(); step++) {
        crash(cluster, MIXES.get(step % MIXES.size()), step < MIXES.size() || random.nextBoolean());
      }
      cluster.verify();
    } catch (AssertionError | KafkaException failure) {
      System.out.println("FAILED: " + failure + "; copying the data");
      cluster.keep();
      throw failure;
    }
  }

  /// Whether a write path is in use that has not had a power cut yet.
  private boolean lacksCut(JournalUse use) {
    return (use.hasBacklog() && figures.counted(CUTS + BACKLOG) == 0)
        || (use.overlaps() && figures.counted(CUTS + OVERLAPPED) == 0);
  }

  private void crash(VolumeCluster cluster, List<Load> mix, boolean plansCut) throws Exception {
    VolumeNode node = cluster.nodes().getFirst();
    cluster.write(mix);
    Pause.ms(random.nextInt(4_000));
    JournalUse use = JournalUse.measure(node);
    node.requireNoErrors();
    boolean cutsPower = plansCut || lacksCut(use);
    if (cutsPower) {
      figures.count(LOSSY_CUTS, node.cutPower() ? 1 : 0);
    } else {
      node.process().kill();
    }
    String fault = cutsPower ? CUTS : KILLS;
    figures.count(fault);
    figures.count(fault + BACKLOG, use.hasBacklog() ? 1 : 0);
    figures.count(fault + OVERLAPPED, use.overlaps() ? 1 : 0);

    System.out.printf("%s under %s; %s%n", cutsPower ? "power cut" : "SIGKILL", mix, use);
    node.process().useLoops(random.nextInt(1, 4));
    cluster.start();
    // After a kill, the recovery must sync what it has found only in the page cache.
    if (random.nextInt(cutsPower ? 5 : 2) == 0) {
      Duration limit = Duration.ofMillis(random.nextInt(8_000));
      node.process().becomesReady(limit, () -> node.process().output().contains("is up after"));
      node.requireNoErrors();
      node.cutPower();
      figures.count("further power cuts during or just after a recovery");
      cluster.start();
    }
    cluster.settle();
  }
}
