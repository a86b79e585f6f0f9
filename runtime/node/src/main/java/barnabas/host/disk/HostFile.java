package barnabas.host.disk;

import barnabas.sockets.HostLoop;
import barnabas.sockets.SendableFile;
import barnabas.world.DeviceModel.Kind;
import barnabas.world.FileSlice;
import barnabas.world.LeasedFile;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// An open file of a [HostDisk]. Its mutable fields are guarded by this object.
///
/// The file is reference-counted by leases, held by the opener, each slice and each pending
/// operation. The last release closes the channel, but never on a loop, because closing a deleted
/// file can take as long as deleting it.
final class HostFile implements LeasedFile, SendableFile, WriteBehind.File {

  /// The JDK reads into the heap through direct memory of the same size. It keeps a small piece for
  /// the next read, and gets a large one from the system each time.
  private static final int HEAP_PIECE_BYTES = 128 << 10;

  /// Less is not worth a copy and a second descriptor.
  private static final int UNCACHED_BYTES_MIN = 64 << 10;

  /// Less is written faster than a native call is linked.
  private static final int PREALLOCATED_BYTES_MIN = 1 << 20;

  /// On macOS only F_FULLFSYNC, which `force` uses, empties the drive's cache.
  private static final boolean DSYNC_STAYS_IN_CACHE =
      System.getProperty("os.name", "").startsWith("Mac");

  private static final int READ_AHEAD_BYTES_MIN = 256 << 10;
  private static final int READ_AHEAD_BYTES_MAX = 4 << 20;

  private final HostDisk disk;
  private final String path;
  private final Path name;
  private final @Nullable Object key;
  private final FileChannel channel;
  private final boolean durable;
  private final PageCacheEstimate cacheEstimate;

  private final AtomicInteger leases = new AtomicInteger(1);

  /// Held during a sync. Linux reports a failed write once per open file, so one of two concurrent
  /// syncs would succeed.
  private final Object oneSync = new Object();

  private final ReentrantLock gathering = new ReentrantLock();

  /// Counts changes that have ended. The first is whatever happened before the file was opened.
  private long changes = 1;

  private long changesSynced;
  private boolean closed;

  private @Nullable IOException syncFailure;

  /// The range that was last read ahead.
  private volatile Range readAhead = new Range(0, 0);

  /// @param durable whether each write is synced; loops send nothing from such a file
  HostFile(
      HostDisk disk,
      String path,
      FileChannel channel,
      boolean durable,
      PageCacheEstimate cacheEstimate) {
    this.durable = durable;
    this.disk = disk;
    this.path = path;
    this.name = Path.of(disk.path(), path);
    this.key = DirectAccess.keyOf(name);
    this.channel = channel;
    this.cacheEstimate = cacheEstimate;
  }

  @Override
  public String path() {
    return path;
  }

  @Override
  public int read(long position, ByteBuffer target) throws IOException {
    if (target.hasRemaining() && IoBudget.applies()) {
      int aheadBytes = isWarm(position, target.remaining()) ? 0 : disk.budget.readAheadBytes();
      readInIfCold(new Range(position, Math.max(target.remaining(), aheadBytes)));
    }
    int total = readPreloaded(position, target);
    cacheEstimate.read(position, total, target.hasRemaining());
    return total;
  }

  @Override
  public int readPreloaded(long position, ByteBuffer target) throws IOException {
    int first = target.position();
    while (target.hasRemaining() && readPiece(position + target.position() - first, target) >= 0) {}
    return target.position() - first;
  }

  private int readPiece(long position, ByteBuffer target) throws IOException {
    if (target.isDirect() || target.remaining() <= HEAP_PIECE_BYTES) {
      return channel.read(target, position);
    }
    int count = channel.read(target.slice(target.position(), HEAP_PIECE_BYTES), position);
    target.position(target.position() + Math.max(0, count));
    return count;
  }

  @Override
  public void write(long position, ByteBuffer source) throws IOException {
    write(position, List.of(source));
  }

  @Override
  public void write(long position, List<ByteBuffer> sources) throws IOException {
    long size = GatherWrites.sizeOf(sources);
    disk.stalls.begin();
    try {
      if (durable) {
        try (var _ = disk.budget.measure(Kind.SYNCED_WRITE, size)) {
          writeDurably(position, sources);
        }
      } else if (size >= IoBudget.BYTES_MIN && IoBudget.applies()) {
        inPieces(position, sources, this::writeThrough);
      } else {
        GatherWrites.writeEach(channel, position, sources);
        if (size > 0) {
          disk.writeBehind.written(this, position, size, System.nanoTime());
        }
      }
      cacheEstimate.written(position, (int) size);
    } finally {
      disk.stalls.end();
      changed();
    }
  }

