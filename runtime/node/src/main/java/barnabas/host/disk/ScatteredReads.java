package barnabas.host.disk;

import barnabas.world.Disk;
import barnabas.world.DiskFile.Range;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;

/// Decides how the frames of one log are read from the journal's files, where they lie between
/// those of other logs. Shared by a directory's threads.
///
/// A volume that allows 3,000 operations a second gives 6 MB/s in reads of 2 KiB. So while the
/// readers together want much of a file, it is read in large chunks, and they share those through
/// the page cache. While they want little, only their frames are read.
final class ScatteredReads {
  private static final int CHUNK_BYTES = 128 << 10;
  private static final int FILES_MAX = 64;

  /// The sorter shares the volume with the journal, which takes much of its bandwidth and few of
  /// its operations. So an operation costs the sorter less than it costs a consumer.
  private static final int SORTER_OPERATION_BYTES = IoBudget.OPERATION_BYTES / 4;

  /// The page cache is trusted for this long, and readers count as active.
  private static final long RECENT_NANOS = 10_000_000_000L;

  private final LinkedHashMap<String, Use> files = new LinkedHashMap<>();

  /// Notes the pieces of a read. Those of a read-ahead don't count, since their read follows.
  synchronized void want(String path, List<Range> pieces) {
    pieces.forEach(useOf(path).of(IoBudget.priority())::add);
  }

  /// Has the chunks around the pieces loaded, if that pays. A reader waits for the chunks that
  /// another one is loading, since its own small reads would split the large ones.
  ///
  /// @param loader brings a range of the file into the page cache
  /// @return the pieces that must be read from the device one by one
  List<Range> load(String path, List<Range> pieces, Folder.Action<Range> loader)
      throws IOException {
    Use use;
    boolean isDense;
    synchronized (this) {
      Disk.Priority priority = IoBudget.priority();
      use = useOf(path);

      // The first reader of a file can't tell yet whether others will follow.
      isDense = files.values().stream().anyMatch(each -> each.of(priority).isDense());
    }
    if (!isDense) {
      BitSet loaded = use.loaded;
      return pieces.stream()
          .filter(each -> loaded.nextClearBit(firstChunk(each)) < endChunk(each))
          .toList();
    }
    BitSet due = new BitSet();
    pieces.forEach(each -> due.set(firstChunk(each), endChunk(each)));
    due.andNot(use.loaded);
    if (due.isEmpty()) {
      return List.of();
    }
    synchronized (use) {
      due.andNot(use.loaded);
      for (int from = due.nextSetBit(0); from >= 0; from = due.nextSetBit(due.nextClearBit(from))) {
        loader.run(
            new Range((long) from * CHUNK_BYTES, (due.nextClearBit(from) - from) * CHUNK_BYTES));
      }
      due.or(use.loaded);
      use.loaded = due;
    }
    return List.of();
  }

  private Use useOf(String path) {
    long nowNanos = System.nanoTime();
    files.values().removeIf(each -> nowNanos - each.usedNanos > RECENT_NANOS);
    if (files.size() == FILES_MAX && !files.containsKey(path)) {
      files.pollFirstEntry();
    }
    Use use = files.computeIfAbsent(path, _ -> new Use());
    use.usedNanos = nowNanos;
    return use;
  }

  private static int firstChunk(Range piece) {
    return (int) (piece.position() / CHUNK_BYTES);
  }

  private static int endChunk(Range piece) {
    return (int) Math.ceilDiv(piece.end(), CHUNK_BYTES);
  }

  /// The recent reads of one file.
  private static final class Use {
    final Demand sorter = new Demand(SORTER_OPERATION_BYTES);
    final Demand readers = new Demand(IoBudget.OPERATION_BYTES);
    long usedNanos;

    /// The chunks in the page cache. It is replaced under this object's lock, and never changed.
    volatile BitSet loaded = new BitSet();

    Demand of(Disk.Priority priority) {
      // The sorter reads all logs, which says nothing about the consumers.
      return priority == Disk.Priority.FLUSH ? sorter : readers;
    }
  }

  /// The chunks that were wanted. Guarded by the [ScatteredReads].
  private static final class Demand {
    final BitSet wanted = new BitSet();

    /// The cost of the wanted pieces if each were read alone.
    long costBytes;

    private final int operationBytes;

    Demand(int operationBytes) {
      this.operationBytes = operationBytes;
    }

    void add(Range piece) {
      costBytes += Math.max(piece.size(), operationBytes);
      wanted.set(firstChunk(piece), endChunk(piece));
    }

    /// Not quite all bytes of the chunks are ever wanted, since groups have headers and padding.
    boolean isDense() {
      return costBytes > 0 && costBytes >= (long) wanted.cardinality() * CHUNK_BYTES * 3 / 4;
    }
  }
}
