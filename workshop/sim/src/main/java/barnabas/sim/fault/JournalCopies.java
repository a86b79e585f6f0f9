package barnabas.sim.fault;

import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.sim.cluster.StoredSlots;
import barnabas.sim.ports.SimMedium;
import barnabas.wire.Uuid;
import barnabas.world.Folder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Finds the groups of a journal that hold the only copy of a batch, by the layout in
/// docs/format/journal.md. Corruption there loses records, like corruption of a segment.
final class JournalCopies {
  private static final int GROUP_MAGIC = 0x424A_4752;
  private static final int HEADER_BYTES = 64;
  private static final int SEQUENCE_AT = 16;

  private JournalCopies() {}

  /// The indexes of the ring's sectors whose group holds the only copy of a batch.
  ///
  /// @param ring the ring without its headers
  static BitSet soleSectors(SimMedium medium, ByteBuffer ring) {
    int size = ring.remaining();
    ByteBuffer twice = ByteBuffer.allocate(2 * size).put(ring.duplicate()).put(ring.duplicate());
    StoredSlots slots = StoredSlots.of(medium);
    BitSet sectors = new BitSet();
    for (int at = 0; at < size; at += Folder.SECTOR_BYTES) {
      if (twice.getInt(at) == GROUP_MAGIC) {
        int length = Math.clamp(twice.getInt(at + 32), HEADER_BYTES, size);
        if (hasSoleCopy(medium, slots, twice.slice(at, length))) {
          for (int part = 0; part < length; part += Folder.SECTOR_BYTES) {
            sectors.set((at + part) % size / Folder.SECTOR_BYTES);
          }
        }
      }
    }
    return sectors;
  }

  /// The positions of a ring's groups, the newest first.
  static List<Integer> newestGroups(ByteBuffer ring) {
    return IntStream.iterate(
            0, at -> at + HEADER_BYTES <= ring.limit(), at -> at + Folder.SECTOR_BYTES)
        .filter(at -> ring.getInt(at) == GROUP_MAGIC)
        .boxed()
        .sorted(Comparator.comparingLong(at -> -ring.getLong(at + SEQUENCE_AT)))
        .toList();
  }

  /// The length of a group, without a part that wraps around.
  static int groupBytes(ByteBuffer ring, int at) {
    return Math.clamp(ring.getInt(at + 32), HEADER_BYTES, ring.limit() - at);
  }

  private static boolean hasSoleCopy(SimMedium medium, StoredSlots slots, ByteBuffer group) {
    for (int at = HEADER_BYTES; at + HEADER_BYTES <= group.limit(); ) {
      int length = group.getInt(at + 60);
      int stored = group.getInt(at + 40) == 0 ? length : group.getInt(at + 40);
      long base = group.getLong(at + 32);
      if (stored < 0 || stored > group.limit() || base < 0) {
        return false;
      }
      LogId log =
          new LogId(new Uuid(group.getLong(at + 8), group.getLong(at + 16)), group.getInt(at + 56));
      long end = (long) group.getInt(at + 44) + length;
      if (length > 0
          && (endsBefore(medium, LogFiles.segment(log, base), end)
              || slots.hasSmallLogBelow(log, end))) {
        return true;
      }
      at += HEADER_BYTES + Math.ceilDiv(stored, Long.BYTES) * Long.BYTES;
    }
    return false;
  }

  private static boolean endsBefore(SimMedium medium, String path, long position) {
    try {
      return medium.exists(path) && medium.size(path) < position;
    } catch (IOException cause) {
      throw new UncheckedIOException(cause);
    }
  }
}
