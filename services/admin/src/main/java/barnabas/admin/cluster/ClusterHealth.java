package barnabas.admin.cluster;

import barnabas.admin.facts.Activity;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.facts.StandbyStatus;
import barnabas.process.text.LauncherName;
import barnabas.wire.Problem;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The one list of a cluster's problems, for `cluster`, `doctor` and the console (ADR 44).
///
/// @param cluster in which partitions count as offline if their leaders' logs are
/// @param available whether clients can read and write all partitions. Scripts rely on this meaning
///   of the exit code, so a failed background job does not change it
/// @param problems most severe first
/// @param hints improvements, and what could not be checked
/// @param diskHints those hints that are about disks
/// @param standby null if the cluster is a primary
public record ClusterHealth(
    ClusterSnapshot cluster,
    boolean available,
    List<Problem> problems,
    List<String> hints,
    List<String> diskHints,
    @Nullable StandbyStatus standby) {

  /// A problem in JSON.
  ///
  /// @param kind such as `table_stopped`
  /// @param severity `critical` or `warning`
  /// @param subject tells apart the problems of one kind, such as a topic or `node 2`
  /// @param cause empty if the user may not see it
  /// @param sinceMs null if no broker reports it
  public record ProblemEntry(
      String kind,
      String severity,
      String subject,
      String what,
      String cause,
      String remedy,
      @Nullable Long sinceMs) {}

  /// @param ofPeers from [PeerProblems]
  /// @param layoutHints from [LayoutAdvice]
  public static ClusterHealth of(
      ClusterSnapshot cluster,
      DiskSnapshot disks,
      Activity.ClusterActivity activity,
      List<Problem> ofPeers,
      List<String> layoutHints) {
    List<Problem> all =
        Stream.of(ofPeers, disks.problems(), ClusterProblems.of(cluster), activity.problems())
            .flatMap(List::stream)
            .map(ClusterHealth::withLauncherName)
            .toList();
    return new ClusterHealth(
        activity.unreadable().applyTo(cluster),
        cluster.isAvailable()
            && ofPeers.isEmpty()
            && !activity.unreadable().includeALeader(cluster),
        merge(all, activity.sinceMs()),
        Stream.concat(activity.hints().stream(), layoutHints.stream())
            .map(LauncherName::in)
            .toList(),
        activity.diskHints().stream().map(LauncherName::in).toList(),
        activity.standby());
  }

  /// Lists each problem once, most severe first.
  ///
  /// @param firstSeenMs the start of a problem whose reporter does not know it
  public static List<Problem> merge(
      Collection<Problem> reported, ToLongFunction<Problem.Key> firstSeenMs) {
    Map<Problem.Key, Problem> byKey = new LinkedHashMap<>();
    reported.forEach(each -> byKey.putIfAbsent(each.key(), each));
    return byKey.values().stream()
        .map(
            each ->
                each.sinceMs() == Problem.UNKNOWN
                    ? each.since(firstSeenMs.applyAsLong(each.key()))
                    : each)
        .sorted(Problem.MOST_SEVERE_FIRST)
        .toList();
  }

  /// Each problem as sentences.
  public List<String> advice() {
    return problems.stream().map(Problem::text).toList();
  }

  public List<ProblemEntry> entries() {
    return problems.stream()
        .map(
            each ->
                new ProblemEntry(
                    each.kind().word(),
                    each.kind().severity(),
                    each.subject(),
                    each.what(),
                    each.cause(),
                    each.remedy(),
                    each.sinceMs() == Problem.UNKNOWN ? null : each.sinceMs()))
        .toList();
  }

  private static Problem withLauncherName(Problem problem) {
    return new Problem(
        problem.kind(),
        problem.subject(),
        problem.what(),
        LauncherName.in(problem.cause()),
        LauncherName.in(problem.remedy()),
        problem.sinceMs());
  }
}
