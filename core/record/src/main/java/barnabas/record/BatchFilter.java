package barnabas.record;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/// Rewrites a batch without some of its records, for compaction. Offsets, sequence numbers,
/// timestamps, the maximum timestamp and the codec are preserved, so a producer's last sequence and
/// the log end offset can be read from the batch even when it becomes empty. Not thread-safe.
///
/// The records are read twice: once to select, once to write. Only small compressed batches are
/// cached in between, to avoid decompressing them twice.
public final class BatchFilter {

  /// The limit on cached decompressed bytes.
  private static final int KEPT_BYTES_MAX = 1 << 20;

  private final BatchHeader batch;
  private final RecordSource bytes;

  /// The decompressed records, if they are kept.
  private final @Nullable ByteBuffer plain;

  private final BitSet stays = new BitSet();
  private boolean tombstones;

  private BatchFilter(BatchHeader batch, RecordSource bytes) {
    this.batch = batch;
    this.bytes = bytes;
    this.plain = decompressed(batch.compression(), bytes);
  }

  /// Selects the records to retain.
  public interface Choice {
    /// @param record may be read up to and including its key
    boolean keeps(RecordReader record);
  }

  /// Passes each record of a batch to `choice`.
  ///
  /// @param bytes the batch's records, which must stay available while the filter is in use
  /// @throws MalformedBatchException if the batch is damaged
  public static BatchFilter of(BatchHeader batch, RecordSource bytes, Choice choice) {
    BatchFilter filter = new BatchFilter(batch, bytes);
    filter.choose(choice);
    return filter;
  }

  private static @Nullable ByteBuffer decompressed(Compression compression, RecordSource bytes) {
    ByteBuffer compressed = compression == Compression.NONE ? null : bytes.open().whole();
    if (compressed == null) {
      return null;
    }
    try {
      return compression.decompress(compressed, KEPT_BYTES_MAX);
    } catch (OversizedBatchException many) {
      return null;
    }
  }

  private RecordInput records() {
    return plain == null
        ? RecordInput.of(batch.compression(), bytes.open(), Long.MAX_VALUE)
        : RecordInput.of(plain);
  }

  private void choose(Choice choice) {
    try (RecordReader record = new RecordReader(batch, records())) {
      for (int index = 0; record.next(); index++) {
        if (choice.keeps(record)) {
          stays.set(index);
          tombstones |= !record.hasValue();
        }
      }
    }
  }

  /// The number of retained records.
  public int kept() {
    return stays.cardinality();
  }

  /// Whether a tombstone is retained.
  public boolean keepsTombstones() {
    return tombstones;
  }

  /// Writes the retained records, as they follow the header of the new batch.
  ///
  /// @param sink is not closed
  /// @return the header of the new batch
  public BatchHeader write(OutputStream sink) throws IOException {
    boolean empty = stays.isEmpty();
    int gone = empty ? BatchHeader.COMPRESSION_MASK | BatchHeader.DELETE_HORIZON_BIT : 0;
    return write(
        sink, empty ? batch.maxTimestamp() : batch.baseTimestamp(), batch.attributes() & ~gone);
  }

  /// Like `write`, but sets a delete horizon, after which tombstones may be removed (KIP-534). The
  /// horizon replaces the base timestamp, and the records' timestamp deltas are relative to it.
  public BatchHeader writeWithDeleteHorizon(OutputStream sink, long horizonMs) throws IOException {
    return write(sink, horizonMs, batch.attributes() | BatchHeader.DELETE_HORIZON_BIT);
  }