  /// A gathering write uses its channel's position, so one that overlaps another opens a channel.
  private void writeDurably(long position, List<ByteBuffer> sources) throws IOException {
    boolean overlaps = sources.size() > 1 && gathering.isLocked();
    try (FileChannel own =
        overlaps ? reopenDirect(StandardOpenOption.WRITE, StandardOpenOption.DSYNC) : null) {
      if (own != null || sources.size() == 1) {
        GatherWrites.write(own == null ? channel : own, position, sources);
      } else {
        gathering.lock();
        try {
          GatherWrites.write(channel, position, sources);
        } finally {
          gathering.unlock();
        }
      }
    }
    if (DSYNC_STAYS_IN_CACHE) {
      channel.force(false);
    }
  }

  /// Dirty pages would add up, and reach the device all at once.
  private void writeThrough(long position, List<ByteBuffer> piece) throws IOException {
    int size = (int) GatherWrites.writeEach(channel, position, piece);
    disk.optimizations.writeBack(name(), position, size);
  }

  @Override
  public void writeUncached(long position, List<ByteBuffer> sources) throws IOException {
    boolean isSmall = GatherWrites.sizeOf(sources) < UNCACHED_BYTES_MIN;
    FileChannel direct = isSmall ? null : reopenDirect(StandardOpenOption.WRITE);
    if (direct == null) {
      write(position, sources);
      return;
    }
    cacheEstimate.cut(position);
    disk.stalls.begin();
    try (direct) {
      PieceWriter writer =
          (from, aligned) ->
              inPieces(
                  from,
                  aligned,
                  (at, piece) -> GatherWrites.writeUncached(channel, direct, at, piece));
      if (GatherWrites.isAligned(position, sources)) {
        writer.write(position, sources);
      } else {
        disk.transferBuffer().write(position, sources, writer);
      }
    } finally {
      disk.stalls.end();
      changed();
    }
  }

  @Override
  public void preload(List<Range> ranges) throws IOException {
    disk.scatteredReads.want(path, ranges);
    List<Range> cold = disk.scatteredReads.load(path, ranges, this::readInIfCold);
    // The device works on several small reads at a time, which plain reads would not let it do.
    int atOnce = disk.budget.pieceBytes(IoBudget.priority()) / IoBudget.OPERATION_BYTES;
    for (int from = 0; from < cold.size(); from += atOnce) {
      List<Range> some = cold.subList(from, Math.min(cold.size(), from + atOnce));
      disk.budget.spend(Kind.READ, some.stream().mapToLong(Range::size).sum(), () -> load(some));
    }
  }

  /// Frames that would be read one by one are left out, since their read could not tell.
  @Override
  public void readAhead(List<Range> ranges) {
    disk.readAhead(this, () -> disk.scatteredReads.load(path, ranges, this::readInIfCold));
  }

  @Override
  public int readUncached(long position, ByteBuffer target) throws IOException {
    boolean cached = isWarm(position, target.remaining());
    try (FileChannel direct = cached ? null : reopenDirect(StandardOpenOption.READ)) {
      return direct == null
          ? read(position, target)
          : disk.transferBuffer().read(direct, position, target);
    }
  }

  /// See [WriteBehind#beforeSync].
  long writeBacklog() throws IOException {
    return disk.writeBehind.beforeSync(this);
  }

  /// The file's name when it was opened.
  @Override
  public Path name() {
    return name;
  }

  private void inPieces(long position, List<ByteBuffer> sources, PieceWriter writer)
      throws IOException {
    long next = position;
    for (List<ByteBuffer> piece : GatherWrites.split(position, sources, disk.budget.pieceBytes())) {
      long at = next;
      next += GatherWrites.sizeOf(piece);
      disk.budget.spend(
          Kind.WRITE,
          next - at,
          () -> {
            writer.write(at, piece);
            return at;
          });
    }
  }

  interface PieceWriter {
    void write(long position, List<ByteBuffer> piece) throws IOException;
  }

  private @Nullable FileChannel reopenDirect(StandardOpenOption... modes) {
    return disk.hasDirectIo() ? DirectAccess.reopen(name(), key, modes) : null;
  }

  @Override
  public void allocate(long size) throws IOException {
    try {
      long before = size();
      long from = size == before ? 0 : before;
      if (size - from >= PREALLOCATED_BYTES_MIN) {
        disk.optimizations.allocate(name(), from, size - from);
      }
      Filler.extend(channel, size);
    } finally {
      changed();
    }
  }

  @Override
  public void resize(long size) throws IOException {
    long before = channel.size();
    try {
      if (size < before) {
        truncate(size);
        cacheEstimate.cut(size);
      } else if (size > before) {
        channel.write(ByteBuffer.wrap(new byte[1]), size - 1);
      }
    } finally {
      changed();
    }
  }

