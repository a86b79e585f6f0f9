package barnabas.sql.plan;

import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Stage;
import barnabas.sql.type.Packed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The stages that store table rows. A stored row is a list of its time and its values.
final class TableStages {
  private static final byte[] ONLY = Packed.of();

  private TableStages() {}

  /// Receives a change together with the row that it replaces.
  interface Change {
    void accept(@Nullable Object @Nullable [] before, Event event, Packet.Output out);
  }

  /// Stores each key's previous row, in the slot named by the empty list.
  record Previous(Change next) implements Stage {
    @Override
    public void process(Packet packet, State state, Packet.Output out) {
      Event event = Event.Sent.of(packet).event();
      Stored before = Stored.load(state, ONLY);
      Stored.store(state, ONLY, event);
      next.accept(before.values, event, out);
    }
  }

  /// Drops tombstones for rows that were never emitted. The slot named by the empty list exists if
  /// one was.
  record Presence(Event.Step next) implements Stage {
    @Override
    public void process(Packet packet, State state, Packet.Output out) {
      Event event = Event.Sent.of(packet).event();
      if (event.values() != null) {
        state.put(ONLY, ONLY);
        next.accept(event, out);
      } else if (state.get(ONLY) != null) {
        state.remove(ONLY);
        next.accept(event, out);
      }
    }
  }

  /// Joins two tables on their primary keys. Each side has one slot for its row.
  record KeyJoin(JoinOutput joined) implements Stage {
    @Override
    public void process(Packet packet, State state, Packet.Output out) {
      Event.Sent sent = Event.Sent.of(packet);
      if (sent.event().hasNullKey() && !joined.keeps(sent.right())) {
        return;
      }
      Stored.store(state, Packed.of(sent.right()), sent.event());
      Stored partner = Stored.load(state, Packed.of(!sent.right()));
      joined
          .next()
          .accept(joined.with(sent.event(), sent.right(), partner.values, partner.timeMs), out);
    }
  }

  /// Joins left rows with the right row that their foreign key refers to. The stage is keyed by
  /// that foreign key. The slot named by the empty list holds the right row, and one slot per left
  /// key holds that left row.
  ///
  /// Emits a tombstone for a left row that has moved to another foreign key. [ForeignKeyCheck]
  /// needs the foreign key, so it is appended to each event's key.
  record ForeignKeyJoin(JoinOutput joined) implements Stage {
    @Override
    public void process(Packet packet, State state, Packet.Output out) {
      Event.Sent sent = Event.Sent.of(packet);
      Event event = sent.event();
      Object foreignKey = Packed.values(packet.key())[0];
      if (!sent.right()) {
        Stored.store(state, Packed.of(event.key().toArray()), event);
        Stored partner = Stored.load(state, ONLY);
        give(joined.with(event, false, partner.values, partner.timeMs), foreignKey, out);
        return;
      }
      Stored.store(state, ONLY, event);
      state.forEach(
          (slot, value) -> {
            if (!Arrays.equals(slot, ONLY)) {
              Stored left = Stored.of(value);
              var own =
                  new Event(
                      Arrays.asList(Packed.values(slot)), left.values, left.timeMs, event.origin());
              give(joined.with(own, false, event.values(), event.timeMs()), foreignKey, out);
            }
          });
    }

    private void give(Event event, @Nullable Object foreignKey, Packet.Output out) {
      List<@Nullable Object> key = new ArrayList<>(event.key());
      key.add(foreignKey);
      joined.next().accept(event.withKey(key), out);
    }
  }

  /// Reconciles the results for a row's old and new foreign key, which may arrive out of order. It
  /// keeps all results that are not yet retracted, and emits the latest. The slot named by the
  /// empty list holds them by foreign key.
  record ForeignKeyCheck(Event.Step next) implements Stage {
    @Override
    public void process(Packet packet, State state, Packet.Output out) {
      Event event = Event.Sent.of(packet).event();
      Map<@Nullable Object, @Nullable Object> rows = new LinkedHashMap<>();
      byte[] bytes = state.get(ONLY);
      if (bytes != null) {
        rows.putAll((Map<?, ?>) Packed.at(Packed.values(bytes), 0, Map.class));
      }
      Object before = last(rows);
      rows.remove(event.key().getLast());
      if (event.values() != null) {
        rows.put(event.key().getLast(), Event.list(event.values()));
      }
      if (rows.isEmpty()) {
        state.remove(ONLY);
      } else {
        state.put(ONLY, Packed.of(rows));
      }
      if (!Objects.equals(before, last(rows))) {
        next.accept(
            event.withKey(Arrays.asList(Packed.values(packet.key()))).with(Event.row(last(rows))),
            out);
      }
    }

    private static @Nullable Object last(Map<@Nullable Object, @Nullable Object> rows) {
      return rows.isEmpty() ? null : new ArrayList<>(rows.values()).getLast();
    }
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Stored(long timeMs, @Nullable Object @Nullable [] values) {
    static Stored load(Stage.State state, byte[] slot) {
      byte[] bytes = state.get(slot);
      return bytes == null ? new Stored(0, null) : of(bytes);
    }

    static Stored of(byte[] bytes) {
      @Nullable Object[] all = Packed.values(bytes);
      return new Stored(Packed.at(all, 0, Long.class), Event.row(all[1]));
    }

    static void store(Stage.State state, byte[] slot, Event event) {
      if (event.values() == null) {
        state.remove(slot);
      } else {
        state.put(slot, Packed.of(event.timeMs(), Event.list(event.values())));
      }
    }
  }
}
