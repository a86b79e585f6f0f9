package barnabas.sql.plan;

import barnabas.sql.engine.Packet;
import barnabas.sql.plan.Timeline.Mark;
import barnabas.sql.type.Packed;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The stage for GROUP BY in session windows. A session spans the times of its first and last row,
/// and a row within the gap of several sessions merges them. Each key's state has a [Timeline] of
/// its sessions, ordered by end and tagged with the start, and one entry per session with its
/// aggregates. Sessions do not overlap, so their starts are ordered too.
record Sessions(Groups groups, long gapMs, long graceMs, Event.Drop drop)
    implements PartitionDelay.Timed {
  private static final String ENDS = "ends";

  @Override
  public void process(Packet packet, State state, Packet.Output out) {
    Event event = Event.Sent.of(packet).event();
    var ends = new Timeline(state, ENDS);
    long timeMs = event.timeMs();
    List<Mark> reached = ends.from(timeMs - gapMs, each -> each.tag() <= timeMs + gapMs);
    long clockMs = Groups.clockMs(event, state);
    // The watermark lags by chance, and the sessions must not depend on that.
    List<Mark> near = reached.stream().filter(each -> closesMs(each.timeMs()) > clockMs).toList();
    long startMs = near.isEmpty() ? timeMs : Math.min(timeMs, near.getFirst().tag());
    long endMs = near.isEmpty() ? timeMs : Math.max(timeMs, near.getLast().timeMs());
    if (closesMs(endMs) <= clockMs) {
      drop.late(event, "Its session", clockMs, out);
      return;
    }
    reached.subList(0, reached.size() - near.size()).forEach(each -> close(ends, each, state, out));
    Grouping.Group group = groups.grouping().empty();
    boolean wasShown = false;
    for (Mark session : near) {
      Grouping.Group old = take(ends, session, state);
      List<@Nullable Object> key = Groups.windowed(event.key(), session.tag(), session.timeMs());
      wasShown = groups.isShown(old, key);
      // As in Kafka Streams, a session is replaced even if its bounds stay, unless it is one
      // instant.
      if (wasShown && startMs != endMs) {
        groups.next().accept(new Event(key, null, old.timeMs(), event.origin()), out);
        wasShown = false;
      }
      group.merge(old, event.failures(out));
    }
    group.add(event.row(), timeMs, ends.nextNumber(), event.failures(out));
    ends.add(new Mark(endMs, startMs));
    state.put(Packed.of(startMs), group.bytes());
    if (near.isEmpty()) {
      state.wakeAt(closesMs(endMs));
    }
    if (groups.changes()) {
      groups.give(
          group, wasShown, event.withKey(Groups.windowed(event.key(), startMs, endMs)), out);
    }
  }

  /// A session has one timer from its first row on. If it has grown since, the timer is set again.
  @Override
  public void wake(long timeMs, State state, Packet.Output out) {
    var ends = new Timeline(state, ENDS);
    ends.from(Long.MIN_VALUE, each -> closesMs(each.timeMs()) <= timeMs)
        .forEach(each -> close(ends, each, state, out));
    Mark first = ends.first();
    if (first != null) {
      state.wakeAt(closesMs(first.timeMs()));
    }
  }

  @Override
  public LongStream wakeTimesMs(Event.Sent row) {
    return LongStream.of(closesMs(row.event().timeMs()));
  }

  private void close(Timeline ends, Mark session, State state, Packet.Output out) {
    Grouping.Group group = take(ends, session, state);
    long endMs = session.timeMs();
    if (!groups.changes()) {
      List<@Nullable Object> key =
          Groups.windowed(Arrays.asList(Packed.values(state.key())), session.tag(), endMs);
      groups.give(
          group, false, new Event(key, null, endMs, Event.Origin.ofClock(closesMs(endMs))), out);
    }
  }

  private long closesMs(long endMs) {
    return endMs + gapMs + graceMs + 1;
  }

  private Grouping.Group take(Timeline ends, Mark session, State state) {
    byte[] slot = Packed.of(session.tag());
    Grouping.Group group = groups.load(state, slot);
    state.remove(slot);
    ends.remove(session);
    return group;
  }
}
