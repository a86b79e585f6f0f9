package barnabas.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// A stored batch with the offset, key hash and due time of each record, from which single records
/// can be served. Immutable.
///
/// It may cover only a part of a batch with very many records.
public final class IndexedBatch {
  /// A larger batch is not kept decompressed: it is served whole, and its dead letters have no
  /// copy. So this limit does not follow the heap.
  public static final int DECOMPRESSED_BYTES_MAX = 8 << 20;

  /// The header that says when a record is due: see [DueTime].
  private static final byte[] DUE_HEADER = DueTime.HEADER.getBytes(UTF_8);

  private static final int RECORDS_MAX = 1 << 16;

  /// The heap of one record's decoded headers, beyond their bytes.
  private static final int HEADERS_HEAP_BYTES_MAX = 2 << 20;

  private static final int INDEX_BYTES_PER_RECORD = 24;
  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private final RecordBatch batch;
  private final @Nullable ByteBuffer plain;
  private final int[] offsetDeltas;

  /// The records' positions in [#plain], and the last one's end.
  private final int[] starts;

  private final long @Nullable [] keyHashes;
  private long @Nullable [] dueMs;
  private final long firstOffset;
  private long endOffset;
  private int count;

  /// @param fromOffset the first offset that it must cover
  /// @param hashKeys whether [#keyHash] is needed
  /// @param readsTimes whether [#dueMs] is needed
  /// @throws MalformedBatchException if the batch is damaged
  public IndexedBatch(RecordBatch batch, long fromOffset, boolean hashKeys, boolean readsTimes) {
    this.batch = batch;
    plain = decompressed(batch);
    int capacity = Math.clamp(batch.recordCount(), 0, RECORDS_MAX);
    offsetDeltas = new int[capacity];
    starts = new int[capacity + 1];
    keyHashes = hashKeys ? new long[capacity] : null;
    firstOffset =
        batch.recordCount() > RECORDS_MAX
            ? Math.max(fromOffset, batch.baseOffset())
            : batch.baseOffset();
    endOffset = batch.nextOffset();
    try (RecordInput input =
        plain == null
            ? RecordInput.of(batch.compression(), ByteInput.of(batch.recordBytes()), Long.MAX_VALUE)
            : RecordInput.of(plain)) {
      index(input, hashKeys || readsTimes);
    }
  }

  public RecordBatch batch() {
    return batch;
  }

  /// The first offset that it covers.
  public long firstOffset() {
    return firstOffset;
  }

  /// The offset after those that it covers.
  public long endOffset() {
    return endOffset;
  }

  public int count() {
    return count;
  }

  public long offset(int index) {
    return batch.baseOffset() + offsetDeltas[index];
  }

  /// The index of the first record with this offset or a later one.
  public int indexOf(long offset) {
    int delta = (int) Math.max(0, offset - batch.baseOffset());
    if (delta < count && offsetDeltas[delta] == delta) {
      return delta;
    }
    int found = Arrays.binarySearch(offsetDeltas, 0, count, delta);
    return found < 0 ? -found - 1 : found;
  }

  public boolean has(long offset) {
    int index = indexOf(offset);
    return index < count && offset(index) == offset;
  }

  /// 0 for a record without a key, or if keys were not hashed. Hashes are stored, so the function
  /// must not change.
  public long keyHash(int index) {
    return keyHashes == null ? 0 : keyHashes[index];
  }

  /// As [DueTime#parse] gives it; 0 for a record without that header.
  public long dueMs(int index) {
    return dueMs == null ? 0 : dueMs[index];
  }

  public long heapBytes() {
    long decompressed =
        plain == null || batch.compression() == Compression.NONE ? 0 : plain.array().length;
    return batch.sizeInBytes() + decompressed + (long) INDEX_BYTES_PER_RECORD * offsetDeltas.length;
  }

  /// A batch with at least these records, at their offsets: the original, unless a copy is smaller.
  public ByteBuffer with(BitSet indexes) {
    int size = sizeOf(indexes);
    return plain == null || size >= batch.sizeInBytes()
        ? batch.bytes()
        : copy(plain, indexes, size);
  }

  /// The same batch with only some records, without key hashes and due times; null if it is too
  /// large to be kept decompressed.
  public @Nullable IndexedBatch only(BitSet indexes) {
    return plain == null
        ? null
        : new IndexedBatch(RecordBatch.at(copy(plain, indexes, sizeOf(indexes))), 0, false, false);
  }

