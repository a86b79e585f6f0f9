package barnabas.quorum;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The file that records the latest recovery that a node has learnt of. The node neither starts on
/// metadata from before that recovery, nor fetches such metadata. For use inside a disk task.
final class RecoveryFence {

  static final String FILE = "barnabas.fence";

  private static final int FILE_BYTES_MAX = 512;
  private static final CheckedLines LINES = new CheckedLines(FILE, "recoveries");

  private RecoveryFence() {}

  /// The number of that recovery; 0 if there is no file.
  static int read(Folder folder) throws IOException {
    if (!folder.exists(FILE)) {
      return 0;
    }
    DiskFile file = folder.open(FILE);
    try {
      ByteBuffer bytes = StoredFiles.readAll(file, FILE_BYTES_MAX);
      CheckedLines.Content found = LINES.read(StandardCharsets.UTF_8.decode(bytes).toString());
      if (found == null) {
        throw new DamagedException(
            FILE + " is damaged; delete it, and start this node while the other nodes run");
      }
      return Integer.parseInt(found.values().getFirst());
    } finally {
      file.close();
    }
  }

  static void write(Folder folder, int recoveries) throws IOException {
    StoredFiles.replace(folder, FILE, LINES.text(List.of(), recoveries));
  }

  /// The reason why a fenced node stops.
  static NodeFailure failure(int nodeId, String directory) {
    return new NodeFailure(
        NodeFailure.Kind.FENCED,
        ("node %d is fenced: its cluster was recovered from a lost quorum, and its metadata is from"
                + " before that. Run 'barnabas cluster rejoin %s', and then start it again")
            .formatted(nodeId, directory));
  }
}
