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
import java.util.List;
import java.util.stream.IntStream;

/// Finds the groups of a journal that hold the only copy of a batch, by the layout in
/// docs/format/journal.md. Corruption there loses records, like corruption of a segment.
final class JournalCopies {
  private static final int GROUP_MAGIC = 0x424A_4752;
  private static final int HEADER_BYTES = 64;
  private static final int SEQUENCE_AT = 16;

  private JournalCopies() {}

  /// The indexes of a journal file's sectors whose group holds the only copy of a batch.
  static BitSet soleSectors(SimMedium medium, ByteBuffer file) {
    StoredSlots slots = StoredSlots.of(medium);
    BitSet sectors = new BitSet();
    for (Group group : groups("", file)) {
      if (hasSoleCopy(medium, slots, file.slice(group.position(), group.bytes()))) {
        sectors.set(
            group.position() / Folder.SECTOR_BYTES,
            Math.ceilDiv(group.position() + group.bytes(), Folder.SECTOR_BYTES));
      }
    }
    return sectors;
  }

  /// The groups in a journal file, including those from an earlier use of the file.
  static List<Group> groups(String path, ByteBuffer file) {
    return IntStream.iterate(
            0, at -> at + HEADER_BYTES <= file.limit(), at -> at + Folder.SECTOR_BYTES)
        .filter(at -> file.getInt(at) == GROUP_MAGIC)
        .mapToObj(
            at ->
                new Group(
                    path,
                    at,
                    Math.clamp(file.getInt(at + 32), HEADER_BYTES, file.limit() - at),
                    file.getLong(at + SEQUENCE_AT)))
        .toList();
  }

  private static boolean hasSoleCopy(SimMedium medium, StoredSlots slots, ByteBuffer group) {
    for (int at = HEADER_BYTES; at + HEADER_BYTES <= group.limit(); ) {
      int length = group.getInt(at + 60) & 0xFF_FFFF;
      long base = group.getLong(at + 32);
      if (length > group.limit() || base < 0) {
        return false;
      }
      LogId log =
          new LogId(new Uuid(group.getLong(at + 8), group.getLong(at + 16)), group.getInt(at + 56));
      long end = (long) group.getInt(at + 44) + length;
      if (length > 0
          && (endsBefore(medium, LogFiles.segment(log, base), end)
              || hasExtents(medium, LogFiles.segment(log, base))
              || slots.hasSmallLogBelow(log, end))) {
        return true;
      }
      at += HEADER_BYTES + Math.ceilDiv(length, Long.BYTES) * Long.BYTES;
    }
    return false;
  }

  /// A start after a kill cuts such a segment's file back to its first extent.
  private static boolean hasExtents(SimMedium medium, String segment) {
    return medium.exists(segment.replaceFirst("\\.log$", ".extents"));
  }

  private static boolean endsBefore(SimMedium medium, String path, long position) {
    try {
      return medium.exists(path) && medium.size(path) < position;
    } catch (IOException cause) {
      throw new UncheckedIOException(cause);
    }
  }

  record Group(String path, int position, int bytes, long number) {}
}
