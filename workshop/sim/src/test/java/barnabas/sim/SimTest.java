package barnabas.sim;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.generator.ScenarioGenerator;
import barnabas.sim.run.Run;
import barnabas.sim.run.RunResult;
import barnabas.sim.run.RunStatistics;
import barnabas.sim.scenario.Build;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Feature;
import barnabas.sim.scenario.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests over many seeds that the product's guarantees hold through crashes, power cuts, broken,
/// full and slow disks and network faults, and that a run depends only on its seed.
@Tag("simulator")
final class SimTest {
  private static final int SEEDS = Integer.getInteger("barnabas.seeds", 200);

  /// The same in each run; those of a longer one come from all over their range.
  private static final int FIRST_SEEDS = 200;

  private static final int FEW_SINGLE_NODES = 12;
  private static final int FEW_CLUSTERS = 3;
  private static final int FEW_MIXED = 3;
  private static final int EMPTY_DISKS = 10;
  private static final int CLUSTERS = 40;
  private static final int SECURED = 3;
  private static final int OPERATIONS = 8;
  private static final int QUEUES = 5;
  private static final int MIXED = 12;
  private static final int TIERED = 3;

  /// Runs only a few seeds. The tests with the tag `long` run enough seeds for every kind of fault
  /// to occur.
  @Test
  @Tag("slow")
  void singleNodesAndClustersKeepEveryGuaranteeWithTheFirstFewSeeds() {
    LongStream seeds =
        Stream.of(
                LongStream.range(0, FEW_SINGLE_NODES).map(SimTest::seed),
                LongStream.range(0, FEW_CLUSTERS).map(index -> Seeds.CLUSTERS.first() + index),
                LongStream.range(0, FEW_MIXED).map(index -> Seeds.MIXED.first() + index))
            .flatMapToLong(each -> each);

    RunStatistics tally = play(LongStream.of(seeds.toArray()));

    assertThat(tally.counts()).isNotEmpty();
  }

  @Test
  @Tag("long")
  void everyGuaranteeHoldsAndEveryKindOfFaultOccurs() {
    LongStream first =
        LongStream.concat(
            LongStream.range(0, Math.min(SEEDS, FIRST_SEEDS)).map(SimTest::seed), withEmptyDisks());
    LongStream others = Seeds.alone(System.nanoTime(), Math.max(0, SEEDS - FIRST_SEEDS));
    // A concatenation is split at its seam, which can leave this thread without work.
    RunStatistics tally = play(LongStream.of(LongStream.concat(first, others).toArray()));
    assertThat(tally.unmet(Seeds.PLAIN)).isEmpty();
    assertThat(tally.unmet(Seeds.TRANSACTIONS)).isEmpty();
  }

  @Test
  @Tag("long")
  void clustersKeepEveryPromiseThroughElectionsAndTruncations() {
    RunStatistics tally =
        play(LongStream.range(0, CLUSTERS).map(index -> Seeds.CLUSTERS.first() + index));

    assertThat(tally.counts())
        .containsKeys(
            CoveragePoint.ELIGIBLE_ELECTED.description(),
            CoveragePoint.TRUNCATED.description(),
            CoveragePoint.DISK_DESTROYED.description(),
            CoveragePoint.OUTAGE_BORNE.description());
  }

  @Test
  @Tag("long")
  void clustersKeepEveryPromiseWhileTheyGrowMoveAndAreUpgraded() {
    RunStatistics tally =
        play(LongStream.range(0, OPERATIONS).map(index -> Seeds.OPERATIONS.first() + index));

    assertThat(tally.counts())
        .containsKeys(
            CoveragePoint.MOVE_CANCELLED.description(),
            CoveragePoint.DIRECTORY_CHANGED.description(),
            CoveragePoint.READ_NEARBY.description(),
            CoveragePoint.LEVEL_RAISED.description(),
            CoveragePoint.ALONE_AGAIN.description());
  }

  @Test
  @Tag("slow")
  void securedClustersKeepEveryPromiseAndLetNoStrangerIn() {
    RunStatistics tally =
        play(LongStream.range(0, SECURED).map(index -> Seeds.SECURITY.first() + index));

    assertThat(tally.unmet(Seeds.SECURITY)).isEmpty();
  }

  @Test
  @Tag("slow")
  void queuesKeepEveryPromiseOnSingleNodesAndInClusters() {
    RunStatistics tally =
        play(LongStream.range(0, QUEUES).map(index -> Seeds.QUEUES.first() + index));

    assertThat(tally.unmet(Seeds.QUEUES)).isEmpty();
  }

