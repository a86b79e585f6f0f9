package barnabas.sim;

import barnabas.sim.generator.ScenarioGenerator;
import barnabas.sim.history.LogLines;
import barnabas.sim.mutant.KillTable;
import barnabas.sim.run.Run;
import barnabas.sim.run.Shrink;
import barnabas.sim.run.Tally;
import barnabas.sim.run.Verdict;
import barnabas.sim.scenario.Build;
import barnabas.sim.scenario.Scenario;
import barnabas.sim.scenario.Seeds;
import java.io.PrintStream;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.LongStream;

/// The simulator's command line.
public final class Main {
  private static final int LINES_MAX = 150;
  private static final int WORDS_MAX = 400;
  private static final int ALL_LINES = 1_000_000;
  private static final int SHRINK_PLAYS_MAX = 150;

  /// So many seeds of a kind have to meet everything that has to happen now and then.
  private static final int SEEDS_THAT_MEET_ALL = 200;

  private static final String USAGE =
      """
      usage: barnabas sim                 play a seed drawn from the clock
             barnabas sim SEED            play a seed; a failing one is shrunk and told
             barnabas sim SEED COUNT      play so many seeds from this one on
             barnabas sim --spread COUNT [SEED]
                                          play so many seeds from all over their range, the first
                                          one drawn from the clock or given
             barnabas sim --transactions COUNT [SEED]
                                          the same with seeds that have transactions:
                                          those from 1000000000 on
             barnabas sim --clusters COUNT [SEED]
                                          the same with clusters: from 2000000000 on
             barnabas sim --hours COUNT [SEED]
                                          the same with clusters that run for hours, mostly
                                          idle: from 3000000000 on
             barnabas sim --operations COUNT [SEED]
                                          the same with clusters that grow, move replicas and
                                          are upgraded: from 4000000000 on
             barnabas sim --security COUNT [SEED]
                                          the same with clusters that have logins and ACLs:
                                          from 5000000000 on
             barnabas sim --told SEED     play a seed and tell all that happens and is logged
             barnabas sim --mutants [WORDS [STARTS]]
                                          take away one defence of the product after the other,
                                          or those with these words, until a checker notices;
                                          with STARTS, from seeds 0, 1000, 2000 ... on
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
      return one(drawn());
    }
    List<String> rest = arguments.subList(1, arguments.size());
    try {
      return rest.size() > 2
          ? usage()
          : switch (arguments.getFirst()) {
            case "--told" -> rest.size() == 1 ? told(Long.parseLong(rest.getFirst())) : usage();
            case "--mutants", "--defences" -> defences(rest);
            case "--spread" -> spread(rest, Seeds::alone);
            case "--transactions" -> spread(rest, Seeds.TRANSACTIONS::spread);
            case "--clusters" -> spread(rest, Seeds.CLUSTERS::spread);
            case "--hours" -> spread(rest, Seeds.HOURS::spread);
            case "--operations" -> spread(rest, Seeds.OPERATIONS::spread);
            case "--security" -> spread(rest, Seeds.SECURITY::spread);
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
    return many(LongStream.range(first, end));
  }

  private int defences(List<String> arguments) {
    String words = arguments.isEmpty() ? "" : arguments.getFirst();
    KillTable table =
        arguments.size() < 2
            ? KillTable.of(words)
            : KillTable.of(words, Integer.parseInt(arguments.getLast()));
    return table.print(out) ? 0 : 1;
  }

  private int one(long seed) {
    out.println("seed " + seed);
    Tally tally = new Tally();
    long beganNanos = System.nanoTime();
    Verdict verdict = Run.play(ScenarioGenerator.draw(seed), Build.SOUND, 0);
    tally.add(verdict);
    tally.words((System.nanoTime() - beganNanos) / 1e9).forEach(out::println);
    out.printf("trace %016x%n", verdict.hash());
    if (!verdict.held()) {
      explain(verdict);
      return 1;
    }
    out.println("every promise held");
    return 0;
  }

  /// Tells a failing story in the shortest form that still fails.
  private void explain(Verdict failed) {
    out.println("FAILED: " + failed.words());
    Scenario shortest = Shrink.of(failed, Build.SOUND, SHRINK_PLAYS_MAX);
    Verdict told = Run.play(shortest, Build.SOUND, LINES_MAX);
    out.printf(
        "%nIt fails with %d of its %d acts too:%n",
        shortest.acts().size(), failed.story().acts().size());
    shortest.words().forEach(out::println);
    out.println("\nIts last events:");
    told.lines().forEach(out::println);
    out.println("FAILED: " + told.words());
  }

  private int told(long seed) {
    out.println("seed " + seed);
    PrintStream errors = System.err;
    LogLines logs = LogLines.capture();
    Verdict verdict;
    try {
      verdict = Run.play(ScenarioGenerator.draw(seed), ALL_LINES, logs);
    } finally {
      System.setErr(errors);
    }
    verdict.story().words().forEach(out::println);
    verdict.lines().forEach(out::println);
    out.printf("trace %016x%n", verdict.hash());
    out.println(verdict.held() ? "every promise held" : "FAILED: " + verdict.words());
    return verdict.held() ? 0 : 1;
  }

  private static long drawn() {
    return Math.floorMod(System.nanoTime(), 2 * Seeds.RANGE);
  }

  private int spread(List<String> arguments, BiFunction<Long, Integer, LongStream> seeds) {
    if (arguments.isEmpty()) {
      return usage();
    }
    int count = Integer.parseInt(arguments.getFirst());
    long from = arguments.size() == 1 ? drawn() : Long.parseLong(arguments.getLast());
    out.printf("%d seeds from all over their range, drawn from %d%n", count, from);
    return many(seeds.apply(from, count));
  }

  private int many(LongStream seeds) {
    Tally tally = new Tally();
    long beganNanos = System.nanoTime();
    seeds
        .parallel()
        .mapToObj(seed -> Run.play(ScenarioGenerator.draw(seed), Build.SOUND, 0))
        .peek(this::tellFailure)
        .forEachOrdered(tally::add);
    tally.words((System.nanoTime() - beganNanos) / 1e9).forEach(out::println);
    boolean metAll = true;
    for (Seeds range : Seeds.values()) {
      long scenarios = tally.stories(range);
      List<String> unmet = scenarios == 0 ? List.of() : tally.unmet(range);
      unmet.forEach(each -> out.println("never happened: " + each));
      metAll &= unmet.isEmpty() || scenarios < SEEDS_THAT_MEET_ALL;
    }
    if (!tally.failed().isEmpty()) {
      out.println("play one of them alone to have it shrunk and told: " + tally.failed());
      return 1;
    }
    return metAll ? 0 : 1;
  }

  private void tellFailure(Verdict verdict) {
    if (!verdict.held()) {
      String words = verdict.words();
      String told = words.length() > WORDS_MAX ? words.substring(0, WORDS_MAX) + " …" : words;
      out.println("seed " + verdict.story().seed() + " FAILED: " + told);
    }
  }
}
