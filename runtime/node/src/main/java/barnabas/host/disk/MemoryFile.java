package barnabas.host.disk;

import barnabas.world.FileSlice;
import barnabas.world.LeasedFile;
import java.nio.ByteBuffer;

/// An open file of a [MemoryDisk]. Owned by the loop that uses it. It holds no resources, but
/// counts leases like a real file, so that slicing a closed file fails here too.
final class MemoryFile implements LeasedFile {
  private final String path;
  private final MemoryBytes bytes;
  private boolean closed;
  private int leases = 1;

  MemoryFile(String path, MemoryBytes bytes) {
    this.path = path;
    this.bytes = bytes;
  }

  @Override
  public String path() {
    return path;
  }

  @Override
  public int read(long position, ByteBuffer target) {
    return bytes.read(position, target);
  }

  @Override
  public void write(long position, ByteBuffer source) {
    bytes.write(position, source);
  }

  @Override
  public void resize(long size) {
    bytes.resize(size);
  }

  @Override
  public void sync() {}

  @Override
  public long size() {
    return bytes.size();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      endLease();
    }
  }

  @Override
  public FileSlice slice(long position, int size) {
    if (leases == 0) {
      throw new IllegalStateException(path + " is closed");
    }
    leases++;
    return new FileSlice(this, position, size);
  }

  @Override
  public void endLease() {
    leases--;
  }
}
