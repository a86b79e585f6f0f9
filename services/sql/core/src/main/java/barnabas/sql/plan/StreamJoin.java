package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Packet;
import barnabas.sql.plan.Timeline.Mark;
import barnabas.sql.type.Packed;
import barnabas.sql.type.PackedReader;
import barnabas.sql.type.PackedWriter;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The stage for a windowed stream-stream join. Each key's state has a [Timeline] of the rows of
/// each side, and one entry per row with its values and whether it has already produced a result.
///
/// @param eager whether an unmatched row is emitted immediately, as in ksqlDB without GRACE PERIOD,
///   or only once no match can arrive
/// @param keepsLate whether an outer join emits a row whose window has closed, without a match
record StreamJoin(
    JoinOutput joined, long beforeMs, long afterMs, long graceMs, boolean eager, boolean keepsLate)
    implements PartitionDelay.Timed {
  /// A key's rows that expire within this time share a timer.
  private static final long SWEEP_MS = 1_000;

  @Override
  public void process(Packet packet, State state, Packet.Output out) {
    Event.Sent sent = Event.Sent.of(packet);
    Event event = sent.event();
    boolean right = sent.right();
    long timeMs = event.timeMs();
    long clockMs = Groups.clockMs(event, state);
    if (timeMs + beforeMs + afterMs + graceMs < clockMs) {
      if (keepsLate && joined.keeps(right)) {
        joined.next().accept(joined.with(event, right, null, 0), out);
      } else {
        joined.drop(right).late(event, "The join's window", clockMs, out);
      }
      return;
    }
    boolean settled = match(event, right, state, out) || !joined.keeps(right);
    if (!settled && (eager || timeMs + matchableMs(right) <= clockMs)) {
      joined.next().accept(joined.with(event, right, null, 0), out);
      settled = true;
    } else if (!settled) {
      state.wakeAt(timeMs + matchableMs(right));
    }
    Timeline rows = rows(state, right);
    Mark first = rows.first();
    if (first == null || expiresMs(timeMs) < expiresMs(first.timeMs())) {
      state.wakeAt(expiresMs(timeMs));
    }
    var mark = new Mark(timeMs, rows.nextNumber());
    rows.add(mark);
    state.put(slot(right, mark), new Row(event.row(), settled).bytes());
  }

  @Override
  public void wake(long timeMs, State state, Packet.Output out) {
    for (boolean right : new boolean[] {false, true}) {
      if (joined.keeps(right) && !eager) {
        emitUnmatched(right, timeMs - matchableMs(right), timeMs, state, out);
      }
      sweep(right, timeMs, state);
    }
  }

  @Override
  public LongStream wakeTimesMs(Event.Sent row) {
    return joined.keeps(row.right())
        ? LongStream.of(row.event().timeMs() + matchableMs(row.right()))
        : LongStream.empty();
  }

  /// @return whether it has a partner
  private boolean match(Event event, boolean right, State state, Packet.Output out) {
    long fromMs = event.timeMs() - (right ? afterMs : beforeMs);
    long toMs = event.timeMs() + (right ? beforeMs : afterMs);
    List<Mark> partners = rows(state, !right).from(fromMs, mark -> mark.timeMs() <= toMs);
    for (Mark mark : partners) {
      Row partner = settle(state, !right, mark);
      joined.next().accept(joined.with(event, right, partner.values, mark.timeMs()), out);
    }
    return !partners.isEmpty();
  }

  private void emitUnmatched(
      boolean right, long rowMs, long nowMs, State state, Packet.Output out) {
    for (Mark mark : rows(state, right).from(rowMs, each -> each.timeMs() == rowMs)) {
      Row row = settle(state, right, mark);
      if (!row.settled) {
        var event =
            new Event(
                Arrays.asList(Packed.values(state.key())),
                row.values,
                rowMs,
                Event.Origin.ofClock(nowMs));
        joined.next().accept(joined.with(event, right, null, 0), out);
      }
    }
  }

  /// Forgets the rows that have expired. A side's oldest row always has a timer for that.
  private void sweep(boolean right, long nowMs, State state) {
    Timeline rows = rows(state, right);
    List<Mark> expired = rows.from(Long.MIN_VALUE, mark -> expiresMs(mark.timeMs()) <= nowMs);
    for (Mark mark : expired) {
      rows.remove(mark);
      state.remove(slot(right, mark));
    }
    Mark first = expired.isEmpty() ? null : rows.first();
    if (first != null) {
      state.wakeAt(expiresMs(first.timeMs()));
    }
  }

  /// The time after a row from which no match can arrive.
  private long matchableMs(boolean right) {
    return (right ? beforeMs : afterMs) + graceMs + 1;
  }

  /// By then the last partner of a row would be dropped.
  private long expiresMs(long rowMs) {
    long keptMs = Math.max(beforeMs, afterMs) + beforeMs + afterMs + graceMs + 1;
    return Math.ceilDiv(rowMs + keptMs, SWEEP_MS) * SWEEP_MS;
  }

  /// @return the row as it was before
  private static Row settle(State state, boolean right, Mark mark) {
    byte[] slot = slot(right, mark);
    Row row = Row.of(requireNonNull(state.get(slot)));
    if (!row.settled) {
      state.put(slot, new Row(row.values, true).bytes());
    }
    return row;
  }

  private static Timeline rows(State state, boolean right) {
    return new Timeline(state, right ? "right" : "left");
  }

  private static byte[] slot(boolean right, Mark mark) {
    return Packed.of(right, mark.tag());
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Row(@Nullable Object[] values, boolean settled) {
    private static final int LIKELY_BYTES = 192;

    static Row of(byte[] bytes) {
      var in = new PackedReader(bytes, 0);
      in.list();
      return new Row(in.values(in.list()), in.truth());
    }

    byte[] bytes() {
      return new PackedWriter(LIKELY_BYTES).list(2).row(values).truth(settled).bytes();
    }
  }
}
