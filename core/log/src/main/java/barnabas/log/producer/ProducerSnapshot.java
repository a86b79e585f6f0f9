package barnabas.log.producer;

import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.Damage;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.Tags;
import barnabas.wire.Reader;
import barnabas.wire.UnknownTag;
import barnabas.wire.Writer;
import barnabas.world.Folder;
import barnabas.world.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the snapshot of a log's producer state at an offset (see
/// docs/format/log.md).
public final class ProducerSnapshot {

  private static final int MAGIC = 0x42505245;

  private static final int TRANSACTIONS_SINCE = 3;
  private static final int MISSED_SINCE = 4;
  private static final int STORED_SEQUENCES_TAG = 0;

  /// The bytes of a state without producers.
  public static final ByteBuffer NONE = ByteBuffer.allocate(0);

  private ProducerSnapshot() {}

  /// The bytes to be stored of producers as they are at an offset; none if there is nothing to
  /// remember.
  public static ByteBuffer of(long offset, ProducerStates states) {
    return states.isBlank() ? NONE : encode(ChecksummedFile.VERSION, offset, states);
  }

  /// Encodes the producers' state with only the batches before `offset`. A log that starts there
  /// needs this state to recognize the retries of those batches.
  public static ByteBuffer before(long offset, ProducerStates states) {
    return of(offset, states.before(offset));
  }

  public static ByteBuffer encode(int version, long offset, ProducerStates states) {
    return ChecksummedFile.encode(
        MAGIC,
        version,
        out -> {
          out.int64(offset);
          out.int32(states.count() + states.open().size());
          states.entries().forEach(entry -> write(version, out, entry));
          if (version >= MISSED_SINCE) {
            writeMissed(out, states.missed());
          }
          if (version >= TRANSACTIONS_SINCE) {
            states.ended().write(out);
          }
        });
  }

  /// The states in the bytes of a file; null if they are not whole or are those of another offset.
  public static @Nullable ProducerStates decode(String path, LongPredicate offset, ByteBuffer bytes)
      throws UnknownFormatException {
    return ChecksummedFile.decode(
        path, MAGIC, bytes, (version, in) -> offset.test(in.int64()) ? decode(version, in) : null);
  }

  /// Prepares a log's snapshots for a compaction pass, which may remove markers: no snapshot may
  /// list a transaction whose marker is gone. For use inside a disk task; durable with the next
  /// sync of the log's folder.
  ///
  /// @param compactedTo markers before it may be removed; aborted records before it are gone
  /// @param passEnd the end of the pass; the checkpoint needs no snapshot before it
  public static void beforeCompaction(Folder folder, LogId log, long compactedTo, long passEnd)
      throws IOException {
    for (String name : folder.list(log.folderName())) {
      long offset = LogFiles.producersOffset(name);
      if (offset < 0) {
        continue;
      }
      ProducerStates states =
          offset < Math.max(compactedTo, passEnd) ? null : read(folder, log, offset);
      if (states == null) {
        folder.delete(LogFiles.producers(log, offset));
      } else if (states.ended().forgetAbortedBefore(compactedTo)) {
        ChecksummedFile.replace(
            folder, log.folderName(), name, encode(ChecksummedFile.VERSION, offset, states));
      }
    }
  }

  /// The states in a log's snapshot; null if it is missing or damaged. For use inside a disk task.
  public static @Nullable ProducerStates read(Folder folder, LogId log, long offset)
      throws IOException {
    return read(folder, LogFiles.producers(log, offset), at -> at == offset);
  }

  static @Nullable ProducerStates read(Folder folder, String path, LongPredicate offset)
      throws IOException {
    ByteBuffer bytes = ChecksummedFile.read(folder, path);
    return bytes == null ? null : decode(path, offset, bytes);
  }

  private static ProducerStates decode(int version, Reader in) {
    List<ProducerEntry> entries = new ArrayList<>();
    for (int left = in.int32(); left > 0; left--) {
      entries.add(read(version, ChecksummedFile.entry(version, in)));
    }
    ProducerStates states = ProducerStates.of(entries);
    if (version >= MISSED_SINCE && in.bool()) {
      states.missed(in.int64(), in.int64());
    }
    if (version >= TRANSACTIONS_SINCE) {
      states.ended().read(in);
    }
    return states;
  }

  private static void write(int version, Writer out, ProducerEntry entry) {
    int begin = ChecksummedFile.beginEntry(version, out);
    out.int64(entry.producerId);
    out.int16(entry.epoch);
    out.int8((byte) entry.count);
    entry.forEach(
        (first, last, firstAt, lastAt, timestampMs) -> {
          out.int32(first);
          out.int32(last);
          out.int64(firstAt);
          out.int64(lastAt);
          out.int64(timestampMs);
        });
    if (version >= TRANSACTIONS_SINCE) {
      writeTransaction(out, entry);
    }
    ChecksummedFile.tags(version, out, tags(entry));
    ChecksummedFile.endEntry(version, out, begin);
  }

  private static ProducerEntry read(int version, Reader in) {
    ProducerEntry entry = new ProducerEntry(in.int64(), in.int16());
    for (int left = in.int8(); left > 0; left--) {
      entry.add(in.int32(), in.int32(), in.int64(), in.int64(), in.int64());
    }
    if (version >= TRANSACTIONS_SINCE && in.bool()) {
      readTransaction(in, entry);
    }
    entry.tags = ChecksummedFile.tags(version, in);
    if (Tags.find(entry.tags, STORED_SEQUENCES_TAG) instanceof Reader stored) {
      readStoredSequences(stored, entry);
      entry.tags = Tags.without(entry.tags, STORED_SEQUENCES_TAG);
    }
    return entry;
  }

  private static List<UnknownTag> tags(ProducerEntry entry) {
    if (!entry.hasOlderSequences()) {
      return entry.tags;
    }
    ByteBuffer stored = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
    stored.putLong(entry.endOffset).putInt(entry.storedSequences).flip();
    return Tags.with(entry.tags, STORED_SEQUENCES_TAG, stored);
  }

  /// Release 0.2 writes the tag back unchanged while the producer keeps writing, so it is valid
  /// only for the end offset that it names.
  private static void readStoredSequences(Reader in, ProducerEntry entry) {
    if (in.int64() == entry.endOffset) {
      entry.storedSequences = in.int32();
    }
  }

  private static void writeMissed(Writer out, @Nullable Damage missed) {
    out.bool(missed != null);
    if (missed != null) {
      out.int64(missed.fromOffset());
      out.int64(missed.toOffset());
    }
  }

  private static void writeTransaction(Writer out, ProducerEntry entry) {
    boolean transactional = entry.hasOpenTransaction() || entry.markerOffset >= 0;
    out.bool(transactional);
    if (transactional) {
      out.int64(entry.transactionOffset);
      out.int64(entry.markerOffset);
      out.int32(entry.coordinatorEpoch);
      out.int64(entry.endOffset);
      out.int64(entry.lastTimestampMs);
      out.bool(entry.epochRaised);
    }
  }

  private static void readTransaction(Reader in, ProducerEntry entry) {
    entry.transactionOffset = in.int64();
    entry.markerOffset = in.int64();
    entry.coordinatorEpoch = in.int32();
    entry.endOffset = in.int64();
    entry.lastTimestampMs = in.int64();
    entry.epochRaised = in.bool();
  }
}
