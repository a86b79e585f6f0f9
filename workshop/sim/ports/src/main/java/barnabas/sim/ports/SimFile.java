package barnabas.sim.ports;

import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.world.FileSlice;
import barnabas.world.Folder;
import barnabas.world.LeasedFile;
import barnabas.world.Loop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// An open simulated file, valid for the lifetime of one process. Owned by its disk. Misuse (after
/// closing, unaligned, or from another process run) is a bug and throws.
public final class SimFile implements LeasedFile {
  private final SimDisk disk;
  private final String path;
  private final SimInode inode;
  private final boolean durable;
  private boolean closed;
  private int leases;

  SimFile(SimDisk disk, String path, SimInode inode, boolean durable) {
    this.disk = disk;
    this.path = path;
    this.inode = inode;
    this.durable = durable;
    disk.opened();
  }

  @Override
  public String path() {
    return path;
  }

  @Override
  public int read(long position, ByteBuffer target) throws IOException {
    requireUsable();
    DiskFaults.Fault fault = disk.step(Kind.READ, path, position, target.remaining());
    int from = target.position();
    int count = inode.read(position, target);
    if (count > 0 && fault instanceof DiskFaults.ReadsWrong) {
      int at = from + disk.random().nextInt(count);
      target.put(at, (byte) (target.get(at) ^ (1 << disk.random().nextInt(8))));
    }
    return count;
  }

  /// Reads from the page cache, as `sendfile` does on a loop: no disk fault applies, since only
  /// ranges that were written or read lately are sent that way.
  void readCached(long position, ByteBuffer target) {
    requireUsable();
    inode.read(position, target);
  }

  @Override
  public void write(long position, ByteBuffer source) throws IOException {
    if (durable) {
      requireAligned(position, source);
    }
    writeChecked(position, source);
  }

  private void writeChecked(long position, ByteBuffer source) throws IOException {
    requireUsable();
    if (durable) {
      DiskFaults.Fault fault = disk.stepDurableWrite(this, position, source);
      if (fault instanceof DiskFaults.Lies) {
        inode.write(position, take(source));
      } else {
        inode.writeThrough(position, take(source));
      }
    } else {
      try {
        disk.step(Kind.WRITE, path, position, source.remaining());
        disk.requireSpace(position + source.remaining() - inode.size());
      } catch (IOException failed) {
        writePart(position, source);
        throw failed;
      }
      inode.write(position, take(source));
    }
    inode.setChanged(disk.wallMs());
  }

  /// One operation, like the system call.
  @Override
  public void write(long position, List<ByteBuffer> sources) throws IOException {
    int size = 0;
    for (ByteBuffer source : sources) {
      if (durable) {
        requireAligned(position + size, source);
      }
      size += source.remaining();
    }
    ByteBuffer all = ByteBuffer.allocate(size);
    sources.forEach(all::put);
    writeChecked(position, all.flip());
  }

  /// Simulates a direct write, which is no more durable than any other unsynced write. A direct
  /// write into existing bytes could leave readers with stale pages, so it is reported as a bug.
  @Override
  public void writeUncached(long position, List<ByteBuffer> sources) throws IOException {
    if (position < inode.size()) {
      throw new IllegalStateException("a direct write at " + position + " overlaps " + path);
    }
    write(position, sources);
  }

  /// Performs the part of a failing write that fits, or less.
  private void writePart(long position, ByteBuffer source) {
    int part = disk.random().nextInt(source.remaining() + 1);
    if (disk.hasSpace(position + part - inode.size())) {
      inode.write(position, take(source.duplicate().limit(source.position() + part)));
    }
  }

  @Override
  public void resize(long size) throws IOException {
    requireUsable();
    disk.step(Kind.RESIZE, path, size, 0);
    disk.requireSpace(size - inode.size());
    inode.resize(size);
  }

  @Override
  public void sync() throws IOException {
    requireUsable();
    DiskFaults.Fault fault;
    try {
      fault = disk.step(Kind.SYNC, path, 0, 0);
    } catch (IOException failed) {
      inode.failSync(disk.random());
      throw failed;
    }
    if (!(fault instanceof DiskFaults.Lies)) {
      inode.sync();
    }
  }

  @Override
  public long size() throws IOException {
    requireUsable();
    disk.step(Kind.LIST, path);
    return inode.size();
  }

  @Override
  public void close() {
    requireOpen();
    closed = true;
    if (leases == 0) {
      disk.closed();
    }
  }

  @Override
  public FileSlice slice(long position, int size) {
    requireOpen();
    beginLease();
    return new FileSlice(this, position, size);
  }

  /// On a volume, half of the ranges count as cold.
  @Override
  public boolean preload(Loop owner, long position, int size, Runnable done) {
    boolean cold = disk.isOnVolume() && size % 2 == 0;
    if (cold) {
      owner.after(1 + size % 19, done);
    }
    return cold;
  }

  /// Keeps the file usable, though it be closed, until [#endLease].
  void beginLease() {
    requireUsable();
    leases++;
  }

  @Override
  public void endLease() {
    if (--leases == 0 && closed) {
      disk.closed();
    }
  }

  SimInode inode() {
    return inode;
  }

  private byte[] take(ByteBuffer source) {
    byte[] bytes = new byte[source.remaining()];
    source.get(bytes);
    disk.mix(bytes);
    return bytes;
  }

  private void requireAligned(long position, ByteBuffer source) {
    if (position % Folder.SECTOR_BYTES != 0
        || source.remaining() % Folder.SECTOR_BYTES != 0
        || !source.isDirect()
        || source.alignmentOffset(source.position(), Folder.SECTOR_BYTES) != 0) {
      throw new IllegalArgumentException("not aligned: " + source + " at " + position);
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException(path + " is closed");
    }
    disk.requireAlive();
  }

  private void requireUsable() {
    if (closed && leases == 0) {
      throw new IllegalStateException(path + " is closed");
    }
    disk.requireAlive();
  }
}
