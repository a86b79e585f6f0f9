package barnabas.sim;

import barnabas.metadata.image.Holds;
import barnabas.sim.generator.ScenarioGenerator;
import barnabas.sim.history.LogLines;
import barnabas.sim.mutant.KillTable;
import barnabas.sim.run.Run;
import barnabas.sim.run.RunResult;
import barnabas.sim.run.RunStatistics;
import barnabas.sim.run.Shrinker;
import barnabas.sim.scenario.Build;
import barnabas.sim.scenario.Scenario;
import barnabas.sim.scenario.Seeds;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiFunction;
import java.util.stream.LongStream;

/// The simulator's command line.
public final class Main {
  private static final int LINES_MAX = 150;
  private static final int WORDS_MAX = 400;
  private static final int ALL_LINES = 1_000_000;
  private static final int SHRINK_PLAYS_MAX = 150;

  /// With this many seeds of one kind, every coverage point must be reached.
  private static final int FULL_COVERAGE_SEEDS = 200;

  /// The same for the seeds with mixed features, which must also reach every pair.
  private static final int ALL_PAIRS_SEEDS = 500;

  private static final String USAGE =
      """
      usage: barnabas sim                 run a random seed
             barnabas sim SEED            run a seed; if it fails, print a minimized trace
             barnabas sim SEED COUNT      run COUNT consecutive seeds
             barnabas sim --spread COUNT [SEED]
                                          run COUNT seeds spread over their range, starting
                                          at SEED or at a random one
             barnabas sim --transactions COUNT [SEED]
                                          the same with transactions: seeds from 1000000000
             barnabas sim --clusters COUNT [SEED]
                                          the same with clusters that have a random subset
                                          of all features and faults: from 7000000000
             barnabas sim --holds COUNT [SEED]
                                          the same with those of these seeds that have holds
             barnabas sim --fail-overs COUNT [SEED]
                                          the same with plain clusters: from 2000000000
             barnabas sim --hours COUNT [SEED]
                                          the same with clusters that run for hours, mostly
                                          idle: from 3000000000
             barnabas sim --operations COUNT [SEED]
                                          the same with clusters that grow, move replicas and
                                          are upgraded: from 4000000000
             barnabas sim --security COUNT [SEED]
                                          the same with clusters that have authentication and
                                          ACLs: from 5000000000
             barnabas sim --queues COUNT [SEED]
                                          the same with a queue: from 6000000000
             barnabas sim --controller [PARTITIONS]
                                          measure the controller with 100 brokers and a
                                          million partitions, in the JVM of a broker
             barnabas sim --told SEED     run a seed and print every event and log line
             barnabas sim --mutants [WORDS [STARTS]]
                                          remove each safeguard in turn, or those whose name
                                          contains WORDS, and run seeds until a checker fails;
                                          with STARTS, starting at seeds 0, 1000, 2000 ...
      """;

  private final PrintStream out;

  private Main(PrintStream out) {
    this.out = out;
  }

  public static void main(String[] arguments) {
    System.exit(new Main(System.out).run(List.of(arguments)));
  }

  private int run(List<String> arguments) {
    if (arguments.isEmpty()) {
      return one(seedFromClock());
    }
    List<String> rest = arguments.subList(1, arguments.size());
    try {
      return rest.size() > 2
          ? usage()
          : switch (arguments.getFirst()) {
            case "--told" ->
                rest.size() == 1 ? runVerbosely(Long.parseLong(rest.getFirst())) : usage();
            case "--mutants", "--defences" -> safeguards(rest);
            case "--controller" -> controller(rest);
            case "--spread" -> spread(rest, Seeds::alone);
            case "--transactions" -> spread(rest, Seeds.TRANSACTIONS::spread);
            case "--clusters" -> spread(rest, Seeds.MIXED::spread);
            case "--holds" -> spread(rest, Main::withHolds, false);
            case "--fail-overs" -> spread(rest, Seeds.CLUSTERS::spread);
            case "--hours" -> spread(rest, Seeds.HOURS::spread);
            case "--operations" -> spread(rest, Seeds.OPERATIONS::spread);
            case "--security" -> spread(rest, Seeds.SECURITY::spread);
            case "--queues" -> spread(rest, Seeds.QUEUES::spread);
            default -> from(Long.parseLong(arguments.getFirst()), rest);
          };
    } catch (NumberFormatException notANumber) {
      return usage();
    }
  }

  private int usage() {
    out.print(USAGE);
    return 2;
  }

  private int from(long first, List<String> count) {
    if (count.size() != 1) {
      return count.isEmpty() ? one(first) : usage();
    }
    long end = first + Integer.parseInt(count.getFirst());
    out.printf("seeds %d to %d%n", first, end - 1);
    return many(LongStream.range(first, end), true);
  }

  private int controller(List<String> partitions) {
    new ControllerBench(out)
        .run(partitions.isEmpty() ? 1_000_000 : Integer.parseInt(partitions.getFirst()));
    return 0;
  }

  private int safeguards(List<String> arguments) {
    String message = arguments.isEmpty() ? "" : arguments.getFirst();
    KillTable table =
        arguments.size() < 2
            ? KillTable.of(message)
            : KillTable.of(message, Integer.parseInt(arguments.getLast()));
    return table.print(out) ? 0 : 1;
  }

