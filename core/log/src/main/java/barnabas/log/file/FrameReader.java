package barnabas.log.file;

import barnabas.log.file.ExtentIndex.Extent;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Reads one segment's frames from the journal's files, and checks them. For use inside a disk
/// task.
///
/// A file may be freed and used again at any time, once its frames are sorted. A frame's header
/// names its log and its place, and has a checksum of its bytes, so no other bytes pass for it. The
/// journal's direct writes drop the pages that they overlap from the page cache.
final class FrameReader {
  private final Folder folder;
  private final LogId log;
  private final long segmentBase;
  private final CRC32C crc = new CRC32C();
  private ByteBuffer scratch = ByteBuffer.allocate(0);

  FrameReader(Folder folder, LogId log, long segmentBase) {
    this.folder = folder;
    this.log = log;
    this.segmentBase = segmentBase;
  }

  /// @param length the frame's probable length; a wrong one costs a second read
  record Wanted(Extent extent, int length) {}

  /// Receives the intact frames, in order.
  interface Visitor {
    /// @param bytes valid only during the call
    void frame(int position, ByteBuffer bytes) throws IOException;
  }

  /// Reads frames that lie in one file.
  void read(List<Wanted> frames, Visitor visitor) throws IOException {
    DiskFile file = folder.openIfExists(JournalFiles.path(frames.getFirst().extent.file()));
    if (file == null) {
      return;
    }
    try {
      List<DiskFile.Piece> pieces = piecesOf(frames);
      file.read(pieces);
      for (int i = 0; i < frames.size(); i++) {
        Extent extent = frames.get(i).extent;
        ByteBuffer bytes = pieces.get(i).target().flip();
        if (!isIntact(bytes, extent)) {
          bytes = readAgain(file, extent);
          if (!isIntact(bytes, extent)) {
            continue;
          }
        }
        // A truncation may have shortened the extent.
        int position = FrameHeader.read(bytes, 0).position();
        visitor.frame(position, bytes.slice(FrameHeader.BYTES, extent.end() - position));
      }
    } finally {
      file.close();
    }
  }

  private List<DiskFile.Piece> piecesOf(List<Wanted> frames) {
    int bytes = frames.stream().mapToInt(each -> FrameHeader.BYTES + each.length).sum();
    if (scratch.capacity() < bytes) {
      scratch = ByteBuffer.allocate(bytes);
    }
    List<DiskFile.Piece> pieces = new ArrayList<>(frames.size());
    int at = 0;
    for (Wanted each : frames) {
      ByteBuffer target = scratch.slice(at, FrameHeader.BYTES + each.length);
      pieces.add(new DiskFile.Piece(JournalFiles.position(each.extent.address()), target));
      at += target.capacity();
    }
    return pieces;
  }

  private ByteBuffer readAgain(DiskFile file, Extent extent) throws IOException {
    ByteBuffer header = read(file, extent, 0);
    return isOf(header, extent) ? read(file, extent, FrameHeader.read(header, 0).length()) : header;
  }

  private static ByteBuffer read(DiskFile file, Extent extent, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(FrameHeader.BYTES + length);
    file.read(List.of(new DiskFile.Piece(JournalFiles.position(extent.address()), bytes)));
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
