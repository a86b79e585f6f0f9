package barnabas.objects;

import barnabas.world.ObjectStore;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// The remaining bytes of a buffer, whose position stays.
public record BufferContent(ByteBuffer bytes) implements ObjectStore.Content {
  @Override
  public long size() {
    return bytes.remaining();
  }

  @Override
  public InputStream open() {
    ByteBuffer rest = bytes.duplicate();
    return new InputStream() {
      @Override
      public int read() {
        return rest.hasRemaining() ? rest.get() & 0xff : -1;
      }

      @Override
      public int read(byte[] target, int from, int countMax) {
        int count = Math.min(countMax, rest.remaining());
        rest.get(target, from, count);
        return count == 0 && countMax > 0 ? -1 : count;
      }
    };
  }
}
