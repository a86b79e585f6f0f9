package barnabas.copy.backup;

import static java.util.Objects.requireNonNull;

import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.log.Batches;
import barnabas.copy.log.OpenTransactions;
import barnabas.copy.state.SchemaCopy;
import barnabas.record.BatchFilter;
import barnabas.record.BatchHeader;
import barnabas.record.ByteInput;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.Reader;
import barnabas.wire.Uuid;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/// Writes one partition's stored records to its topic, after those that it has. Transactions that
/// the [RestorePoint] does not include are aborted, or left open.
record PartitionRestore(
    TopicPartition partition,
    Uuid topicId,
    Manifest.StoredPartition stored,
    RestorePoint point,
    SchemaCopy schemas) {

  /// @param bytes counts those that were read
  /// @return the partition's end offset; -1 if it was stopped
  long run(Repository repository, Endpoint target, LongAdder bytes, BooleanSupplier stopped) {
    long untilOffset = point.endOffset(stored, repository);
    long end = append(target, 0, 0, Reader.NO_BYTES);
    for (Manifest.Piece piece : stored.pieces()) {
      if (stopped.getAsBoolean()) {
        return -1;
      } else if (piece.endOffset() > end && end < untilOffset) {
        end = append(target, end, 0, restored(repository.batches(piece), untilOffset));
        if (piece.endOffset() >= untilOffset) {
          break;
        }
      }
      bytes.add(piece.length());
    }
    return append(target, end, stored.startOffset(), Reader.NO_BYTES);
  }

  private long append(Endpoint target, long offset, long startOffset, ByteBuffer records) {
    schemas.addNamedIn(records);
    var batches = new CopyAdmin.Batches(topicId, offset, startOffset, records);
    return requireNonNull(target.append(Map.of(partition, batches)).get(partition));
  }

  private ByteBuffer restored(ByteBuffer piece, long untilOffset) {
    List<RecordBatch> batches = new ArrayList<>();
    boolean changed = false;
    for (RecordBatch batch : RecordBatches.in(piece)) {
      if (batch.baseOffset() >= untilOffset) {
        changed = true;
      } else if (batch.nextOffset() > untilOffset) {
        batches.add(before(batch, untilOffset));
        changed = true;
      } else if (ControlMarker.isCommit(batch) && !point.includes(batch, stored)) {
        batches.add(
            OpenTransactions.marker(false, batch.producerId(), point.timeMs(), batch.baseOffset()));
        changed = true;
      } else {
        batches.add(batch);
      }
    }
    return changed ? Batches.joined(batches) : piece;
  }

  /// The batch without its records from an offset on. It still covers their offsets.
  private static RecordBatch before(RecordBatch batch, long untilOffset) {
    var records = new ByteArrayOutputStream();
    try {
      BatchHeader header =
          BatchFilter.of(
                  batch,
                  () -> ByteInput.of(batch.recordBytes()),
                  record -> record.offset() < untilOffset)
              .write(records);
      return RecordBatch.at(
          ByteBuffer.allocate(BatchHeader.HEADER_BYTES + records.size())
              .put(header.headerBytes())
              .put(records.toByteArray())
              .flip());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
