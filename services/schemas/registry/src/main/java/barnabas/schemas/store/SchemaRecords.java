package barnabas.schemas.store;

import barnabas.record.Record;
import barnabas.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongConsumer;

/// Builds a registry's state from a copy of `_schemas`, outside of a broker. Used by one thread at
/// a time.
public final class SchemaRecords {
  private static final int DECOMPRESSED_BYTES_MAX = 16 << 20;

  private final Set<Registration> registered = new HashSet<>();
  private RegistryState state = RegistryState.EMPTY;

  public RegistryState state() {
    return state;
  }

  /// Whether a record gave this version's id to its schema, even if that was deleted later.
  public boolean hasRegistered(SchemaVersion version) {
    return registered.contains(new Registration(version));
  }

  /// @param skipped gets the offset of each malformed record, which the registry skips too
  public void apply(RecordBatch batch, LongConsumer skipped) {
    for (Record record : batch.records(DECOMPRESSED_BYTES_MAX)) {
      try {
        if (!batch.isControl()
            && record.key() instanceof ByteBuffer key
            && EventCodec.decode(key, record.value()) instanceof Event event) {
          state = state.apply(event);
          if (event instanceof Event.VersionSet(SchemaVersion version)) {
            registered.add(new Registration(version));
          }
        }
      } catch (IOException _) {
        skipped.accept(record.offset());
      }
    }
  }

  /// A batch after which the registry skips some ids in each context.
  public RecordBatch skippingIds(int count, long offset, long nowMs) {
    List<Event> events =
        state.contexts().stream()
            .<Event>map(
                each ->
                    new Event.IdsUsed(
                        each, (int) Math.min(Integer.MAX_VALUE, (long) state.lastId(each) + count)))
            .toList();
    RecordBatch batch = EventCodec.batchOf(events, KeyForms.EMPTY, nowMs);
    batch.assign(offset, RecordBatch.NONE);
    return batch;
  }

  private record Registration(String context, int id, UUID fingerprint) {
    Registration(SchemaVersion version) {
      this(version.subject().context(), version.id(), version.fingerprint());
    }
  }
}