  @Test
  @Tag("long")
  void clustersWithMixedFeaturesKeepEveryPromise() {
    RunStatistics tally =
        play(LongStream.range(0, MIXED).map(index -> Seeds.MIXED.first() + index));

    assertThat(tally.counts())
        .containsKeys(
            CoveragePoint.QUORUM_RECOVERED.description(),
            CoveragePoint.RECORDS_LOST.description(),
            CoveragePoint.JOURNAL_DAMAGED.description(),
            CoveragePoint.EXTENTS_STORED.description(),
            CoveragePoint.JOURNAL_READ.description(),
            CoveragePoint.EXTENTS_SORTED.description(),
            CoveragePoint.START_WITH_BACKLOG.description(),
            CoveragePoint.JOURNAL_OVERLAPPED.description(),
            CoveragePoint.ANY_REPLICA_DAMAGED.description(),
            CoveragePoint.QUEUE_DELIVERED.description());
  }

  @Test
  @Tag("slow")
  void tieredTopicsKeepEveryPromise() {
    RunStatistics tally =
        play(LongStream.range(0, TIERED).map(index -> Seeds.FIRST_TIERED + index));

    assertThat(tally.counts())
        .containsKeys(
            CoveragePoint.REMOTE_READ.description(),
            CoveragePoint.REMOTE_LOOKUP.description(),
            CoveragePoint.REMOTE_ABORTED.description());
  }

  @Test
  void aPairOfFeaturesCountsOnlyIfBothOccurInOneRun() {
    String queues = CoveragePoint.QUEUE_DELIVERED.description();
    String moves = CoveragePoint.MOVE_ACCEPTED.description();
    String groups = CoveragePoint.REBALANCE.description();

    assertThat(Feature.pairs(List.of(Map.of(queues, 3L, moves, 2L), Map.of(groups, 1L))))
        .containsEntry("QUEUES with MOVES", 1L)
        .containsEntry("QUEUES with GROUPS", 0L);
  }

  @Test
  void aCoordinatorDoesNotSpinWhenATransactionTimesOutOnAFullDisk() {
    assertThat(Run.play(ScenarioGenerator.generate(2888724725L), Build.SOUND, 0).passed()).isTrue();
  }

  @Test
  void aResponseToAClosingConnectionIsReleasedOnce() {
    assertThat(Run.play(ScenarioGenerator.generate(1095704264L), Build.SOUND, 0).passed()).isTrue();
  }

  @Test
  @Tag("slow")
  void theSameSeedGivesTheSameTrace() {
    for (long seed : oneOfEachKind(100)) {
      RunResult first = Run.play(ScenarioGenerator.generate(seed), Build.SOUND, 0);
      RunResult second = Run.play(ScenarioGenerator.generate(seed), Build.SOUND, 0);
      assertThat(second.hash()).isEqualTo(first.hash());
    }
  }

  @Test
  @Tag("long")
  void theSameSeedGivesTheSameTraceInAnotherProcess() throws IOException {
    for (long seed : oneOfEachKind(105)) {
      RunResult here = Run.play(ScenarioGenerator.generate(seed), Build.SOUND, 0);
      assertThat(elsewhere(seed)).contains("trace %016x".formatted(here.hash()));
    }
  }

  private static RunStatistics play(LongStream seeds) {
    RunStatistics tally = new RunStatistics();
    long beganNanos = System.nanoTime();
    for (RunResult verdict :
        seeds
            .parallel()
            .mapToObj(seed -> Run.play(ScenarioGenerator.generate(seed), Build.SOUND, 0))
            .toList()) {
      assertThat(verdict.message()).as("seed %d", verdict.scenario().seed()).isEmpty();
      tally.add(verdict);
    }
    tally.summary((System.nanoTime() - beganNanos) / 1e9).forEach(System.out::println);
    return tally;
  }

  private static List<Long> oneOfEachKind(long index) {
    return Stream.of(Seeds.PLAIN, Seeds.TRANSACTIONS, Seeds.OPERATIONS)
        .map(range -> range.first() + index)
        .toList();
  }

  /// Few stories draw this fault, and it strikes only a broker that is well just then.
  private static LongStream withEmptyDisks() {
    return LongStream.iterate(FIRST_SEEDS, seed -> seed + 1)
        .filter(
            seed ->
                ScenarioGenerator.generate(seed).events().stream()
                    .anyMatch(each -> each.act() instanceof Event.SwapDisk swap && !swap.older()))
        .limit(EMPTY_DISKS);
  }

  /// Every second one has transactions.
  private static long seed(long index) {
    return index / 2 + index % 2 * Seeds.TRANSACTIONS.first();
  }

  /// What a process of its own says of a seed.
  private static String elsewhere(long seed) throws IOException {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    Process process =
        new ProcessBuilder(
                java.toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
                "-cp",
                System.getProperty("java.class.path"),
                "barnabas.sim.Main",
                Long.toString(seed))
            .redirectErrorStream(true)
            .start();
    try (var out = process.inputReader(StandardCharsets.UTF_8)) {
      return out.readAllAsString();
    }
  }
}
