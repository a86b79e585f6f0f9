package barnabas.world;

import barnabas.wire.Payload;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Copies the result of a log read into one buffer, for code that parses the batches.
public final class Payloads {
  private Payloads() {}

  /// Copies a payload's first bytes, and releases it.
  ///
  /// @param payload its first part may be a slice of a file of `disk`; the others are in memory
  /// @param outcome possibly called before this call returns
  public static void load(
      Disk disk, Loop owner, Payload payload, int bytesMax, Outcome<ByteBuffer> outcome) {
    ByteBuffer all = ByteBuffer.allocate(Math.min(bytesMax, payload.size()));
    @Nullable FileSlice inFile = null;
    for (Payload part : payload.parts()) {
      int count = Math.min(part.size(), all.remaining());
      if (part instanceof Payload.Memory memory) {
        all.put(memory.bytes().slice(memory.bytes().position(), count));
      } else if (part instanceof FileSlice slice && all.position() == 0) {
        inFile = slice;
        all.position(count);
      } else {
        throw new IllegalArgumentException("cannot load " + part);
      }
    }
    Outcome<Integer> loaded =
        Outcome.of(
            _ -> {
              payload.release();
              outcome.done(all.flip());
            },
            cause -> {
              payload.release();
              outcome.failed(cause);
            });
    if (inFile == null) {
      loaded.done(0);
    } else {
      ByteBuffer target = all.slice(0, Math.min(inFile.size(), all.limit()));
      disk.read(owner, inFile.file(), inFile.position(), target, loaded);
    }
  }
}
