package barnabas.chaos.fault;

import barnabas.harness.Program;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A file that fills a disk.
record FillerFile(Path file) {
  private static final int PIECE_BYTES = 1 << 16;

  /// The rest is only allocated, which takes no time.
  private static final int WRITTEN_BYTES_MAX = 16 << 20;

  /// Fills the folder's disk, leaving `leave` bytes free.
  static FillerFile put(Path folder, long leave) throws IOException, InterruptedException {
    Path file = folder.resolve("ballast");
    long bulk = Files.getFileStore(folder).getUsableSpace() - leave - WRITTEN_BYTES_MAX;
    if (bulk > 0) {
      Program.output("fallocate", "--length", "" + bulk, "" + file);
    }
    ByteBuffer zeros = ByteBuffer.allocate(PIECE_BYTES);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (Files.getFileStore(folder).getUsableSpace() > leave) {
        channel.write(zeros.clear());
      }
    } catch (IOException full) {
      // That is what was wanted; somebody else took the last of it meanwhile.
    }
    return new FillerFile(file);
  }

  void remove() throws IOException {
    Files.delete(file);
  }
}
