package barnabas.sql.plan;

import barnabas.sql.engine.Packet;
import org.jspecify.annotations.Nullable;

/// The logic that all joins share: which rows to emit. A joined row has the left values, the right
/// values and the key.
record JoinOutput(
    int leftWidth,
    int rightWidth,
    boolean keepsLeft,
    boolean keepsRight,
    Event.Step next,
    Event.Drop leftDrop,
    Event.Drop rightDrop) {

  /// The same join with another next step, for which no right row is kept.
  JoinOutput ofLeftRows(Event.Step other) {
    return new JoinOutput(leftWidth, rightWidth, keepsLeft, false, other, leftDrop, rightDrop);
  }

  Event.Drop drop(boolean right) {
    return right ? rightDrop : leftDrop;
  }

  boolean keeps(boolean right) {
    return right ? keepsRight : keepsLeft;
  }

  /// Null if the join has no row for these.
  @Nullable Object @Nullable [] row(
      @Nullable Object @Nullable [] left,
      @Nullable Object @Nullable [] right,
      @Nullable Object key) {
    if (left == null ? right == null || !keepsRight : right == null && !keepsLeft) {
      return null;
    }
    @Nullable Object[] row = new Object[leftWidth + rightWidth + 1];
    if (left != null) {
      System.arraycopy(left, 0, row, 0, leftWidth);
    }
    if (right != null) {
      System.arraycopy(right, 0, row, leftWidth, rightWidth);
    }
    row[row.length - 1] = key;
    return row;
  }

  /// The event's own row with a partner, or with none.
  Event with(Event event, boolean right, @Nullable Object @Nullable [] partner, long partnerMs) {
    Object key = event.key().getFirst();
    return new Event(
        event.key(),
        right ? row(partner, event.values(), key) : row(event.values(), partner, key),
        Math.max(event.timeMs(), partnerMs),
        event.origin());
  }

  /// For a stream's row whose key is NULL. An inner join filters it out, like any row without a
  /// partner.
  void giveWithoutKey(Event event, boolean right, Packet.Output out) {
    if (keeps(right)) {
      next.accept(with(event, right, null, 0), out);
    }
  }
}
