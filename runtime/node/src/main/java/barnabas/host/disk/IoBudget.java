package barnabas.host.disk;

import barnabas.world.Device;
import barnabas.world.DeviceModel;
import barnabas.world.DeviceModel.Kind;
import barnabas.world.Disk;
import barnabas.world.Invariant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// Passes the requests to one device through its [DeviceModel], and limits the bytes that
/// background tasks have in flight to [Device#backgroundBytes], so that synced writes find a short
/// queue (ADR 35). Shared by the device's directories and threads; guarded by itself.
public final class IoBudget {
  static final int BYTES_MIN = 128 << 10;
  private static final int BYTES_MAX = 32 << 20;
  private static final int PIECE_BYTES_MAX = 2 << 20;

  /// A smaller request takes as much of a volume's operations as this size takes of its bandwidth.
  static final int OPERATION_BYTES = 32 << 10;

  /// However long the device's queue is, the limit allows 12 MB/s, and 62 MB/s for flushes. The
  /// queue may be another program's, which would otherwise get the whole device.
  private static final long BACKGROUND_NANOS_PER_BYTE = 80;

  private static final long FLUSH_NANOS_PER_BYTE = 16;

  private static final int BYTES_PER_NANO_MAX = 8;
  private static final long STALL_NANOS = 2_000_000;

  /// Flushes get all other turns while they wait.
  private static final int TURNS_PER_BACKGROUND = 4;

  private static final Map<Object, IoBudget> OF_DEVICES = new ConcurrentHashMap<>();
  private static final ThreadLocal<Disk.Priority> PRIORITY =
      ThreadLocal.withInitial(() -> Disk.Priority.FOREGROUND);

  private final ArrayDeque<Request> flushes = new ArrayDeque<>();
  private final ArrayDeque<Request> others = new ArrayDeque<>();
  private final DeviceModel model = new DeviceModel(System.nanoTime());
  private volatile Device device = Device.UNKNOWN;

  /// The moving average of the durations of background requests.
  private volatile long requestNanos;

  private long inFlightBytes;
  private long turns;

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
    Disk.Priority before = priority();
    PRIORITY.set(priority);
    try {
      return operation.run();
    } finally {
      PRIORITY.set(before);
    }
  }

  /// The priority of the calling thread's requests.
  static Disk.Priority priority() {
    return PRIORITY.get();
  }

  /// Whether the calling thread's requests are limited.
  static boolean applies() {
    return priority() == Disk.Priority.FLUSH || priority() == Disk.Priority.BACKGROUND;
  }

  /// See [Disk#device].
  Device device() {
    return device;
  }

  /// The size into which the calling thread splits its I/O requests: a multiple of the sector size.
  int pieceBytes() {
    return applies() ? pieceBytes(priority()) : 1 << 30;
  }

  /// The least size of the calling thread's reads from the device. A read that takes turns with the
  /// flushes must be as large as those, or it gets a small share of the bandwidth.
  int readAheadBytes() {
    return priority() == Disk.Priority.FLUSH ? pieceBytes() : 0;
  }

  /// The size of a request within the budget, a power of two.
  int pieceBytes(Disk.Priority priority) {
    return Math.clamp(Integer.highestOneBit(limitBytes(priority) / 2), BYTES_MIN, PIECE_BYTES_MAX);
  }

  /// Runs one write with the priority of flushes, whatever the calling thread's.
  void flush(long bytes, Runnable operation) {
    try (var _ = begin(Disk.Priority.FLUSH, Kind.WRITE, bytes)) {
      operation.run();
    }
  }

  /// Runs one request to the device, as soon as the calling thread's priority allows.
  <T> T spend(Kind kind, long bytes, HostDisk.Operation<T> operation) throws IOException {
    try (var _ = applies() ? begin(priority(), kind, bytes) : measure(kind, bytes)) {
      return operation.run();
    }
  }

  /// Reports a request that is not limited. It lasts until the result is closed.
  InFlight measure(Kind kind, long bytes) {
    long beganNanos = began();
    return () -> measured(kind, bytes, beganNanos);
  }

  private synchronized long began() {
    long now = System.nanoTime();
    model.began(now);
    return now;
  }

  /// @return the duration
  private synchronized long measured(Kind kind, long bytes, long beganNanos) {
    long now = System.nanoTime();
    // A request that was much faster than any device only used the page cache.
    long deviceNanosMin = device.latencyNanos() / 2 + bytes / BYTES_PER_NANO_MAX;
    boolean cached = kind != Kind.SYNCED_WRITE && now - beganNanos < deviceNanosMin;
    model.ended(kind, cached ? 0 : bytes, beganNanos, now);
    device = model.device();
    return now - beganNanos;
  }

  synchronized Request enqueue(Disk.Priority priority, long bytes) {
    var request = new Request(Math.max(bytes, OPERATION_BYTES), new Semaphore(0));
    (priority == Disk.Priority.FLUSH ? flushes : others).addLast(request);
    admit();
    return request;
  }

  synchronized void ended(Request request, long nanos) {
    Invariant.ordered(request.bytes, inFlightBytes, "a request must end once", request);
    // One stall is no queue.
    requestNanos += (Math.min(nanos, 3 * requestNanos + STALL_NANOS) - requestNanos) / 4;
    inFlightBytes -= request.bytes;
    admit();
  }

  /// Waits until the request is admitted.
  private InFlight begin(Disk.Priority priority, Kind kind, long bytes) {
    Request request = enqueue(priority, bytes);
    request.admitted.acquireUninterruptibly();
    long beganNanos = began();
    return () -> ended(request, measured(kind, bytes, beganNanos));
  }

  private int limitBytes(Disk.Priority priority) {
    long nanosPerByte =
        priority == Disk.Priority.FLUSH ? FLUSH_NANOS_PER_BYTE : BACKGROUND_NANOS_PER_BYTE;
    long bytes = Math.max(requestNanos / nanosPerByte, device.backgroundBytes());
    return Math.clamp(bytes, BYTES_MIN, BYTES_MAX);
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

  interface InFlight extends AutoCloseable {
    @Override
    void close();
  }

  record Request(long bytes, Semaphore admitted) {}
}
