package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Stage;
import barnabas.sql.plan.Timeline.Mark;
import barnabas.sql.type.Packed;
import barnabas.sql.type.PackedReader;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The stage for a stream-table join. A stream's row is joined with the version of the table's row
/// that was valid at its ROWTIME, as with a versioned store of Kafka Streams (KIP-914).
///
/// The slot named by the empty list has the newest version. A [Timeline] has a mark for each
/// earlier one, at the end of its validity and tagged with the start, and the slot named by that
/// start has the version. A version is its start and its row, which is NULL for a tombstone.
///
/// @param historyMs how long a version is kept after the next one has replaced it
/// @param delays whether the stream's rows wait for a grace period before they get here
/// @param timeInColumn whether the table has a TIMESTAMP column. A tombstone has its record's
///   timestamp instead, so the order of the topic decides between a tombstone and a row
/// @param queryResult whether a query writes the table. Each record is then its key's newest
///   version, although the times of a join's results may fall
record VersionedTableJoin(
    JoinOutput joined,
    long historyMs,
    boolean delays,
    boolean timeInColumn,
    BooleanSupplier queryResult)
    implements Stage {
  private static final byte[] NEWEST = Packed.of();
  private static final String EARLIER = "versions";

  @Override
  public void process(Packet packet, State state, Packet.Output out) {
    Event.Sent sent = Event.Sent.of(packet);
    Event event = sent.event();
    if (sent.right()) {
      store(event, state);
      return;
    }
    Version version = versionAt(event.timeMs(), state);
    if (version == null) {
      reportIfTooOld(event, state, out);
    }
    Event result = joined.with(event, false, version == null ? null : version.row, 0);
    if (result.values() != null) {
      joined.next().accept(result, out);
    }
  }

  /// The oldest earlier version always has a timer, and so has a newest one that is a tombstone.
  @Override
  public void wake(long timeMs, State state, Packet.Output out) {
    var earlier = new Timeline(state, EARLIER);
    expire(Long.MIN_VALUE, timeMs, earlier, state);
    Mark oldest = earlier.first();
    Version newest = Version.load(state, NEWEST);
    if (oldest != null) {
      state.wakeAt(oldest.timeMs() + historyMs);
    } else if (newest != null && newest.row == null && newest.startMs + historyMs <= timeMs) {
      state.remove(NEWEST);
    }
  }

  /// A version that has expired can't be told from one that never existed.
  private void reportIfTooOld(Event event, State state, Packet.Output out) {
    Version newest = Version.load(state, NEWEST);
    if (newest == null) {
      return;
    }
    boolean expired =
        event.timeMs() + historyMs <= Math.max(newest.startMs, Groups.clockMs(event, state));
    String reason =
        "ROWTIME %s is older than the table's %s."
            .formatted(
                Instant.ofEpochMilli(event.timeMs()),
                expired ? "history of " + historyMs + " ms" : "first row with that key");
    if (joined.keepsLeft()) {
      event.failures(out).add(reason);
    } else {
      joined.drop(false).accept(event, reason, out);
    }
  }

  private static @Nullable Version versionAt(long timeMs, State state) {
    byte[] newest = state.get(NEWEST);
    if (newest == null) {
      return null;
    } else if (Version.startMsOf(newest) <= timeMs) {
      return Version.of(newest);
    }
    Mark valid = new Timeline(state, EARLIER).firstFrom(timeMs + 1);
    return valid == null || valid.tag() > timeMs ? null : Version.load(state, slot(valid.tag()));
  }

  private void store(Event change, State state) {
    long timeMs = timeInColumn ? orderByOffset(change, state) : change.timeMs();
    if (queryResult.getAsBoolean() && Version.load(state, NEWEST) instanceof Version newest) {
      timeMs = Math.max(timeMs, newest.startMs);
    }
    byte[] version = Packed.of(timeMs, Event.list(change.values()));
    byte[] before = state.get(NEWEST);
    long newestMs = before == null ? timeMs : Version.startMsOf(before);
    if (timeMs >= newestMs) {
      state.put(NEWEST, version);
      if (change.values() == null) {
        state.wakeAt(timeMs + historyMs);
      }
    }
    if (before == null || timeMs == newestMs) {
      return;
    }
    var earlier = new Timeline(state, EARLIER);
    if (earlier.first() == null) {
      state.wakeAt(Math.max(timeMs, newestMs) + historyMs);
    }
    if (timeMs > newestMs) {
      earlier.add(new Mark(timeMs, newestMs));
      state.put(slot(newestMs), before);
    } else {
      insert(timeMs, newestMs, earlier);
      state.put(slot(timeMs), version);
    }
    // Timers follow the stream, which may be idle while the table changes. The rows that wait
    // meanwhile are less than the history ahead of the watermark.
    long neededMs = delays ? state.watermarkMs() + historyMs : Long.MIN_VALUE;
    expire(neededMs, change.origin().streamTimeMs(), earlier, state);
  }

  /// Lets a tombstone replace the newest row, and a row the newest tombstone, whatever their times.
  ///
  /// @return the start of the change's version
  private static long orderByOffset(Event change, State state) {
    long timeMs = change.timeMs();
    Version newest = Version.load(state, NEWEST);
    if (newest == null || newest.startMs <= timeMs) {
      return timeMs;
    } else if (change.values() == null) {
      return newest.startMs;
    }
    var earlier = new Timeline(state, EARLIER);
    while (newest.row == null && newest.startMs > timeMs) {
      Mark replaced = earlier.firstFrom(newest.startMs);
      if (replaced == null) {
        state.remove(NEWEST);
        return timeMs;
      }
      state.put(NEWEST, requireNonNull(state.get(slot(replaced.tag()))));
      state.remove(slot(replaced.tag()));
      earlier.remove(replaced);
      newest = requireNonNull(Version.load(state, NEWEST));
      if (newest.row != null) {
        return Math.max(timeMs, newest.startMs);
      }
    }
    return timeMs;
  }

  /// Makes room for a version that arrives out of order.
  private static void insert(long startMs, long newestMs, Timeline earlier) {
    Mark next = earlier.firstFrom(startMs + 1);
    if (next == null || next.tag() > startMs) {
      earlier.add(new Mark(next == null ? newestMs : next.tag(), startMs));
    } else if (next.tag() < startMs) {
      earlier.remove(next);
      earlier.add(new Mark(startMs, next.tag()));
      earlier.add(new Mark(next.timeMs(), startMs));
    }
  }

  /// Removes old versions, except those that began by `neededMs`.
  private void expire(long neededMs, long clockMs, Timeline earlier, State state) {
    for (Mark mark : earlier.from(neededMs, each -> each.timeMs() + historyMs <= clockMs)) {
      if (mark.tag() > neededMs) {
        earlier.remove(mark);
        state.remove(slot(mark.tag()));
      }
    }
  }

  private static byte[] slot(long startMs) {
    return Packed.of(startMs);
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Version(long startMs, @Nullable Object @Nullable [] row) {
    static @Nullable Version load(State state, byte[] slot) {
      byte[] bytes = state.get(slot);
      return bytes == null ? null : of(bytes);
    }

    static long startMsOf(byte[] bytes) {
      var in = new PackedReader(bytes, 0);
      in.list();
      return in.bigint();
    }

    static Version of(byte[] bytes) {
      var in = new PackedReader(bytes, 0);
      in.list();
      return new Version(in.bigint(), in.row());
    }
  }
}
