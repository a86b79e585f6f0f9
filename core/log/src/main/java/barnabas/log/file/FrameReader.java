package barnabas.log.file;

import barnabas.log.file.ExtentIndex.Extent;
import barnabas.wire.Reader;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads one segment's frames from the journal's files, and checks them. For use inside a disk
/// task.
///
/// A file may be freed and used again at any time, once its frames are sorted. A frame's header
/// names its log and its place, and has a checksum of its bytes, so no other bytes pass for it.
final class FrameReader {
  private static final Logger LOG = LoggerFactory.getLogger(FrameReader.class);

  private final Folder folder;
  private final LogId log;
  private final long segmentBase;
  private final CRC32C crc = new CRC32C();
  private ByteBuffer scratch = ByteBuffer.allocate(0);

  /// Whether an [UnreadableFrameException] counts as a missing frame.
  boolean skipsUnreadable;

  FrameReader(Folder folder, LogId log, long segmentBase) {
    this.folder = folder;
    this.log = log;
    this.segmentBase = segmentBase;
  }

  /// @param length the frame's probable length; a wrong one costs a second read
  record Wanted(Extent extent, int length) {
    DiskFile.Range range() {
      return new DiskFile.Range(
          JournalFiles.position(extent.address()), FrameHeader.BYTES + length);
    }
  }

  /// Receives the intact frames, in order.
  interface Visitor {
    /// @param bytes valid only during the call
    void frame(int position, ByteBuffer bytes) throws IOException;
  }

  /// Reads frames that lie in one file. They pass through one small buffer: a large one would
  /// survive garbage collections while it waits for the device.
  void read(List<Wanted> frames, Visitor visitor) throws IOException {
    String path = JournalFiles.path(frames.getFirst().extent.file());
    DiskFile file = folder.openIfExists(path);
    if (file == null) {
      return;
    }
    try {
      preload(file, frames);
      for (Wanted each : frames) {
        ByteBuffer bytes = readPreloaded(file, each.range());
        if (!isIntact(bytes, each.extent)) {
          bytes = readAgain(path, each.extent);
          if (!isIntact(bytes, each.extent)) {
            continue;
          }
        }
        // A truncation may have shortened the extent.
        int position = FrameHeader.read(bytes, 0).position();
        visitor.frame(position, bytes.slice(FrameHeader.BYTES, each.extent.end() - position));
      }
    } finally {
      file.close();
    }
  }

  /// Begins to load frames that lie in one file.
  void readAhead(List<Wanted> frames) throws IOException {
    if (folder.openIfExists(JournalFiles.path(frames.getFirst().extent.file()))
        instanceof DiskFile file) {
      file.readAhead(frames.stream().map(Wanted::range).toList());
      file.close();
    }
  }

  private static void preload(DiskFile file, List<Wanted> frames) {
    try {
      file.preload(frames.stream().map(Wanted::range).toList());
    } catch (IOException cause) {
      LOG.debug("{}: reading the frames one by one: {}", file.path(), cause.getMessage());
    }
  }

  private ByteBuffer readPreloaded(DiskFile file, DiskFile.Range range) {
    if (scratch.capacity() < range.size()) {
      scratch = ByteBuffer.allocate(Math.max(range.size(), 2 * scratch.capacity()));
    }
    try {
      file.readPreloaded(range.position(), scratch.clear().limit(range.size()));
      return scratch.flip();
    } catch (IOException cause) {
      LOG.debug("{}: reading a frame again: {}", file.path(), cause.getMessage());
      return Reader.NO_BYTES;
    }
  }

  /// Reads from the device. The page cache may be stale, since the journal's writes bypass it, and
  /// an error may have been that of another log's sector.
  private ByteBuffer readAgain(String path, Extent extent) throws IOException {
    DiskFile file = folder.openIfExists(path);
    if (file == null) {
      return Reader.NO_BYTES;
    }
    int position = JournalFiles.position(extent.address());
    try {
      ByteBuffer header = read(file, position, 0);
      return isOf(header, extent)
          ? read(file, position, FrameHeader.read(header, 0).length())
          : header;
    } catch (IOException cause) {
      // This fails too if the whole device does.
      read(file, position < file.size() / 2 ? file.size() - FrameHeader.BYTES : 0, 0);
      if (skipsUnreadable) {
        return Reader.NO_BYTES;
      }
      throw new UnreadableFrameException(path, position, cause);
    } finally {
      file.close();
    }
  }

  private static ByteBuffer read(DiskFile file, long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(FrameHeader.BYTES + length);
    file.readUncached(position, bytes);
    return bytes.flip();
  }

  private boolean isOf(ByteBuffer bytes, Extent extent) {
    if (bytes.limit() < FrameHeader.BYTES) {
      return false;
    }
    FrameHeader header = FrameHeader.read(bytes, 0);
    return header.log().equals(log)
        && header.segmentBase() == segmentBase
        && header.position() >= 0
        && header.position() < extent.end()
        && extent.end() <= header.end();
  }

  private boolean isIntact(ByteBuffer bytes, Extent extent) {
    if (!isOf(bytes, extent)) {
      return false;
    }
    FrameHeader header = FrameHeader.read(bytes, 0);
    return FrameHeader.BYTES + header.length() <= bytes.limit()
        && header.checksum()
            == FrameHeader.checksum(crc, bytes, FrameHeader.BYTES, header.length());
  }
}
