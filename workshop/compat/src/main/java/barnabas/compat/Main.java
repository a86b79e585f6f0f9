package barnabas.compat;

import static java.util.Objects.requireNonNull;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Suite;
import barnabas.compat.harness.Suites;
import barnabas.harness.ApacheKafka;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Runs the suites against Barnabas and Apache Kafka, and writes `scenarios.md`. Exits with 1 if a
/// scenario fails without a listed reason, or if a listed reason is unused.
///
/// Arguments: the names of suites, a part such as `2/5`, or none for all. The page keeps its
/// results for the other suites.
public final class Main {

  static final String BARNABAS = "Barnabas";

  public static void main(String[] args) throws Exception {
    List<Suite> suites =
        args.length == 0
            ? Suites.all()
            : Stream.of(args).flatMap(word -> select(word).stream()).toList();
    // An address of a broker that runs already may be given, to look into something.
    var kafka = System.getProperty("compat.kafka", "");
    Map<String, Suite.Results> atKafka;
    if (kafka.isEmpty()) {
      try (Broker broker = Broker.startKafka()) {
        atKafka = play(suites, ApacheKafka.NAME, broker.address());
      }
    } else {
      atKafka = play(suites, ApacheKafka.NAME, kafka);
    }
    Map<String, Suite.Results> atBarnabas;
    try (Broker broker = Broker.start()) {
      atBarnabas = play(suites, BARNABAS, broker.address());
    }
    var page = Page.read(Differences.read());
    for (Suite suite : suites) {
      page.add(
          suite,
          requireNonNull(atBarnabas.get(suite.name())),
          requireNonNull(atKafka.get(suite.name())));
    }
    System.exit(report(page, suites) ? 0 : 1);
  }

  private static List<Suite> select(String word) {
    List<Suite> all = Suites.all();
    if (word.matches("[1-9]/[1-9]") && word.charAt(0) <= word.charAt(2)) {
      int part = word.charAt(0) - '0';
      int parts = word.charAt(2) - '0';
      return all.subList((part - 1) * all.size() / parts, part * all.size() / parts);
    }
    return List.of(
        all.stream()
            .filter(suite -> suite.name().equals(word))
            .findAny()
            .orElseThrow(() -> new IllegalArgumentException("there is no suite " + word)));
  }

  private static Map<String, Suite.Results> play(
      List<Suite> suites, String broker, String bootstrap) {
    var played = new LinkedHashMap<String, Suite.Results>();
    for (Suite suite : suites) {
      long began = System.nanoTime();
      Suite.Results one = suite.play(broker, bootstrap);
      played.put(suite.name(), one);
      long passed = one.results().stream().filter(Suite.Result::passed).count();
      System.out.printf(
          "%-14s %-24s %3d of %3d pass, %d s%n",
          broker,
          suite.name(),
          passed,
          one.results().size(),
          (System.nanoTime() - began) / 1_000_000_000);
    }
    return played;
  }

  /// Writes the page, and prints the problems.
  private static boolean report(Page page, List<Suite> played) throws IOException {
    var wrong = new ArrayList<>(page.unexplained());
    var omitted = new ArrayList<>(Suites.all().stream().map(Suite::name).toList());
    played.forEach(suite -> omitted.remove(suite.name()));
    page.unneeded(omitted).forEach(each -> wrong.add("unused reason in differences.txt: " + each));
    Files.writeString(Page.FILE, page.text());
    Files.writeString(Page.MANUAL, page.manual());
    System.out.println("wrote " + Page.FILE.normalize() + " and " + Page.MANUAL.normalize());
    wrong.forEach(each -> System.out.println("WRONG " + each));
    return wrong.isEmpty();
  }

  private Main() {}
}
