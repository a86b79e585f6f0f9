package barnabas.log.recovery;

import barnabas.log.file.ExtentIndex;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.SegmentFile;
import barnabas.log.journal.JournalFrame;
import barnabas.wire.Reader;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/// Adds replayed frames to their segments. For use inside a disk task.
///
/// A frame after the end of its segment's file becomes an extent, and stays in the journal. One
/// within the file is written there, since the file's bytes may not be synced. So is each frame of
/// an earlier release's ring.
///
/// The journal interleaves the batches of all logs. Opening a file for each batch would take most
/// of a start, so batches are collected by segment, and several segments are then written at a
/// time.
final class ReplayedWrites {

  private static final int GATHERED_BYTES_MAX = 8 << 20;

  /// The heap that a [Piece] or an extent takes beside its bytes.
  private static final int OVERHEAD_BYTES = 48;

  private final Folder folder;
  private final Map<Name, Target> targets = new LinkedHashMap<>();
  private int gatheredBytes;

  ReplayedWrites(Folder folder) {
    this.folder = folder;
  }

  /// Adds a frame if its segment exists, now or when [#finish] is called.
  void add(JournalFrame frame, ByteBuffer bytes) throws IOException {
    if (gatheredBytes > GATHERED_BYTES_MAX) {
      finish();
    }
    var name = new Name(frame.log(), frame.segmentBaseOffset());
    Target target = targets.get(name);
    if (target == null) {
      target = new Target(name, fileBytes(name));
      targets.put(name, target);
    }
    int end = frame.position() + frame.length();
    if (target.fileBytes < 0 || end <= target.extentsEnd) {
      return;
    }
    gatheredBytes += OVERHEAD_BYTES;
    if (frame.address() < 0 || frame.position() < target.fileBytes) {
      gatheredBytes += bytes.remaining();
      target.pieces.add(
          new Piece(frame.position(), ByteBuffer.allocate(bytes.remaining()).put(bytes).flip()));
    } else {
      target.extentsFrom = target.extents.isEmpty() ? frame.position() : target.extentsFrom;
      target.extents.add(new ExtentIndex.Extent(end, frame.address()));
      target.extentsEnd = end;
    }
  }

  /// Writes the collected frames.
  void finish() throws IOException {
    folder.forEach(
        targets.values().stream()
            .filter(each -> !each.pieces.isEmpty() || !each.extents.isEmpty())
            .toList(),
        this::write);
    gatheredBytes = 0;
  }

  /// The size of a segment's file; -1 if there is none.
  private int fileBytes(Name name) throws IOException {
    if (!folder.exists(LogFiles.segment(name.log, name.base))) {
      return -1;
    }
    try (SegmentFile file = SegmentFile.open(folder, name.log, name.base)) {
      file.distrustSorted();
      return file.fileBytes();
    }
  }

  private void write(Target target) throws IOException {
    DiskFile file = folder.open(LogFiles.segment(target.name.log, target.name.base));
    try {
      List<Piece> all = target.pieces;
      int first = 0;
      for (int next = 1; next <= all.size(); next++) {
        if (next == all.size() || all.get(next).position != all.get(next - 1).end()) {
          file.write(all.get(first).position, join(all.subList(first, next)));
          first = next;
        }
      }
      if (!target.extents.isEmpty()) {
        var entries = ByteBuffer.allocate(target.extents.size() * ExtentIndex.ENTRY_BYTES);
        var crc = new CRC32C();
        target.extents.forEach(each -> each.write(crc, entries));
        try (var segment =
            SegmentFile.of(folder, target.name.log, target.name.base, file, Reader.NO_BYTES)) {
          segment.storeExtents(target.extentsFrom, entries.flip());
        }
      }
    } finally {
      file.close();
    }
    target.pieces.clear();
    target.extents.clear();
  }

  private static ByteBuffer join(List<Piece> adjacent) {
    var bytes = ByteBuffer.allocate(adjacent.getLast().end() - adjacent.getFirst().position);
    adjacent.forEach(piece -> bytes.put(piece.bytes));
    return bytes.flip();
  }

  private record Name(LogId log, long base) {}

  /// A segment, and its frames that are not written yet.
  private static final class Target {
    private final Name name;
    private final int fileBytes;
    private final List<Piece> pieces = new ArrayList<>(0);
    private final List<ExtentIndex.Extent> extents = new ArrayList<>(0);
    private int extentsFrom;

    /// A damaged group's frames may be visited twice.
    private int extentsEnd;

    Target(Name name, int fileBytes) {
      this.name = name;
      this.fileBytes = fileBytes;
    }
  }

  /// The bytes of one frame, and their position in their file.
  private record Piece(int position, ByteBuffer bytes) {
    int end() {
      return position + bytes.limit();
    }
  }
}
