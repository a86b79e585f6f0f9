package barnabas.log.file;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// A chunk of a file that is being copied to another log directory. For use inside disk tasks.
///
/// @param changedMs the file's modification time, which retention uses if records have no
///   timestamps; -1 if irrelevant
public record FileChunk(String path, int position, ByteBuffer bytes, long changedMs) {
  /// A chunk that is built in memory.
  public FileChunk(String path, int position, ByteBuffer bytes) {
    this(path, position, bytes, -1);
  }

  /// Reads as much of a range as exists. Bytes missing from a damaged file are missing from its
  /// copy too.
  public static FileChunk read(Folder folder, String path, int from, int to) throws IOException {
    if (!folder.exists(path)) {
      return new FileChunk(path, from, ByteBuffer.allocate(0));
    }
    DiskFile file = folder.open(path);
    try {
      ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(file.size() - from, 0, to - from));
      file.read(from, bytes);
      return new FileChunk(path, from, bytes.flip(), folder.times(path).changedMs());
    } finally {
      file.close();
    }
  }

  /// The same for a segment, whose bytes may be in the journal.
  public static FileChunk readSegment(Folder folder, LogId log, long base, int from, int to)
      throws IOException {
    String path = LogFiles.segment(log, base);
    if (!folder.exists(path)) {
      return new FileChunk(path, from, ByteBuffer.allocate(0));
    }
    try (SegmentFile segment = SegmentFile.open(folder, log, base)) {
      ByteBuffer bytes =
          ByteBuffer.allocate(Math.clamp((long) segment.size() - from, 0, to - from));
      segment.read(from, bytes);
      return new FileChunk(path, from, bytes.flip(), segment.times().changedMs());
    }
  }

  /// Writes each piece as the end of its file, and syncs the files but not their folder. A file
  /// that ends before its piece is left unchanged.
  ///
  /// @return the total size of the pieces
  public static long writeAll(Folder folder, List<FileChunk> pieces) throws IOException {
    long written = 0;
    try (SyncBatch syncs = new SyncBatch(folder)) {
      for (FileChunk piece : pieces) {
        piece.write(folder, syncs.open(piece.path));
        written += piece.bytes.remaining();
      }
      syncs.sync();
    }
    return written;
  }

  /// Reads the range of each piece from the files, and describes the first difference, if any.
  public static Optional<String> difference(Folder folder, List<FileChunk> pieces)
      throws IOException {
    for (FileChunk piece : pieces) {
      int to = piece.position + piece.bytes.remaining();
      int at = read(folder, piece.path, piece.position, to).bytes.mismatch(piece.bytes);
      if (at >= 0) {
        return Optional.of(
            "the copy of " + piece.path + " differs at byte " + (piece.position + at));
      }
    }
    return Optional.empty();
  }

  private void write(Folder folder, DiskFile file) throws IOException {
    long size = file.size();
    if (size < position) {
      // A hole would hide that bytes are missing.
      return;
    }
    if (size > position) {
      file.resize(position);
    }
    if (bytes.hasRemaining()) {
      file.write(position, bytes.duplicate());
    }
    if (changedMs >= 0) {
      folder.setChanged(path, changedMs);
    }
  }
}
