package barnabas.chaos.fault;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads a segment of a cleanly stopped log directory: its file, and then its extents in the
/// journal. It follows docs/format/log.md, and shares no code with the broker.
final class SegmentBytes {
  private static final long ADDRESSES_PER_FILE = 64 << 20;

  // Positions in an entry of the extents.
  private static final int ADDRESS = 4;
  private static final int ENTRY_BYTES = 16;

  // Positions in a frame.
  private static final int SEGMENT_POSITION = 44;
  private static final int FRAME_HEAD_BYTES = 64;

  private SegmentBytes() {}

  static ByteBuffer read(Path segment) throws IOException {
    var bytes = new ByteArrayOutputStream();
    Files.copy(segment, bytes);
    Path index = Path.of(segment.toString().replaceFirst("\\.log$", ".extents"));
    var entries = ByteBuffer.wrap(Files.exists(index) ? Files.readAllBytes(index) : new byte[0]);
    for (int at = 0; at < entries.limit(); at += ENTRY_BYTES) {
      int end = entries.getInt(at);
      if (end > bytes.size()) {
        Path journal = segment.resolveSibling("../journal");
        bytes.write(fromFrame(journal, entries.getLong(at + ADDRESS), bytes.size(), end));
      }
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  /// The bytes between two positions of the segment.
  private static byte[] fromFrame(Path journal, long address, int from, int to) throws IOException {
    Path path = journal.resolve("%020d".formatted(address / ADDRESSES_PER_FILE));
    long frame = address % ADDRESSES_PER_FILE;
    try (var file = new RandomAccessFile(path.toFile(), "r")) {
      file.seek(frame + SEGMENT_POSITION);
      int position = file.readInt();
      byte[] bytes = new byte[to - from];
      file.seek(frame + FRAME_HEAD_BYTES + from - position);
      file.readFully(bytes);
      return bytes;
    }
  }
}
