package barnabas.admin.facts;

import barnabas.admin.text.Durations;
import barnabas.metadata.image.StandbyState;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeActivityResponse.StandbyRow;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The role and the last point of a cluster that is no primary.
///
/// @param role `standby`, or during a change `closing`, `closed`, `switching` or `promoting`
/// @param source the address of the cluster that it follows or has last followed; may be empty
/// @param knowsPoint false if the broker that has the points did not answer
/// @param pointTimeMs null without a point
/// @param pointAgeMs by a broker's clock, at most a few seconds ago; null without a point
public record StandbyStatus(
    String role,
    String source,
    boolean knowsPoint,
    @Nullable Long pointTimeMs,
    @Nullable Long pointAgeMs) {

  /// Null if the brokers report a primary.
  static @Nullable StandbyStatus of(List<DescribeActivityResponse> nodes) {
    return nodes.stream()
        .flatMap(page -> Stream.ofNullable(page.standby()))
        .max(Comparator.comparing(StandbyRow::knowsPoint).thenComparingLong(StandbyRow::pointMs))
        .map(StandbyStatus::of)
        .orElse(null);
  }

  /// One line for the overview of a cluster.
  public String summary() {
    if (!role.equals(StandbyState.Role.STANDBY.label())) {
      return "this cluster has the role %s, and refuses producers".formatted(role);
    }
    String point =
        pointAgeMs != null
            ? "its last point is %s old".formatted(Durations.format(pointAgeMs / 1_000.0))
            : knowsPoint ? "it has no point yet" : "its last point is unknown";
    return "this cluster is a standby of %s; %s".formatted(source, point);
  }

  private static StandbyStatus of(StandbyRow row) {
    StandbyState state = StandbyState.parse(row.state());
    boolean hasPoint = row.pointMs() >= 0;
    return new StandbyStatus(
        state.role().label(),
        state.source().address(),
        row.knowsPoint(),
        hasPoint ? row.pointMs() : null,
        hasPoint ? row.pointAgeMs() : null);
  }
}