  private int one(long seed) {
    out.println("seed " + seed);
    RunStatistics tally = new RunStatistics();
    long beganNanos = System.nanoTime();
    RunResult verdict = Run.play(ScenarioGenerator.generate(seed), Build.SOUND, 0);
    tally.add(verdict);
    tally.summary((System.nanoTime() - beganNanos) / 1e9).forEach(out::println);
    out.printf("trace %016x%n", verdict.hash());
    if (!verdict.passed()) {
      explain(verdict);
      return 1;
    }
    out.println("all checks passed");
    return 0;
  }

  /// Prints the shortest version of a scenario that still fails.
  private void explain(RunResult failed) {
    out.println("FAILED: " + failed.message());
    Scenario shortest = Shrinker.of(failed, Build.SOUND, SHRINK_PLAYS_MAX);
    RunResult reported = Run.play(shortest, Build.SOUND, LINES_MAX);
    out.printf(
        "%nIt still fails with %d of its %d events:%n",
        shortest.events().size(), failed.scenario().events().size());
    shortest.describe().forEach(out::println);
    out.println("\nIts last events:");
    reported.lines().forEach(out::println);
    out.println("FAILED: " + reported.message());
  }

  private int runVerbosely(long seed) {
    out.println("seed " + seed);
    PrintStream errors = System.err;
    LogLines logs = LogLines.capture();
    RunResult verdict;
    try {
      verdict = Run.play(ScenarioGenerator.generate(seed), ALL_LINES, logs);
    } finally {
      System.setErr(errors);
    }
    verdict.scenario().describe().forEach(out::println);
    verdict.lines().forEach(out::println);
    out.printf("trace %016x%n", verdict.hash());
    out.println(verdict.passed() ? "all checks passed" : "FAILED: " + verdict.message());
    return verdict.passed() ? 0 : 1;
  }

  private static long seedFromClock() {
    return Math.floorMod(System.nanoTime(), 2 * Seeds.RANGE);
  }

  private static LongStream withHolds(long from, int count) {
    return LongStream.of(
        Seeds.MIXED
            .spread(from, Integer.MAX_VALUE)
            .filter(
                seed ->
                    ScenarioGenerator.generate(seed).topics().stream()
                        .anyMatch(topic -> topic.configs().containsKey(Holds.GROUPS)))
            .limit(count)
            .toArray());
  }

  private int spread(List<String> arguments, BiFunction<Long, Integer, LongStream> seeds) {
    return spread(arguments, seeds, true);
  }

  /// @param wholeRange whether the seeds stand for their range, and so must reach all its coverage
  private int spread(
      List<String> arguments, BiFunction<Long, Integer, LongStream> seeds, boolean wholeRange) {
    if (arguments.isEmpty()) {
      return usage();
    }
    int count = Integer.parseInt(arguments.getFirst());
    long from = arguments.size() == 1 ? seedFromClock() : Long.parseLong(arguments.getLast());
    out.printf("%d seeds spread over their range, derived from %d%n", count, from);
    return many(seeds.apply(from, count), wholeRange);
  }

  private int many(LongStream seeds, boolean wholeRange) {
    RunStatistics tally = new RunStatistics();
    Set<Long> broken = new ConcurrentSkipListSet<>();
    long beganNanos = System.nanoTime();
    seeds
        .parallel()
        .mapToObj(seed -> playOrReport(seed, broken))
        .flatMap(Optional::stream)
        .peek(this::reportFailure)
        .forEachOrdered(tally::add);
    tally.summary((System.nanoTime() - beganNanos) / 1e9).forEach(out::println);
    boolean metAll = true;
    for (Seeds range : Seeds.values()) {
      long scenarios = tally.scenarios(range);
      List<String> unmet = scenarios == 0 ? List.of() : tally.unmet(range);
      // workshop/releases/check reads these lines.
      unmet.forEach(each -> out.println("not covered: " + each));
      metAll &=
          unmet.isEmpty()
              || scenarios < (range == Seeds.MIXED ? ALL_PAIRS_SEEDS : FULL_COVERAGE_SEEDS);
    }
    if (!tally.failed().isEmpty()) {
      out.println("run one of these seeds alone to get a minimized trace: " + tally.failed());
      return 1;
    }
    if (!broken.isEmpty()) {
      out.println("the simulator itself has failed with these seeds: " + broken);
      return 1;
    }
    return metAll || !wholeRange ? 0 : 1;
  }

  /// A bug of the simulator fails its seed, and the other seeds still run.
  private Optional<RunResult> playOrReport(long seed, Set<Long> broken) {
    try {
      return Optional.of(Run.play(ScenarioGenerator.generate(seed), Build.SOUND, 0));
    } catch (RuntimeException bug) {
      broken.add(seed);
      out.println("seed " + seed + " FAILED in the simulator:");
      bug.printStackTrace(out);
      return Optional.empty();
    }
  }

  private void reportFailure(RunResult verdict) {
    if (!verdict.passed()) {
      String message = verdict.message();
      String reported =
          message.length() > WORDS_MAX ? message.substring(0, WORDS_MAX) + " …" : message;
      out.println("seed " + verdict.scenario().seed() + " FAILED: " + reported);
    }
  }
}
