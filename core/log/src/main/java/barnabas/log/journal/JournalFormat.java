package barnabas.log.journal;

import barnabas.log.file.FrameHeader;
import barnabas.log.file.LogId;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.Uuid;
import barnabas.wire.Writer;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The encoding of the journal (see `docs/format/journal.md`). Numbers are big-endian.
///
/// A *group* is one write, with a *frame* for each append. Its header holds its run id, group
/// number and address, and frame checksums are masked with the first two. Stale data in a file that
/// is used again, and misdirected writes, are therefore never accepted as valid.
public final class JournalFormat {
  /// The file with the journal's header. Earlier releases look for it under this name.
  public static final String FILE = "journal.ring";

  /// The [barnabas.world.EndMark] with the number of the next group.
  static final String END_FILE = "journal.end";

  static final int GROUP_HEAD_BYTES = 64;

  /// The size of the two copies of the journal's header, which take one sector each.
  public static final int HEADS_BYTES = 2 * Folder.SECTOR_BYTES;

  static final int FRAME_ALIGNMENT = 8;

  /// The header version written by release 0.1.
  static final int FIRST_VERSION = 1;

  /// The header version of a journal of many files.
  static final int VERSION = 6;

  static final int GROUP_VERSION = 3;

  private static final int CLEAN = 1;
  private static final int FINALIZED = 2;

  /// The log of a frame that only fills a gap in its group.
  static final LogId NO_LOG = new LogId(new Uuid(0, 0), 0);

  private static final int HEAD_MAGIC = 0x424A_4844;
  private static final int GROUP_MAGIC = 0x424A_4752;
  private static final int TAGS_POSITION = 72;

  /// Shared and never changed: direct memory is freed only by a collection. A group waits behind
  /// one write of this size, which takes 1 ms on a small cloud volume.
  private static final ByteBuffer ZEROS = Folder.alignedBuffer(128 << 10);

  private JournalFormat() {}

  /// Writes zeros into whole sectors of a file. For use inside a disk task.
  static void zeroFill(DiskFile file, long from, long to) throws IOException {
    for (long at = from; at < to; at += ZEROS.capacity()) {
      file.write(at, ZEROS.slice(0, (int) Math.min(ZEROS.capacity(), to - at)));
    }
  }

  /// Rounds up to whole sectors.
  static long roundUpToSectors(long bytes) {
    return (bytes + Folder.SECTOR_BYTES - 1) & -Folder.SECTOR_BYTES;
  }

  /// The bytes of a frame with its head and padding.
  static int frameBytes(int length) {
    return FrameHeader.BYTES + ((length + FRAME_ALIGNMENT - 1) & -FRAME_ALIGNMENT);
  }

  /// The size of a group with so many bytes of frames.
  static long groupBytes(long framesBytes) {
    return roundUpToSectors(GROUP_HEAD_BYTES + framesBytes);
  }

  /// Encodes the journal's header into `sector`, a buffer of one sector.
  static void putHead(ByteBuffer sector, JournalHeader head) {
    sector.clear().put(0, ZEROS, 0, Folder.SECTOR_BYTES);
    sector.putInt(0, HEAD_MAGIC);
    sector.putInt(8, head.version());
    sector.putInt(12, (head.clean() ? CLEAN : 0) | (head.finalized() ? FINALIZED : 0));
    sector.putLong(16, head.generation());
    sector.putLong(24, head.runId());
    sector.putLong(32, head.capacityBytes());
    sector.putLong(40, head.basePosition());
    sector.putLong(48, head.startGroup());
    sector.putLong(56, head.startPosition());
    sector.putInt(64, head.groupBytesMax());
    if (head.version() != FIRST_VERSION) {
      sector.putInt(68, head.groupVersion());
      Writer tags = new Writer();
      tags.unknownTags(head.tags());
      sector.put(TAGS_POSITION, tags.toBuffer(), 0, tags.size());
    }
    sector.putInt(4, FrameHeader.checksum(new CRC32C(), sector, 8, Folder.SECTOR_BYTES - 8));
  }