  /// Through a second channel if possible, because this holds the channel's position lock; see
  /// [GatherWrites].
  private void truncate(long size) throws IOException {
    try (FileChannel second = reopenDirect(StandardOpenOption.WRITE)) {
      (second == null ? channel : second).truncate(size);
    }
  }

  private synchronized void changed() {
    changes++;
  }

  /// Costs nothing if all changes made through this object are synced already.
  @Override
  public void sync() throws IOException {
    disk.stalls.begin();
    try {
      synchronized (oneSync) {
        syncAlone();
      }
    } finally {
      disk.stalls.end();
    }
  }

  private void syncAlone() throws IOException {
    long covered;
    synchronized (this) {
      if (syncFailure != null) {
        throw new IOException(path + " failed an earlier sync", syncFailure);
      }
      if (changesSynced == changes) {
        return;
      }
      covered = changes;
    }
    long dirtyBytes = writeBacklog();
    try (var _ = disk.budget.measure(Kind.WRITE, dirtyBytes)) {
      channel.force(false);
      disk.optimizations.checkWriteBacks();
    } catch (IOException e) {
      synchronized (this) {
        syncFailure = e;
      }
      throw e;
    }
    synchronized (this) {
      changesSynced = covered;
    }
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    endLease();
  }

  @Override
  public FileSlice slice(long position, int size) {
    beginLease();
    return new FileSlice(this, position, size);
  }

  @Override
  public void readAheadOf(long position, int size) {
    Range last = readAhead;
    boolean continues = position >= last.position() && position < last.end();
    if (size >= READ_AHEAD_BYTES_MIN && (continues || !isWarm(position, size))) {
      var next = new Range(position + size, Math.min(size, READ_AHEAD_BYTES_MAX));
      readAhead = next;
      disk.readAhead(this, () -> readInIfCold(next));
    }
  }

  @Override
  public boolean preload(Loop owner, long position, int size, Runnable done) {
    if (isWarm(position, size)) {
      return false;
    }
    // A failure recurs when the range is sent, and is reported then.
    readIn(owner, position, size, Outcome.of(_ -> done.run(), _ -> done.run()));
    return true;
  }

  private int readInIfCold(Range range) throws IOException {
    int size = Math.clamp(size() - range.position(), 0, range.size());
    return size == 0 || isWarm(range.position(), size) ? 0 : readIn(range.position(), size);
  }

  /// Holds the file open until [#endLease].
  void beginLease() {
    if (leases.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
      throw new IllegalStateException(path + " is closed");
    }
  }

  @Override
  public void endLease() {
    int left = leases.decrementAndGet();
    if (left == 0) {
      disk.writeBehind.forget(this);

      disk.close(channel, path);
    } else if (left < 0) {
      throw new IllegalStateException(path + " was released more often than it was leased");
    }
  }

  @Override
  public boolean isWarm(long position, int size) {
    return cacheEstimate.isWarm(position, size);
  }

  @Override
  public long transferTo(long position, int size, WritableByteChannel target) throws IOException {
    return channel.transferTo(position, size, target);
  }

  @Override
  public void readIn(Loop owner, long position, int size, Outcome<Integer> outcome) {
    disk.perform((HostLoop) owner, this, () -> readIn(position, size), outcome);
  }

  private int readIn(long position, int size) throws IOException {
    int part = PageCacheEstimate.PART_BYTES;
    long end = (position + size + part - 1) & -part;
    for (long at = position & -part; at < end; ) {
      if (isWarm(at, part)) {
        at += part;
        continue;
      }
      var piece = new Range(at, Math.clamp(end - at, IoBudget.BYTES_MIN, disk.budget.pieceBytes()));
      int count = disk.budget.spend(Kind.READ, piece.size(), () -> load(List.of(piece)));
      if (count < piece.size() && at + count < position + size) {
        throw new EOFException(path + " ends before " + (position + size));
      }
      at += piece.size();
    }
    // The first marks may have expired while the last pieces waited.
    cacheEstimate.refresh(position, size);
    return size;
  }

  /// Brings ranges into the page cache, and returns the number of their bytes that the file has.
  private int load(List<Range> ranges) throws IOException {
    ranges.forEach(each -> disk.optimizations.prefetch(name(), each.position(), each.size()));
    int sum = 0;
    try (WritableByteChannel sink = openSink()) {
      for (Range each : ranges) {
        int total = 0;
        for (long count = 1; count > 0 && total < each.size(); total += (int) count) {
          count = channel.transferTo(each.position() + total, each.size() - total, sink);
        }
        cacheEstimate.read(each.position(), total, total < each.size());
        sum += total;
      }
    }
    return sum;
  }

  /// A transfer to the null device copies nothing.
  private static WritableByteChannel openSink() {
    try {
      return FileChannel.open(Path.of("/dev/null"), StandardOpenOption.WRITE);
    } catch (IOException e) {
      return Channels.newChannel(OutputStream.nullOutputStream());
    }
  }
}
