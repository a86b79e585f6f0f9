package barnabas.copy.state;

import barnabas.coordinator.GroupRecordCodec;
import barnabas.coordinator.state.GroupEvent;
import barnabas.record.ControlMarker;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Decodes one partition of `__consumer_offsets`, and holds the events of a transaction back until
/// its commit. Owned by one thread.
final class OffsetEvents {

  private static final int DECOMPRESSED_BYTES_MAX = 1 << 28;

  private final GroupRecordCodec codec = new GroupRecordCodec();
  private final Map<Long, List<Stored>> open = new HashMap<>();

  /// @param position the offset of its record. Of two events for one key, the later in the log
  ///   wins, whichever marker comes first
  record Stored(long position, GroupEvent event) {}

  /// Takes the partition's next batch.
  ///
  /// @return the events that count from this batch on
  List<Stored> add(RecordBatch batch) {
    if (batch.isControl()) {
      List<Stored> ended = commit(batch.producerId());
      return ControlMarker.isCommit(batch) ? ended : List.of();
    }
    List<Stored> events = new ArrayList<>();
    for (Record record : batch.records(DECOMPRESSED_BYTES_MAX)) {
      if (record.key() != null
          && codec.decode(record.key(), record.value()) instanceof GroupEvent event) {
        events.add(new Stored(record.offset(), event));
      }
    }
    if (!batch.isTransactional() || events.isEmpty()) {
      return events;
    }
    open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>()).addAll(events);
    return List.of();
  }

  /// Commits a producer's open transaction ahead of its marker.
  List<Stored> commit(long producerId) {
    return Objects.requireNonNullElse(open.remove(producerId), List.of());
  }

  /// No event before this position can come any more.
  long firstOpenPosition() {
    return open.values().stream()
        .mapToLong(events -> events.getFirst().position())
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