  private BatchHeader write(OutputStream sink, long baseTimestampMs, int attributes)
      throws IOException {
    ByteBuffer header = ByteBuffer.allocate(BatchHeader.HEADER_BYTES).put(batch.headerBytes());
    header.putShort(BatchHeader.ATTRIBUTES, (short) attributes);
    header.putLong(BatchHeader.BASE_TIMESTAMP, baseTimestampMs);
    header.putInt(BatchHeader.RECORD_COUNT, kept());
    CRC32C crc = new CRC32C();
    crc.update(header.slice(BatchHeader.ATTRIBUTES, header.capacity() - BatchHeader.ATTRIBUTES));
    CountedStream counted = new CountedStream(new CheckedOutputStream(sink, crc));
    if (!stays.isEmpty()) {
      writeRecords(counted, batch.baseTimestamp() - baseTimestampMs);
    }
    long size = header.capacity() + counted.count();
    header.putInt(BatchHeader.LENGTH, Math.toIntExact(size - BatchHeader.PREFIX_BYTES));
    header.putInt(BatchHeader.CRC, (int) crc.getValue());
    return BatchHeader.headerAt(header, 0);
  }

  private void writeRecords(OutputStream sink, long shiftMs) throws IOException {
    CompressionChoice codec = CompressionChoice.of(batch.compression());
    try (RecordInput input = records();
        OutputStream target = codec.compressing(sink)) {
      RecordOutput output = new RecordOutput(Compression.PIECE_BYTES);
      for (int index = 0; index < stays.length(); index++) {
        int length = input.varint();
        if (stays.get(index)) {
          write(input, length, shiftMs, output, target);
        } else {
          input.skip(length);
        }
      }
      output.moveTo(target);
    }
  }

  /// Copies a record, adding `shiftMs` to its timestamp delta.
  private static void write(
      RecordInput input, int length, long shiftMs, RecordOutput output, OutputStream target)
      throws IOException {
    int left = length;
    if (shiftMs == 0) {
      output.varint(length);
    } else {
      long start = input.position();
      byte attributes = input.int8();
      long delta = input.varlong() + shiftMs;
      left -= (int) (input.position() - start);
      output.varint(1 + RecordOutput.varlongBytes(delta) + left);
      output.int8(attributes);
      output.varlong(delta);
    }
    while (left > 0) {
      left -= input.copy(Math.min(left, Compression.PIECE_BYTES), output);
      if (output.size() >= Compression.PIECE_BYTES) {
        output.moveTo(target);
      }
    }
  }

  /// Counts the bytes written, and does not close its target.
  private static final class CountedStream extends OutputStream {
    private final OutputStream target;
    private long count;

    private CountedStream(OutputStream target) {
      this.target = target;
    }

    long count() {
      return count;
    }

    @Override
    public void write(int b) throws IOException {
      target.write(b);
      count++;
    }

    @Override
    public void write(byte[] source, int from, int size) throws IOException {
      target.write(source, from, size);
      count += size;
    }
  }

  /// An empty batch without a producer that covers the offsets of removed batches, so that a log
  /// has no gaps and a lost batch is never mistaken for a compacted one.
  ///
  /// @param maxTimestampMs the largest timestamp of those batches, which retention uses for their
  ///   segment
  public static RecordBatch placeholder(
      long baseOffset, long lastOffset, int leaderEpoch, long maxTimestampMs) {
    ByteBuffer made = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
    made.putInt(RecordBatch.LENGTH, RecordBatch.HEADER_BYTES - RecordBatch.PREFIX_BYTES);
    made.put(RecordBatch.MAGIC, RecordBatch.CURRENT_MAGIC);
    made.putInt(RecordBatch.LAST_OFFSET_DELTA, Math.toIntExact(lastOffset - baseOffset));
    made.putLong(RecordBatch.BASE_TIMESTAMP, maxTimestampMs);
    made.putLong(RecordBatch.MAX_TIMESTAMP, maxTimestampMs);
    RecordBatch view = RecordBatch.at(made);
    view.assign(baseOffset, leaderEpoch);
    view.stampProducer(RecordBatch.NONE, (short) RecordBatch.NONE, RecordBatch.NONE);
    return view;
  }

  /// Whether a batch is one that [#placeholder] makes.
  public static boolean isPlaceholder(BatchHeader batch) {
    RecordBatch made =
        placeholder(
            batch.baseOffset(),
            batch.lastOffset(),
            batch.partitionLeaderEpoch(),
            batch.maxTimestamp());
    return batch.headerBytes().equals(made.headerBytes());
  }
}
