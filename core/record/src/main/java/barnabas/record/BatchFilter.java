package barnabas.record;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/// A batch with some of its records taken out, as compaction does it. Offsets, sequence numbers,
/// timestamps, the largest timestamp and the codec stay what they were, so that a producer's last
/// sequence and the log's end can be told from the batch even when no record is left in it. Owned
/// by whoever made it.
///
/// The records are read twice, once to choose and once to write those that stay. They are kept in
/// memory meanwhile only if they are compressed and few, so that they are decompressed once.
public final class BatchFilter {

  /// As many decompressed bytes as are kept.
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

  /// Says which records stay.
  public interface Choice {
    /// @param record whose key may be read, and nothing behind it
    boolean keeps(RecordReader record);
  }

  /// Shows each record of a batch to `choice`.
  ///
  /// @param bytes those of the batch, which must be there until the filter is done with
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

  /// How many records stay.
  public int kept() {
    return stays.cardinality();
  }

  /// Whether a record without a value is among them.
  public boolean keepsTombstones() {
    return tombstones;
  }

  /// Writes the records that stay, as they lie behind the header of the new batch.
  ///
  /// @param sink stays open
  /// @return the header that belongs before them
  public BatchHeader write(OutputStream sink) throws IOException {
    boolean empty = stays.isEmpty();
    int gone = empty ? BatchHeader.COMPRESSION_MASK | BatchHeader.DELETE_HORIZON_BIT : 0;
    return write(
        sink, empty ? batch.maxTimestamp() : batch.baseTimestamp(), batch.attributes() & ~gone);
  }

  /// The same with a delete horizon: tombstones in it may go from that time on (KIP-534). The time
  /// takes the place of the base timestamp, and the records' timestamps are counted from it.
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

  /// Writes a record whose timestamp delta is larger by `shiftMs`; all else as it was.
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

  /// Counts what passes, and keeps its target open.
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

  /// A batch without records or producer that stands for offsets whose batches are gone, so that a
  /// log has no gaps and a missing batch is never taken for a compacted one.
  ///
  /// @param maxTimestampMs the largest timestamp of those batches, by which their segment ages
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
