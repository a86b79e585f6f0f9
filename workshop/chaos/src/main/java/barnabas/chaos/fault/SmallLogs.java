package barnabas.chaos.fault;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// Reads the logs without a folder in a cleanly stopped log directory. It follows
/// docs/format/log.md, and shares no code with the broker.
final class SmallLogs {
  private static final int SLOT_BYTES = 256;
  private static final int CELL_BYTES = 4096;
  private static final int MAGIC = 0x4253554d;
  private static final int HEADER_BYTES = 12;

  private SmallLogs() {}

  /// Copies a small log into a new folder beside the directory; empty if there is no such log.
  ///
  /// @param name the name that its folder would have
  static Optional<Path> extract(Path directory, String name) throws IOException {
    Path summaries = directory.resolve("summaries");
    byte[] slots = Files.exists(summaries) ? Files.readAllBytes(summaries) : new byte[0];
    for (int number = 0; number < slots.length / SLOT_BYTES; number++) {
      ByteBuffer slot = ByteBuffer.wrap(slots, number * SLOT_BYTES, SLOT_BYTES).slice();
      ByteBuffer fields = slot.slice(HEADER_BYTES, SLOT_BYTES - HEADER_BYTES);
      String log = new Uuid(fields.getLong(), fields.getLong()) + "." + fields.getInt();
      boolean loaded = fields.get() != 0;
      boolean small = fields.get() != 0;
      if (slot.getInt(0) == MAGIC && small && !loaded && log.equals(name)) {
        Path folder = Files.createTempDirectory(directory.resolve(".."), name);
        long sizeBytes = fields.getLong(fields.position() + Long.BYTES);
        Files.write(folder.resolve("0".repeat(20) + ".log"), batches(directory, number, sizeBytes));
        return Optional.of(folder);
      }
    }
    return Optional.empty();
  }

  private static byte[] batches(Path directory, int number, long sizeBytes) throws IOException {
    byte[] batches = new byte[Math.toIntExact(sizeBytes)];
    if (sizeBytes > 0) {
      try (var file = new RandomAccessFile(directory.resolve("small-logs").toFile(), "r")) {
        file.seek((long) number * CELL_BYTES + SLOT_BYTES);
        file.readFully(batches);
      }
    }
    return batches;
  }
}
