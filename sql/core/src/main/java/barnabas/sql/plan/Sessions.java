package barnabas.sql.plan;

import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Stage;
import barnabas.sql.type.Packed;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// GROUP BY in sessions. A session goes from its first row's time to its last one's, and a row
/// within the gap of several joins them. Slots: the empty list, with a count of rows and each
/// session's start and end; and each start, with its group.
record Sessions(Groups groups, long gapMs, long graceMs) implements Stage {
  private static final byte[] INDEX = Packed.of();

  @Override
  public void process(Packet packet, State state, Packet.Output out) {
    Event event = Event.Sent.of(packet).event();
    Index index = Index.of(state);
    long timeMs = event.timeMs();
    Map<Long, Long> near = new TreeMap<>(index.ends.headMap(timeMs + gapMs, true));
    near.values().removeIf(endMs -> endMs < timeMs - gapMs);
    long clockMs = Groups.clockMs(event, state);
    // The watermark lags by chance, and the sessions must not depend on that.
    Map<Long, Long> closed = new TreeMap<>(near);
    closed.values().removeIf(endMs -> closesMs(endMs) > clockMs);
    near.keySet().removeAll(closed.keySet());
    long startMs = near.keySet().stream().reduce(timeMs, Math::min);
    long endMs = near.values().stream().reduce(timeMs, Math::max);
    if (closesMs(endMs) <= clockMs) {
      event.drop(
          "Its session had closed: ROWTIME is %s, and the stream was at %s."
              .formatted(Instant.ofEpochMilli(timeMs), Instant.ofEpochMilli(clockMs)),
          out);
      return;
    }
    closed.forEach((start, end) -> close(index, start, end, state, out));
    Grouping.Group group = groups.grouping().empty();
    boolean wasShown = false;
    for (Map.Entry<Long, Long> session : near.entrySet()) {
      Grouping.Group old = take(index, session.getKey(), state);
      List<@Nullable Object> key =
          Groups.windowed(event.key(), session.getKey(), session.getValue());
      wasShown = groups.isShown(old, key);
      // As in Kafka Streams, a session is replaced even if its bounds stay, unless it is one
      // instant.
      if (wasShown && startMs != endMs) {
        groups.next().accept(new Event(key, null, old.timeMs(), event.origin()), out);
        wasShown = false;
      }
      group.merge(old, event.failures(out));
    }
    group.add(event.row(), timeMs, index.rows++, event.failures(out));
    index.ends.put(startMs, endMs);
    index.store(state);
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
    Index index = Index.of(state);
    while (!index.ends.isEmpty() && closesMs(index.ends.firstEntry().getValue()) <= timeMs) {
      Map.Entry<Long, Long> session = index.ends.firstEntry();
      close(index, session.getKey(), session.getValue(), state, out);
    }
    if (!index.ends.isEmpty()) {
      state.wakeAt(closesMs(index.ends.firstEntry().getValue()));
    }
    index.store(state);
  }

  private void close(Index index, long startMs, long endMs, State state, Packet.Output out) {
    Grouping.Group group = take(index, startMs, state);
    if (!groups.changes()) {
      List<@Nullable Object> key =
          Groups.windowed(Arrays.asList(Packed.values(state.key())), startMs, endMs);
      groups.give(
          group, false, new Event(key, null, endMs, Event.Origin.ofClock(closesMs(endMs))), out);
    }
  }

  private long closesMs(long endMs) {
    return endMs + gapMs + graceMs + 1;
  }

  private Grouping.Group take(Index index, long startMs, State state) {
    Grouping.Group group = groups.load(state, Packed.of(startMs));
    state.remove(Packed.of(startMs));
    index.ends.remove(startMs);
    return group;
  }

  /// The open sessions of a key.
  private static final class Index {
    private final NavigableMap<Long, Long> ends = new TreeMap<>();
    private long rows;

    static Index of(State state) {
      var index = new Index();
      byte[] bytes = state.get(INDEX);
      if (bytes != null) {
        @Nullable Object[] all = Packed.values(bytes);
        index.rows = Packed.at(all, 0, Long.class);
        ((Map<?, ?>) Packed.at(all, 1, Map.class))
            .forEach((start, end) -> index.ends.put((Long) start, (Long) end));
      }
      return index;
    }

    void store(State state) {
      if (ends.isEmpty()) {
        state.remove(INDEX);
      } else {
        state.put(INDEX, Packed.of(rows, ends));
      }
    }
  }
}
