package barnabas.host.disk;

import barnabas.world.DeviceModel.Kind;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;

/// Decides how the frames of one log are read from the journal's files, where they lie between
/// those of other logs. Shared by a directory's threads; guarded by itself.
///
/// A volume that allows 3,000 operations a second gives 6 MB/s in reads of 2 KiB. So while the
/// readers together want much of a file, it is read in large chunks, and they share those through
/// the page cache. While they want little, only their frames are read.
final class ScatteredReads {
  private static final int CHUNK_BYTES = 256 << 10;
  private static final int FILES_MAX = 64;

  /// The page cache is trusted for this long, and readers count as active.
  private static final long RECENT_NANOS = 10_000_000_000L;

  private final LinkedHashMap<String, Use> files = new LinkedHashMap<>();

  record Range(long position, int size) {}

  /// Returns the ranges that the caller must bring into the page cache.
  ///
  /// @param cold receives the pieces that must be read from the device one by one
  synchronized List<Range> plan(
      String path, List<DiskFile.Piece> pieces, List<DiskFile.Piece> cold) {
    long nowNanos = System.nanoTime();
    files.values().removeIf(each -> nowNanos - each.usedNanos > RECENT_NANOS);
    if (files.size() == FILES_MAX && !files.containsKey(path)) {
      files.pollFirstEntry();
    }
    Use use = files.computeIfAbsent(path, _ -> new Use());
    use.usedNanos = nowNanos;
    for (DiskFile.Piece each : pieces) {
      use.costBytes += Math.max(each.target().remaining(), IoBudget.OPERATION_BYTES);
      use.wanted.set(firstChunk(each));
    }
    // The first reader of a file can't tell yet whether others will follow.
    boolean isDense = files.values().stream().anyMatch(Use::isDense);
    BitSet due = new BitSet();
    for (DiskFile.Piece each : pieces) {
      int end = (int) Math.ceilDiv(each.position() + each.target().remaining(), CHUNK_BYTES);
      if (use.loaded.nextClearBit(firstChunk(each)) >= end) {
        continue;
      } else if (isDense) {
        due.set(firstChunk(each), end);
      } else {
        cold.add(each);
      }
    }
    due.andNot(use.loaded);
    use.loaded.or(due);
    List<Range> ranges = new ArrayList<>();
    for (int from = due.nextSetBit(0); from >= 0; from = due.nextSetBit(due.nextClearBit(from))) {
      ranges.add(
          new Range((long) from * CHUNK_BYTES, (due.nextClearBit(from) - from) * CHUNK_BYTES));
    }
    return ranges;
  }

  /// Lets the device work on several small reads at a time, which plain reads would not.
  static void readTogether(HostDisk disk, HostFile file, List<DiskFile.Piece> cold)
      throws IOException {
    int atOnce = disk.budget.pieceBytes(Disk.Priority.BACKGROUND) / IoBudget.OPERATION_BYTES;
    for (int from = 0; from < cold.size(); from += atOnce) {
      List<DiskFile.Piece> some = cold.subList(from, Math.min(cold.size(), from + atOnce));
      disk.budget.spend(
          Kind.READ,
          some.stream().mapToLong(each -> each.target().remaining()).sum(),
          () -> {
            some.forEach(
                each ->
                    disk.optimizations.prefetch(
                        file.name(), each.position(), each.target().remaining()));
            return file.readAll(some);
          });
    }
  }

  private static int firstChunk(DiskFile.Piece piece) {
    return (int) (piece.position() / CHUNK_BYTES);
  }

  /// The recent reads of one file, in chunks.
  private static final class Use {
    final BitSet wanted = new BitSet();
    final BitSet loaded = new BitSet();

    /// The cost of the wanted pieces if each were read alone.
    long costBytes;

    long usedNanos;

    boolean isDense() {
      return costBytes >= (long) wanted.cardinality() * CHUNK_BYTES;
    }
  }
}
