package barnabas.http;

import java.io.IOException;
import java.io.InputStream;

/// A request's body that is refused with status 413 once it exceeds a limit. Owned by its reader.
public final class LimitedBody extends InputStream {
  private final InputStream in;
  private final long bytesMax;
  private long bytesRead;

  /// @param declaredBytes refused at once if they are too many; -1 if unknown
  public LimitedBody(InputStream in, long declaredBytes, long bytesMax) {
    this.in = in;
    this.bytesMax = bytesMax;
    check(declaredBytes);
  }

  @Override
  public int read() throws IOException {
    byte[] one = readNBytes(1);
    return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    int count = in.read(into, offset, length);
    bytesRead += Math.max(count, 0);
    check(bytesRead);
    return count;
  }

  private void check(long bytes) {
    if (bytes > bytesMax) {
      throw new HttpError(413, "The request body exceeds " + bytesMax + " bytes.");
    }
  }
}
