package barnabas.sql.plan;

import barnabas.sql.engine.Packet;
import barnabas.sql.type.Packed;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The stage for GROUP BY in tumbling or hopping windows, which start at multiples of their
/// advance. Each key has one state entry per window.
record TimeWindows(Groups groups, long sizeMs, long advanceMs, long graceMs, Event.Drop drop)
    implements PartitionDelay.Timed {
  /// The maximum number of windows per row.
  static final int OVERLAP_MAX = 10_000;

  @Override
  public void process(Packet packet, State state, Packet.Output out) {
    Event event = Event.Sent.of(packet).event();
    long clockMs = Groups.clockMs(event, state);
    if (event.timeMs() / advanceMs * advanceMs + sizeMs + graceMs <= clockMs) {
      drop.late(event, "Its window", clockMs, out);
    }
    for (long startMs = firstStartMs(event); startMs <= event.timeMs(); startMs += advanceMs) {
      if (startMs + sizeMs + graceMs > clockMs) {
        add(event, startMs, state, out);
      }
    }
  }

  @Override
  public void wake(long timeMs, State state, Packet.Output out) {
    long startMs = timeMs - graceMs - sizeMs;
    byte[] slot = Packed.of(startMs);
    if (!groups.changes() && state.get(slot) != null) {
      List<@Nullable Object> key =
          Groups.windowed(Arrays.asList(Packed.values(state.key())), startMs, startMs + sizeMs);
      groups.give(
          groups.load(state, slot),
          false,
          new Event(key, null, timeMs, Event.Origin.ofClock(timeMs)),
          out);
    }
    state.remove(slot);
  }

  @Override
  public LongStream wakeTimesMs(Event.Sent row) {
    long timeMs = row.event().timeMs();
    return LongStream.iterate(firstStartMs(row.event()), ms -> ms <= timeMs, ms -> ms + advanceMs)
        .map(startMs -> startMs + sizeMs + graceMs);
  }

  private long firstStartMs(Event event) {
    return Math.max(0, event.timeMs() - sizeMs + advanceMs) / advanceMs * advanceMs;
  }

  private void add(Event event, long startMs, State state, Packet.Output out) {
    byte[] slot = Packed.of(startMs);
    List<@Nullable Object> key = Groups.windowed(event.key(), startMs, startMs + sizeMs);
    Grouping.Group group = groups.load(state, slot);
    if (group.count() == 0) {
      state.wakeAt(startMs + sizeMs + graceMs);
    }
    boolean wasShown = groups.isShown(group, key);
    group.add(event.row(), event.timeMs(), group.count(), event.failures(out));
    state.put(slot, group.bytes());
    if (groups.changes()) {
      groups.give(group, wasShown, event.withKey(key), out);
    }
  }
}
