package barnabas.host.disk;

import barnabas.world.Disk;
import barnabas.world.Invariant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// Limits the bytes that background tasks have in flight on one device, so that synced writes find
/// a short queue (ADR 35). Shared by the device's directories and threads; guarded by itself.
///
/// The limit shrinks when a synced write is late, and grows while background requests are quick.
public final class IoBudget {
  static final int BYTES_MIN = 128 << 10;
  private static final int BYTES_MAX = 8 << 20;
  private static final int PIECE_BYTES_MAX = 2 << 20;

  /// A smaller request takes as much of a volume's operations as this size takes of its bandwidth.
  static final int OPERATION_BYTES = 32 << 10;

  private static final long LATE_NANOS_MIN = 2_000_000;

  /// A large write may take as long as at 100 MB/s.
  private static final long NANOS_PER_BYTE = 10;

  /// However long the device's queue is, the limit allows 12 MB/s, and 62 MB/s for flushes. The
  /// queue may be another program's, which would otherwise get the whole device.
  private static final long BACKGROUND_NANOS_PER_BYTE = 80;

  private static final long FLUSH_NANOS_PER_BYTE = 16;

  /// Flushes get all other turns while they wait.
  private static final int TURNS_PER_BACKGROUND = 4;

  /// After its first synced writes, a device counts as faster only if faster writes are frequent.
  private static final int FIRST_SYNCS = 32;

  private static final int OUTLIERS_ONE_IN = 16;
  private static final int OUTLIERS_MAX = 4;

  private static final Map<Object, IoBudget> OF_DEVICES = new ConcurrentHashMap<>();
  private static final ThreadLocal<Disk.Priority> PRIORITY = new ThreadLocal<>();

  private final ArrayDeque<Request> flushes = new ArrayDeque<>();
  private final ArrayDeque<Request> others = new ArrayDeque<>();
  private volatile long idleNanos;
  private volatile int limitBytes = 2 * BYTES_MIN;

  /// The moving average of the durations of background requests.
  private volatile long requestNanos;

  private long inFlightBytes;
  private long turns;
  private long syncs;
  private int fasterScore;

  /// Whether background requests have ended since the last synced write.
  private boolean used;

  /// The budget of the device that holds a directory.
  static IoBudget of(Path directory) throws IOException {
    boolean unix = directory.getFileSystem().supportedFileAttributeViews().contains("unix");
    return OF_DEVICES.computeIfAbsent(
        unix ? Files.getAttribute(directory, "unix:dev") : directory.getRoot(),
        _ -> new IoBudget());
  }

  /// Runs an operation whose requests have a priority.
  public static <T> T with(Disk.Priority priority, HostDisk.Operation<T> operation)
      throws IOException {
    PRIORITY.set(priority);
    try {
      return operation.run();
    } finally {
      PRIORITY.remove();
    }
  }

  /// Whether the calling thread's requests are limited.
  static boolean applies() {
    return PRIORITY.get() != null;
  }

  /// See [Disk#NETWORK_VOLUME_NANOS].
  boolean isNetworkVolume() {
    return idleNanos >= Disk.NETWORK_VOLUME_NANOS;
  }

  /// See [Disk#latencyNanos].
  long idleNanos() {
    return idleNanos;
  }

  /// The size into which the calling thread splits its I/O requests: a multiple of the sector size.
  int pieceBytes() {
    return applies() ? pieceBytes(PRIORITY.get()) : 1 << 30;
  }

  /// The least size of the calling thread's reads from the device. A read that takes turns with the
  /// flushes must be as large as those, or it gets a small share of the bandwidth.
  int readAheadBytes() {
    return PRIORITY.get() == Disk.Priority.FLUSH ? pieceBytes() : 0;
  }

  /// The size of a request within the budget, a power of two.
  int pieceBytes(Disk.Priority priority) {
    return Math.clamp(Integer.highestOneBit(limitBytes(priority) / 2), BYTES_MIN, PIECE_BYTES_MAX);
  }

  /// Runs one request with the priority of flushes, whatever the calling thread's.
  void flush(long bytes, Runnable operation) {
    try (var _ = begin(Disk.Priority.FLUSH, bytes)) {
      operation.run();
    }
  }