  /// One record; null if the batch is too large to be kept decompressed, or the record has too many
  /// headers.
  public @Nullable Record record(int index) {
    if (plain == null) {
      return null;
    }
    var only = new BitSet();
    only.set(index);
    int size = BatchHeader.HEADER_BYTES + starts[index + 1] - starts[index];
    try (var records =
        new BoundedRecords(
            RecordBatch.at(copy(plain, only, size)), size + HEADERS_HEAP_BYTES_MAX)) {
      Record record = records.next();
      return BoundedRecords.skipReason(record.headers()) == null ? record : null;
    }
  }

  private int sizeOf(BitSet indexes) {
    int size = BatchHeader.HEADER_BYTES;
    for (int i = indexes.nextSetBit(0); i >= 0; i = indexes.nextSetBit(i + 1)) {
      size += starts[i + 1] - starts[i];
    }
    return size;
  }

  private ByteBuffer copy(ByteBuffer records, BitSet indexes, int size) {
    ByteBuffer copy = ByteBuffer.allocate(size).put(batch.headerBytes());
    for (int from = indexes.nextSetBit(0); from >= 0; ) {
      int until = indexes.nextClearBit(from);
      copy.put(records.slice(starts[from], starts[until] - starts[from]));
      from = indexes.nextSetBit(until);
    }
    copy.flip()
        .putInt(BatchHeader.LENGTH, size - BatchHeader.PREFIX_BYTES)
        .putShort(
            BatchHeader.ATTRIBUTES, (short) (batch.attributes() & ~BatchHeader.COMPRESSION_MASK))
        .putInt(BatchHeader.RECORD_COUNT, indexes.cardinality());
    RecordBatch.at(copy).stampCrc();
    return copy;
  }

  private static @Nullable ByteBuffer decompressed(RecordBatch batch) {
    try {
      return batch.compression().decompress(batch.recordBytes(), DECOMPRESSED_BYTES_MAX).slice();
    } catch (OversizedBatchException _) {
      return null;
    }
  }

  private void index(RecordInput input, boolean readsFields) {
    for (int left = batch.recordCount(); left > 0; left--) {
      long start = input.position();
      int length = input.varint();
      long end = input.position() + length;
      input.int8();
      input.varlong();
      int offsetDelta = input.varint();
      long offset = batch.baseOffset() + offsetDelta;
      if (count == offsetDeltas.length) {
        endOffset = offset;
        return;
      }
      if (offset >= firstOffset) {
        offsetDeltas[count] = offsetDelta;
        starts[count] = (int) start;
        starts[count + 1] = (int) end;
        if (readsFields) {
          readFields(input);
        }
        count++;
      }
      if (end < input.position()) {
        throw new MalformedBatchException("a record's size does not match its length field");
      }
      input.skip((int) (end - input.position()));
    }
  }

  private void readFields(RecordInput input) {
    int keyBytes = input.varint();
    if (keyHashes != null && keyBytes >= 0) {
      long hash = FNV_BASIS;
      for (int i = 0; i < keyBytes; i++) {
        hash = (hash ^ (input.int8() & 0xff)) * FNV_PRIME;
      }
      keyHashes[count] = hash == 0 ? 1 : hash;
    } else {
      input.skip(Math.max(0, keyBytes));
    }
    input.skip(Math.max(0, input.varint()));
    for (int headers = input.varint(); headers > 0; headers--) {
      boolean isDue = isDueHeader(input);
      int valueBytes = input.varint();
      if (isDue) {
        dueMs = dueMs == null ? new long[offsetDeltas.length] : dueMs;
        dueMs[count] = readDue(input, valueBytes);
      } else {
        input.skip(Math.max(0, valueBytes));
      }
    }
  }

  private static boolean isDueHeader(RecordInput input) {
    int nameBytes = input.varint();
    if (nameBytes != DUE_HEADER.length) {
      input.skip(nameBytes);
      return false;
    }
    boolean same = true;
    for (byte expected : DUE_HEADER) {
      int given = input.int8();
      same &= (given >= 'A' && given <= 'Z' ? given + ('a' - 'A') : given) == expected;
    }
    return same;
  }

  private static long readDue(RecordInput input, int valueBytes) {
    if (valueBytes > DueTime.BYTES_MAX) {
      input.skip(valueBytes);
      return DueTime.INVALID;
    }
    byte[] value = new byte[Math.max(0, valueBytes)];
    for (int i = 0; i < value.length; i++) {
      value[i] = input.int8();
    }
    return DueTime.parse(value);
  }
}
