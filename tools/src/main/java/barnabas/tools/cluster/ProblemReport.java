package barnabas.tools.cluster;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import barnabas.admin.cluster.ClusterHealth;
import barnabas.admin.text.Durations;
import barnabas.tools.output.Table;
import barnabas.wire.Problem;
import java.io.PrintStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Prints the problems of a cluster's health.
final class ProblemReport {
  private static final int OF_A_KIND_MAX = 5;

  private ProblemReport() {}

  /// @param all whether to print more than a few of each kind
  static void print(PrintStream out, List<Problem> problems, boolean all, long nowMs) {
    if (problems.isEmpty()) {
      out.println("All is well.");
    }
    for (List<Problem> alike :
        problems.stream().collect(groupingBy(Problem::kind, TreeMap::new, toList())).values()) {
      int shown = all ? alike.size() : Math.min(alike.size(), OF_A_KIND_MAX);
      for (Problem each : alike.subList(0, shown)) {
        out.println(each.kind().severity() + ": " + each.statement());
        if (each.sinceMs() != Problem.UNKNOWN) {
          out.println("  since: " + since(each, nowMs));
        }
        if (!each.remedy().isEmpty()) {
          out.println("  fix:   " + each.remedy());
        }
      }
      if (shown < alike.size()) {
        out.printf("and %d more of this kind, which --all shows%n", alike.size() - shown);
      }
    }
  }

  /// The commands in advice lack the options that name the cluster, so a pasted one would reach the
  /// default address.
  static void remind(PrintStream out, String options, Stream<String> advice) {
    if (!options.isEmpty() && advice.anyMatch(each -> each.contains("barnabas "))) {
      out.println("Add " + options + " to these commands, or they may reach another cluster.");
    }
  }

  /// A problem on one line.
  static String line(Problem problem, long nowMs) {
    return (problem.kind().isCritical() ? "Critical: " : "")
        + problem.text()
        + (problem.sinceMs() == Problem.UNKNOWN ? "" : " Since " + since(problem, nowMs) + ".");
  }

  static List<?> objects(ClusterHealth health) {
    var table = new Table("KIND", "SEVERITY", "SUBJECT", "WHAT", "CAUSE", "REMEDY", "SINCE MS");
    health
        .entries()
        .forEach(
            each ->
                table.add(
                    each.kind(),
                    each.severity(),
                    each.subject(),
                    each.what(),
                    each.cause(),
                    each.remedy(),
                    each.sinceMs()));
    return table.objects();
  }

  private static String since(Problem problem, long nowMs) {
    return "%s (%s ago)"
        .formatted(
            Instant.ofEpochMilli(problem.sinceMs()).truncatedTo(ChronoUnit.SECONDS),
            Durations.format((nowMs - problem.sinceMs()) / 1_000.0));
  }
}
