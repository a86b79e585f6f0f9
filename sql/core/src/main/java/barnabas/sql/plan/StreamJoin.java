package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Stage;
import barnabas.sql.type.Packed;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Joins two streams within a span of time. Slots: a side and a span's number, with its rows. Each
/// is a list of its time, its values, and whether it needs no result of its own any more.
///
/// @param eager whether a row without a partner is given at once, as in ksqlDB without GRACE
///   PERIOD, or else when no partner can come
record StreamJoin(Joined joined, long beforeMs, long afterMs, long graceMs, boolean eager)
    implements Stage {

  @Override
  public void process(Packet packet, State state, Packet.Output out) {
    Event.Sent sent = Event.Sent.of(packet);
    Event event = sent.event();
    boolean right = sent.right();
    long timeMs = event.timeMs();
    long clockMs = Groups.clockMs(event, state);
    if (timeMs + beforeMs + afterMs + graceMs < clockMs) {
      event.drop(
          "The join's window had closed: ROWTIME is %s, and the stream was at %s."
              .formatted(Instant.ofEpochMilli(timeMs), Instant.ofEpochMilli(clockMs)),
          out);
      return;
    }
    boolean settled = match(event, right, state, out) || !joined.keeps(right);
    if (!settled && (eager || timeMs + patienceMs(right) <= clockMs)) {
      joined.next().accept(joined.with(event, right, null, 0), out);
      settled = true;
    } else if (!settled) {
      state.wakeAt(timeMs + patienceMs(right));
    }
    long span = timeMs / spanMs();
    List<Row> rows = load(state, right, span);
    if (rows.isEmpty()) {
      state.wakeAt(span * spanMs() + keptMs());
    }
    rows.add(new Row(timeMs, event.row(), settled));
    store(state, right, span, rows);
  }

  @Override
  public void wake(long timeMs, State state, Packet.Output out) {
    for (boolean right : new boolean[] {false, true}) {
      if (joined.keeps(right) && !eager) {
        giveLonely(right, timeMs - patienceMs(right), timeMs, state, out);
      }
      if ((timeMs - keptMs()) % spanMs() == 0) {
        state.remove(Packed.of(right, (timeMs - keptMs()) / spanMs()));
      }
    }
  }

  /// @return whether it has a partner
  private boolean match(Event event, boolean right, State state, Packet.Output out) {
    long fromMs = Math.max(0, event.timeMs() - (right ? afterMs : beforeMs));
    long toMs = event.timeMs() + (right ? beforeMs : afterMs);
    boolean found = false;
    for (long span = fromMs / spanMs(); span <= toMs / spanMs(); span++) {
      List<Row> rows = load(state, !right, span);
      boolean changed = false;
      for (Row row : rows) {
        if (row.timeMs >= fromMs && row.timeMs <= toMs) {
          joined.next().accept(joined.with(event, right, row.values, row.timeMs), out);
          changed |= !row.settled;
          row.settled = true;
          found = true;
        }
      }
      if (changed) {
        store(state, !right, span, rows);
      }
    }
    return found;
  }

  private void giveLonely(boolean right, long rowMs, long nowMs, State state, Packet.Output out) {
    List<Row> rows = load(state, right, rowMs / spanMs());
    List<Row> lonely = rows.stream().filter(row -> row.timeMs == rowMs && !row.settled).toList();
    for (Row row : lonely) {
      row.settled = true;
      var event =
          new Event(
              Arrays.asList(Packed.values(state.key())),
              row.values,
              rowMs,
              Event.Origin.ofClock(nowMs));
      joined.next().accept(joined.with(event, right, null, 0), out);
    }
    if (!lonely.isEmpty()) {
      store(state, right, rowMs / spanMs(), rows);
    }
  }

  /// How long after a row no partner can come.
  private long patienceMs(boolean right) {
    return (right ? beforeMs : afterMs) + graceMs + 1;
  }

  /// A row's partners lie in at most three spans.
  private long spanMs() {
    return Math.max(1, Math.max(beforeMs, afterMs));
  }

  /// From the start of a span until the last partner of its last row would be dropped.
  private long keptMs() {
    return 2 * spanMs() + beforeMs + afterMs + graceMs + 1;
  }

  private static List<Row> load(State state, boolean right, long span) {
    List<Row> rows = new ArrayList<>();
    byte[] bytes = state.get(Packed.of(right, span));
    for (Object each : bytes == null ? new Object[0] : Packed.values(bytes)) {
      @Nullable Object[] row = requireNonNull(Event.row(each));
      rows.add(
          new Row(
              Packed.at(row, 0, Long.class),
              requireNonNull(Event.row(row[1])),
              Packed.at(row, 2, Boolean.class)));
    }
    return rows;
  }

  private static void store(State state, boolean right, long span, List<Row> rows) {
    state.put(
        Packed.of(right, span),
        Packed.of(
            rows.stream()
                .map(row -> List.of(row.timeMs, Arrays.asList(row.values), row.settled))
                .toArray()));
  }

  private static final class Row {
    private final long timeMs;
    private final @Nullable Object[] values;
    private boolean settled;

    Row(long timeMs, @Nullable Object[] values, boolean settled) {
      this.timeMs = timeMs;
      this.values = values;
      this.settled = settled;
    }
  }
}
