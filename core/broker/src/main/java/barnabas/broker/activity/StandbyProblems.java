package barnabas.broker.activity;

import barnabas.metadata.image.Configs;
import barnabas.metadata.image.StandbyState;
import barnabas.wire.DescribeActivityResponse.StandbyRow;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Collectors;

/// Finds the problems of a standby and its promotion, as far as one broker knows them.
record StandbyProblems(StandbyState state, StandbyRow row, long ageMsMax) {
  private static final String SUBJECT = "cluster";
  private static final String RUN_COPIER =
      "Check that './barnabas standby follow' runs, and read its log.";

  /// The limit on the pending topics that are reported, and on the partitions named for each.
  private static final int NAMED_MAX = 20;

  /// The problems of a primary whose promotion has left partitions pending.
  static List<Problem> ofPending(SortedMap<String, SortedSet<Integer>> pending) {
    return pending.entrySet().stream()
        .limit(NAMED_MAX)
        .map(
            each ->
                new Problem(
                    ProblemKind.PARTITIONS_PENDING,
                    each.getKey(),
                    "Clients can't use " + named(each.getKey(), each.getValue()),
                    "a leader or enough replicas were missing when this cluster was promoted",
                    "Start their brokers. Then a running copier or './barnabas standby promote --execute' finishes them."))
        .toList();
  }

  /// @param roleMs how long this broker has seen the present role
  List<Problem> find(long roleMs) {
    boolean isOverdue = roleMs > ageMsMax;
    return switch (state.role()) {
      case PRIMARY -> List.of();
      case STANDBY -> row.knowsPoint() ? ofCopy() : List.of();
      case CLOSING, CLOSED ->
          stuckIf(
              isOverdue,
              "Run the interrupted './barnabas standby switch' or 'rejoin' again. 'standby switch --cancel' gives up a switch.");
      // A switch that catches up stores points, however long it takes.
      case SWITCHING ->
          stuckIf(
              isOverdue && row.knowsPoint() && !hasRecentPoint(),
              "Run the interrupted './barnabas standby switch' again, or give it up with --cancel.");
      case PROMOTING ->
          stuckIf(isOverdue, "Run the interrupted './barnabas standby promote' or 'switch' again.");
    };
  }

  private static String named(String topic, SortedSet<Integer> indexes) {
    String more =
        indexes.size() > NAMED_MAX ? " and %d more".formatted(indexes.size() - NAMED_MAX) : "";
    return indexes.stream()
        .limit(NAMED_MAX)
        .map(index -> topic + "-" + index)
        .collect(Collectors.joining(", ", "", more));
  }

  private boolean hasRecentPoint() {
    return row.pointMs() >= 0 && row.pointAgeMs() <= ageMsMax;
  }

  private List<Problem> ofCopy() {
    String source = state.source().address();
    if (row.pointMs() < 0) {
      return List.of(
          new Problem(
              ProblemKind.STANDBY_WITHOUT_POINT,
              SUBJECT,
              "This standby of %s can't be promoted yet".formatted(source),
              withTrouble("its first copy is not complete, or its last point is lost or damaged"),
              RUN_COPIER + " A first copy of many records takes long."));
    } else if (!hasRecentPoint()) {
      return List.of(
          new Problem(
              ProblemKind.STANDBY_BEHIND,
              SUBJECT,
              "This standby may lack what %s has accepted since %s"
                  .formatted(source, Instant.ofEpochSecond(row.pointMs() / 1_000)),
              withTrouble(
                  "its last point is older than %s=%d"
                      .formatted(Configs.STANDBY_AGE_MS_MAX, ageMsMax)),
              RUN_COPIER
                  + " If the primary is lost, './barnabas standby promote' shows what a promotion loses.",
              row.pointMs() + ageMsMax));
    } else if (!state.trouble().isEmpty()) {
      return List.of(
          new Problem(
              ProblemKind.STANDBY_INCOMPLETE,
              SUBJECT,
              "The copy of %s has a fault".formatted(source),
              state.trouble(),
              "Do what the copier reports; it then goes on by itself. './barnabas standby drill' checks whether a promotion would work."));
    }
    return List.of();
  }

  /// The report of a copier that has stopped may be outdated.
  private String withTrouble(String cause) {
    return state.trouble().isEmpty()
        ? cause
        : cause + "; the copier's last report: " + state.trouble();
  }

  private List<Problem> stuckIf(boolean isStuck, String remedy) {
    if (!isStuck) {
      return List.of();
    }
    return List.of(
        new Problem(
            ProblemKind.STANDBY_CHANGE_STUCK,
            SUBJECT,
            "This cluster refuses producers, and follows no primary",
            "it has had the role %s for longer than %s=%d"
                .formatted(state.role().label(), Configs.STANDBY_AGE_MS_MAX, ageMsMax),
            remedy));
  }
}