  /// Reads the header at `offset`; null if it is corrupt.
  ///
  /// @throws UnknownFormatException if it is intact but has an unsupported version
  static @Nullable JournalHeader head(ByteBuffer buffer, int offset) throws UnknownFormatException {
    ByteBuffer sector = buffer.slice(offset, Folder.SECTOR_BYTES);
    boolean valid =
        sector.getInt(0) == HEAD_MAGIC
            && sector.getInt(4)
                == FrameHeader.checksum(new CRC32C(), sector, 8, Folder.SECTOR_BYTES - 8);
    if (!valid) {
      return null;
    }
    int version = sector.getInt(8);
    UnknownFormatException.check(FILE, version, FIRST_VERSION, VERSION);
    int groupVersion = version == FIRST_VERSION ? RingFormat.GROUP_VERSION : sector.getInt(68);
    UnknownFormatException.check(
        FILE + ": a group", groupVersion, RingFormat.GROUP_VERSION, GROUP_VERSION);
    try {
      JournalHeader head = fields(sector, version, groupVersion);
      return head.isPossible() ? head : null;
    } catch (MalformedMessageException _) {
      return null;
    }
  }

  private static JournalHeader fields(ByteBuffer sector, int version, int groupVersion) {
    return new JournalHeader(
        version,
        groupVersion,
        sector.getLong(16),
        sector.getLong(24),
        sector.getLong(32),
        sector.getLong(40),
        sector.getLong(48),
        sector.getLong(56),
        sector.getInt(64),
        (sector.getInt(12) & CLEAN) != 0,
        (sector.getInt(12) & FINALIZED) != 0,
        version == FIRST_VERSION
            ? List.of()
            : new Reader(sector.slice(TAGS_POSITION, Folder.SECTOR_BYTES - TAGS_POSITION))
                .unknownTags());
  }

  static void putGroupHead(CRC32C crc, ByteBuffer buffer, GroupHeader head) {
    buffer.putInt(0, GROUP_MAGIC);
    buffer.putLong(8, head.runId);
    buffer.putLong(16, head.group);
    buffer.putLong(24, head.position);
    buffer.putInt(32, head.length);
    buffer.putInt(36, head.frameCount);
    buffer.putLong(40, head.overlapped);
    buffer.putLong(48, head.fileBytes);
    buffer.putLong(56, 0);
    buffer.putInt(4, FrameHeader.checksum(crc, buffer, 8, GROUP_HEAD_BYTES - 8));
  }

  /// Reads the group header at `offset`; null if there is no intact one.
  static @Nullable GroupHeader groupHead(CRC32C crc, ByteBuffer buffer, int offset) {
    boolean valid =
        buffer.getInt(offset) == GROUP_MAGIC
            && buffer.getInt(offset + 4)
                == FrameHeader.checksum(crc, buffer, offset + 8, GROUP_HEAD_BYTES - 8);
    if (!valid) {
      return null;
    }
    return new GroupHeader(
        buffer.getLong(offset + 8),
        buffer.getLong(offset + 16),
        buffer.getLong(offset + 24),
        buffer.getInt(offset + 32),
        buffer.getInt(offset + 36),
        buffer.getLong(offset + 40),
        buffer.getLong(offset + 48));
  }

  /// Appends a frame of so many bytes that belongs to no log.
  static void putPadding(CRC32C crc, ByteBuffer buffer, int bytes, int mask) {
    int offset = buffer.position();
    buffer.put(ZEROS.slice(0, bytes));
    int length = bytes - FrameHeader.BYTES;
    int checksum = FrameHeader.checksum(crc, buffer, offset + FrameHeader.BYTES, length);
    new FrameHeader(checksum, NO_LOG, 0, 0, 0, 0, 0, 0, length).write(crc, buffer, offset);
    buffer.putInt(offset, buffer.getInt(offset) ^ mask);
  }

  /// Reads the frame header at `offset`; null if it is damaged.
  static @Nullable FrameHeader frame(CRC32C crc, ByteBuffer buffer, int offset, GroupHeader head) {
    int expected = FrameHeader.ownChecksum(crc, buffer, offset) ^ mask(head.runId, head.group);
    return buffer.getInt(offset) == expected ? FrameHeader.read(buffer, offset) : null;
  }

  /// The mask for the checksums of a group's frames.
  static int mask(long runId, long group) {
    long mixed = (runId ^ group) * 0x9E37_79B9_7F4A_7C15L;
    return (int) (mixed >>> 32);
  }

  /// The header of a group.
  ///
  /// @param group the group number
  /// @param position its address
  /// @param length bytes of header and frames, excluding the padding to whole sectors
  /// @param overlapped the number of earlier groups that were not known to be durable when this
  ///   group's write began
  /// @param fileBytes the size of its file; 0 in a ring
  record GroupHeader(
      long runId,
      long group,
      long position,
      int length,
      int frameCount,
      long overlapped,
      long fileBytes) {
    GroupHeader(long runId, long group, long position, int length, int frameCount) {
      this(runId, group, position, length, frameCount, 0, 0);
    }
  }
}
