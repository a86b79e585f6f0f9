package barnabas.host.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.SplittableRandom;

/// Takes disk space by writing random bytes, which also works on a file system that compresses.
final class Filler {
  private static final ByteBuffer BYTES = ByteBuffer.allocateDirect(128 << 10);

  static {
    byte[] random = new byte[BYTES.capacity()];
    new SplittableRandom(0).nextBytes(random);
    BYTES.put(0, random);
  }

  private Filler() {}

  /// Fills a file up to a size.
  static void extend(FileChannel channel, long size) throws IOException {
    for (long at = channel.size(); at < size; ) {
      ByteBuffer piece = BYTES.slice(0, (int) Math.min(BYTES.capacity(), size - at));
      at += GatherWrites.writeEach(channel, at, List.of(piece));
    }
  }
}