  /// Runs one request to the device, as soon as the calling thread's priority allows.
  <T> T spend(long bytes, HostDisk.Operation<T> operation) throws IOException {
    if (!applies()) {
      return operation.run();
    }
    try (var _ = begin(PRIORITY.get(), bytes)) {
      return operation.run();
    }
  }

  /// Records the duration of a synced write.
  synchronized void synced(long bytes, long nanos) {
    fasterScore = nanos < idleNanos ? fasterScore + OUTLIERS_ONE_IN : Math.max(0, fasterScore - 1);
    if (++syncs <= FIRST_SYNCS || fasterScore > OUTLIERS_MAX * OUTLIERS_ONE_IN) {
      idleNanos = idleNanos == 0 ? nanos : Math.min(idleNanos, nanos);
      fasterScore = 0;
    }
    if ((used || inFlightBytes > 0) && nanos > lateNanos() + bytes * NANOS_PER_BYTE) {
      shrink();
    }
    used = false;
  }

  synchronized Request enqueue(Disk.Priority priority, long bytes) {
    var request = new Request(Math.max(bytes, OPERATION_BYTES), new Semaphore(0));
    (priority == Disk.Priority.FLUSH ? flushes : others).addLast(request);
    admit();
    return request;
  }

  synchronized void ended(Request request, long nanos) {
    Invariant.ordered(request.bytes, inFlightBytes, "a request must end once", request);
    used = true;
    // A read that was much faster than a network volume came from the page cache, and so says
    // nothing about the volume's load.
    boolean fromDevice = !isNetworkVolume() || nanos > idleNanos / 2;
    if (fromDevice) {
      // One stall is no queue.
      requestNanos += (Math.min(nanos, 3 * requestNanos + lateNanos()) - requestNanos) / 4;
    }
    boolean limited = 4 * inFlightBytes > limitBytes;
    if (fromDevice && limited && nanos < lateNanos()) {
      limitBytes = Math.min(BYTES_MAX, limitBytes + limitBytes / 32);
    } else if (isNetworkVolume() && nanos > 2 * lateNanos()) {
      shrink();
    }
    inFlightBytes -= request.bytes;
    admit();
  }

  /// Waits until the request is admitted.
  private InFlight begin(Disk.Priority priority, long bytes) {
    Request request = enqueue(priority, bytes);
    long beganNanos = request.await();
    return () -> ended(request, System.nanoTime() - beganNanos);
  }

  private int limitBytes(Disk.Priority priority) {
    long nanosPerByte =
        priority == Disk.Priority.FLUSH ? FLUSH_NANOS_PER_BYTE : BACKGROUND_NANOS_PER_BYTE;
    return Math.clamp(requestNanos / nanosPerByte, limitBytes, BYTES_MAX);
  }

  private long lateNanos() {
    return Math.max(LATE_NANOS_MIN, isNetworkVolume() ? 2 * idleNanos : 0);
  }

  private void shrink() {
    limitBytes = Math.max(BYTES_MIN, limitBytes - limitBytes / 4);
  }

  private void admit() {
    while (!flushes.isEmpty() || !others.isEmpty()) {
      boolean othersTurn = !others.isEmpty() && turns % TURNS_PER_BACKGROUND == 0;
      ArrayDeque<Request> queue = flushes.isEmpty() || othersTurn ? others : flushes;
      int limit = limitBytes(flushes.isEmpty() ? Disk.Priority.BACKGROUND : Disk.Priority.FLUSH);
      if (inFlightBytes > 0 && inFlightBytes + queue.getFirst().bytes > limit) {
        return;
      }
      Request next = queue.removeFirst();
      turns++;
      inFlightBytes += next.bytes;
      next.admitted.release();
    }
  }

  private interface InFlight extends AutoCloseable {
    @Override
    void close();
  }

  record Request(long bytes, Semaphore admitted) {
    /// Returns the time of the admission.
    long await() {
      admitted.acquireUninterruptibly();
      return System.nanoTime();
    }
  }
}
