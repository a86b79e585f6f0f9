package barnabas.sql.plan;

import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Stage;
import barnabas.sql.expression.TypedExpression;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The logic that all aggregating stages share: HAVING, and when to emit a group's row. Their input
/// has the group as key and the aggregates' arguments as values.
///
/// @param changes whether every change is emitted, or only a window's final row
record Groups(Grouping grouping, TypedExpression having, boolean changes, Event.Step next) {
  private static final TypedExpression.Failures REPORTED_BEFORE = _ -> {};

  /// Whether a group's row was emitted, so that its removal needs a tombstone.
  boolean isShown(Grouping.Group group, List<@Nullable Object> key) {
    return changes
        && group.count() > 0
        && (having.isAlways() || having.holds(group.row(key, REPORTED_BEFORE), REPORTED_BEFORE));
  }

  /// @param cause has the group's key, with its window
  void give(Grouping.Group group, boolean wasShown, Event cause, Packet.Output out) {
    @Nullable Object[] row = group.row(cause.key(), cause.failures(out));
    boolean shown = having.holds(row, cause.failures(out));
    if (shown || wasShown) {
      next.accept(new Event(cause.key(), shown ? row : null, group.timeMs(), cause.origin()), out);
    }
  }

  Grouping.Group load(Stage.State state, byte[] slot) {
    byte[] bytes = state.get(slot);
    return bytes == null ? grouping.empty() : grouping.unpack(bytes);
  }

  static List<@Nullable Object> windowed(List<@Nullable Object> key, long startMs, long endMs) {
    List<@Nullable Object> whole = new ArrayList<>(key);
    whole.add(startMs);
    whole.add(endMs);
    return whole;
  }

  /// The clock by which a window closes for an event.
  static long clockMs(Event event, Stage.State state) {
    return Math.max(event.origin().streamTimeMs(), state.watermarkMs());
  }
}
