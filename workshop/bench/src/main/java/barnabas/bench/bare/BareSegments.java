package barnabas.bench.bare;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// One sequence of files for all partitions, of which the oldest are deleted. Used by one thread.
final class BareSegments {
  private static final int RETAINED = 4;

  private final Path folder;
  private final long segmentBytes;
  private final boolean cached;
  private FileChannel active;
  private long number;

  /// @param cached whether the files are written through the page cache
  BareSegments(Path folder, long retainedBytes, boolean cached) throws IOException {
    this.folder = folder;
    this.segmentBytes = retainedBytes / RETAINED;
    this.cached = cached;
    this.active = open(folder.resolve("0"), cached);
  }

  /// Appends whole sectors.
  ///
  /// @return the number of bytes written
  int append(ByteBuffer sectors) throws IOException {
    if (active.position() >= segmentBytes) {
      sync();
      active.close();
      active = open(folder.resolve(Long.toString(++number)), cached);
      Path oldest = folder.resolve(Long.toString(number - RETAINED - 1));
      Thread.ofPlatform().daemon().start(() -> delete(oldest));
    }
    return active.write(sectors);
  }

  void sync() throws IOException {
    active.force(false);
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException failed) {
      BareServer.halt(failed);
    }
  }

  private static FileChannel open(Path file, boolean cached) throws IOException {
    return cached
        ? FileChannel.open(file, CREATE_NEW, WRITE)
        : FileChannel.open(file, CREATE_NEW, WRITE, ExtendedOpenOption.DIRECT);
  }
}
