package barnabas.log.recovery;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Writes replayed journal batches to their segment files. For use inside a disk task.
///
/// The journal interleaves the batches of all logs. Opening a file for each batch would take most
/// of a start, so batches are collected by file, and several files are then written at a time.
final class ReplayedWrites {

  private static final int GATHERED_BYTES_MAX = 8 << 20;

  /// The heap that a [Piece] takes beside its bytes.
  private static final int PIECE_OVERHEAD_BYTES = 48;

  private final Folder folder;
  private final Map<String, List<Piece>> pieces = new LinkedHashMap<>();
  private int gatheredBytes;

  ReplayedWrites(Folder folder) {
    this.folder = folder;
  }

  /// Writes bytes to a file if there is such a file, now or when [#finish] is called. Writes of one
  /// file keep their order.
  void write(String path, long position, ByteBuffer bytes) throws IOException {
    if (gatheredBytes > GATHERED_BYTES_MAX) {
      finish();
    }
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    gatheredBytes += copy.length + PIECE_OVERHEAD_BYTES;
    pieces.computeIfAbsent(path, _ -> new ArrayList<>(2)).add(new Piece(position, copy));
  }

  /// Writes the buffered batches.
  void finish() throws IOException {
    folder.forEach(List.copyOf(pieces.entrySet()), each -> write(each.getKey(), each.getValue()));
    pieces.clear();
    gatheredBytes = 0;
  }

  private void write(String path, List<Piece> all) throws IOException {
    if (!folder.exists(path)) {
      return;
    }
    DiskFile file = folder.open(path);
    try {
      int first = 0;
      for (int next = 1; next <= all.size(); next++) {
        if (next == all.size() || all.get(next).position != all.get(next - 1).end()) {
          file.write(all.get(first).position, join(all.subList(first, next)));
          first = next;
        }
      }
    } finally {
      file.close();
    }
  }

  private static ByteBuffer join(List<Piece> adjacent) {
    var bytes =
        ByteBuffer.allocate((int) (adjacent.getLast().end() - adjacent.getFirst().position));
    adjacent.forEach(piece -> bytes.put(piece.bytes));
    return bytes.flip();
  }

  /// The batches of one frame, and their position in their file.
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Piece(long position, byte[] bytes) {
    long end() {
      return position + bytes.length;
    }
  }
}
