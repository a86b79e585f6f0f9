package barnabas.log.compaction;

import barnabas.log.file.LogId;
import barnabas.log.file.LogTasks;
import barnabas.log.file.SegmentSwap;
import barnabas.record.BatchHeader;
import barnabas.record.MalformedBatchException;
import barnabas.record.RecordReader;
import barnabas.record.RecordSource;
import barnabas.record.UnusableCodecException;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds superseded records in linear time when the keys do not fit in memory. The key hashes and
/// offsets of all records are first partitioned by hash into a temporary file. Each partition is
/// then loaded into an [OffsetMap], and its superseded offsets are written to a second file, which
/// [SupersededOffsets] reads while the log is copied. Passed between the pass's loop and its disk
/// tasks.
///
/// There are at most 64 partitions. One that does not fit is read once for each piece that does, so
/// the reads grow quadratically beyond 64 times the map's capacity.
///
/// Both files are unlinked as soon as they are open, so a crash leaves nothing behind.
final class KeyPartitions {

  private static final int ENTRY_BYTES = 24;
  private static final int CHUNK_BYTES = 1024 * ENTRY_BYTES;
  private static final int PARTS_MAX = 64;

  private final LogId log;
  private final CompactorSettings settings;
  private final KeyHash hash = new KeyHash();
  private final Part[] parts;
  private final int shift;
  private final ArrayDeque<Slice> left = new ArrayDeque<>();
  private final List<SupersededOffsets.Run> runs = new ArrayList<>();
  private @Nullable DiskFile entries;
  private @Nullable DiskFile gone;
  private int chunkCount;
  private long goneBytes;
  private long mappedTo;
  private long keyCount;

  /// @param wanted into how many parts the keys are to be divided, about
  KeyPartitions(LogId log, CompactorSettings settings, long wanted) {
    this.log = log;
    this.settings = settings;
    int bits = 1;
    while (1 << bits < Math.min(wanted, PARTS_MAX)) {
      bits++;
    }
    this.shift = Long.SIZE - bits;
    this.parts = new Part[1 << bits];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = new Part();
      left.add(new Slice(parts[i], 0, 0));
    }
  }

  /// Divides the keys of a segment, the segments in their order.
  ///
  /// @param bytesMax about how many bytes to read
  /// @return whether the segment is over
  boolean divide(Folder folder, BatchCursor cursor, AbortedBatches aborted, int bytesMax)
      throws IOException {
    DiskFile file = entries == null ? nameless(folder, "keys") : entries;
    entries = file;
    int until = (int) Math.min((long) cursor.position() + bytesMax, Integer.MAX_VALUE);
    while (cursor.position() < until) {
      BatchHeader batch = cursor.next();
      if (batch == null) {
        return true;
      }
      try {
        if (KeyScan.hasKeys(batch) && !aborted.has(folder, batch)) {
          add(file, batch, cursor::recordBytes);
        }
      } catch (MalformedBatchException | UnusableCodecException unreadable) {
        throw cursor.unreadable(unreadable);
      }
      mappedTo = batch.nextOffset();
    }
    return false;
  }

  private void add(DiskFile file, BatchHeader batch, RecordSource bytes) throws IOException {

    try (RecordReader record = RecordReader.of(batch, bytes.open())) {
      while (record.next()) {
        if (record.hasKey()) {
          hash.take(record);
          Part part = parts[(int) (hash.high() >>> shift)];
          part.buffer.putLong(hash.high()).putLong(hash.low());
          part.buffer.putLong(record.offset());
          if (!part.buffer.hasRemaining()) {
            flush(file, part);
          }
        }
      }
    }
  }

  private void flush(DiskFile file, Part part) throws IOException {
    file.write((long) chunkCount * CHUNK_BYTES, part.buffer.flip());
    part.buffer = ByteBuffer.allocate(CHUNK_BYTES);
    part.chunks.add(chunkCount);
    chunkCount++;
  }

  /// Processes one part. Call it until none is left.
  ///
  /// @return whether that was the last one
  boolean settle(Folder folder) throws IOException {
    DiskFile output = gone == null ? nameless(folder, "gone") : gone;
    gone = output;
    Slice slice = left.removeFirst();
    OffsetMap latest =
        new OffsetMap(settings.mapBytes(), settings.mapLoad(), Math.max(1, slice.part.entries()));
    boolean fits = forEach(slice, latest::put);
    if (fits) {
      SupersededOffsets.Writer writer = new SupersededOffsets.Writer(output, goneBytes);
      forEach(
          slice,
          (high, low, offset) -> {
            if (latest.latest(high, low) > offset) {
              writer.add(offset);
            }
            return true;
          });
      SupersededOffsets.Run run = writer.end();
      goneBytes = run.toPosition();
      runs.add(run);
      keyCount += latest.keys();
    } else {
      left.addFirst(slice.half(1));
      left.addFirst(slice.half(0));
    }
    return left.isEmpty();
  }

  /// The superseded records, once all parts were processed. Valid until [#close].
  SupersededOffsets gone() {
    if (entries != null) {
      entries.close();
      entries = null;
    }
    DiskFile file = gone;
    if (file == null || !left.isEmpty()) {
      throw new IllegalStateException("not all key partitions have been processed");
    }
    return new SupersededOffsets(file, runs, mappedTo, keyCount);
  }

  /// @return false if the visitor wanted no more
  private boolean forEach(Slice slice, Visitor visitor) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    DiskFile file = entries;
    for (int number : slice.part.chunks) {
      if (file == null || file.read((long) number * CHUNK_BYTES, chunk.clear()) < CHUNK_BYTES) {
        throw new IOException("the temporary key file of log " + log + " is truncated");
      }
      if (!visit(slice, chunk.flip(), visitor)) {
        return false;
      }
    }
    return visit(slice, slice.part.buffer.duplicate().flip(), visitor);
  }

  private static boolean visit(Slice slice, ByteBuffer chunk, Visitor visitor) throws IOException {
    while (chunk.hasRemaining()) {
      long high = chunk.getLong();
      long low = chunk.getLong();
      long offset = chunk.getLong();
      boolean within = slice.holds(high);
      if (within && !visitor.entry(high, low, offset)) {
        return false;
      }
    }
    return true;
  }

  private DiskFile nameless(Folder folder, String name) throws IOException {
    String path = SegmentSwap.cleaned(log.folderName() + "/" + name);
    LogTasks.deleteIfThere(folder, path);
    DiskFile file = folder.open(path);
    folder.delete(path);
    return file;
  }

  /// Closes the files.
  void close() {
    if (entries != null) {
      entries.close();
      entries = null;
    }
    if (gone != null) {
      gone.close();
      gone = null;
    }
  }

  private interface Visitor {
    /// @return whether there should be more
    boolean entry(long high, long low, long offset) throws IOException;
  }

  /// The entries with a common hash prefix, in offset order.
  private static final class Part {
    private final List<Integer> chunks = new ArrayList<>();

    /// The entries that are not in a chunk yet.
    private ByteBuffer buffer = ByteBuffer.allocate(CHUNK_BYTES);

    long entries() {
      return chunks.size() * (long) (CHUNK_BYTES / ENTRY_BYTES) + buffer.position() / ENTRY_BYTES;
    }
  }

  /// The entries of a part whose hashes also share the suffix selected by `mask`.
  private record Slice(Part part, long mask, long end) {

    boolean holds(long high) {
      return (high & mask) == end;
    }

    /// One half of it: an ending that is one bit longer.
    Slice half(int bit) {
      return new Slice(part, mask << 1 | 1, end | (long) bit << Long.bitCount(mask));
    }
  }
}
