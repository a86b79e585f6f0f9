package barnabas.host.linux;

import barnabas.wire.DescribeActivityResponse.DeviceRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A block device's load and the limit that it has reached, estimated from the kernel's counters
/// (Documentation/block/stat.rst). Owned by the thread of the [DeviceMonitor].
///
/// Busy time alone does not show saturation: one synchronous writer keeps a device busy far below
/// its limits. At a limit, requests also take longer than they do without a queue.
final class BlockDevice {
  private static final String NONE = "none";
  private static final String BANDWIDTH = "bandwidth";
  private static final String OPERATIONS = "operations";
  static final List<String> LIMITS = List.of(BANDWIDTH, OPERATIONS);

  private static final double SATURATED_BUSY_SHARE = 0.75;
  private static final double SATURATED_SLOWDOWN = 2;

  /// The average number of requests in flight from which they count as queued.
  private static final double QUEUE_DEPTH_MIN = 2;

  /// Requests of this size can use up the bandwidth one at a time, as within the I/O budget.
  private static final long LARGE_REQUEST_BYTES = 96 << 10;

  /// The request size at which AWS's gp3 reaches both limits: 125 MiB/s and 3,000 operations.
  private static final long BREAK_EVEN_BYTES = (125 << 20) / 3_000;

  /// The latency of a cloud volume, which applies until the device's own has been measured.
  private static final double DEFAULT_BASE_LATENCY_MS = 1;

  /// The kernel counts whole milliseconds, so fewer requests give no usable average.
  private static final int BASE_REQUESTS_MIN = 100;

  private final Path statFile;
  private @Nullable Counters last;

  /// The lowest average latency of small requests without a queue.
  private double baseLatencyMs = Double.POSITIVE_INFINITY;

  BlockDevice(Path statFile) {
    this.statFile = statFile;
  }

  /// The device that holds a directory; null if its file system names none, as tmpfs and NFS.
  static @Nullable BlockDevice of(Path directory) throws IOException {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return null;
    }
    Path statFile = statFile((Long) Files.getAttribute(directory, "unix:dev"));
    return Files.isReadable(statFile) ? new BlockDevice(statFile) : null;
  }

  /// @param number a `dev_t`, as makedev(3) encodes it
  static Path statFile(long number) {
    long major = (number >>> 8) & 0xfff;
    long minor = (number & 0xff) | ((number >>> 12) & 0xffffff00L);
    return Path.of("/sys/dev/block", major + ":" + minor, "stat");
  }

  /// The load since the previous sample; null if there is none, or the counters are off or reset.
  @Nullable DeviceRow sample(long atNanos) throws IOException {
    Counters before = last;
    Counters now =
        Counters.parse(TimeUnit.NANOSECONDS.toMillis(atNanos), Files.readString(statFile));
    last = now;
    if (before == null || now.requests == 0) {
      return null;
    }
    Counters interval = now.minus(before);
    if (interval.elapsedMs <= 0 || interval.requests < 0 || interval.bytes < 0) {
      return null;
    }
    if (interval.requests >= BASE_REQUESTS_MIN
        && !interval.queued()
        && interval.requestBytes() < BREAK_EVEN_BYTES) {
      baseLatencyMs = Math.min(baseLatencyMs, interval.latencyMs());
    }
    return new DeviceRow(
        limit(interval),
        interval.busyShare(),
        interval.bytes * 1e3 / interval.elapsedMs,
        interval.requests * 1e3 / interval.elapsedMs);
  }

  private String limit(Counters interval) {
    double baseMs = Double.isFinite(baseLatencyMs) ? baseLatencyMs : DEFAULT_BASE_LATENCY_MS;
    boolean saturated =
        interval.busyShare() >= SATURATED_BUSY_SHARE
            && interval.latencyMs() > SATURATED_SLOWDOWN * baseMs
            && (interval.queued() || interval.requestBytes() >= LARGE_REQUEST_BYTES);
    if (!saturated) {
      return NONE;
    }
    return interval.requestBytes() >= BREAK_EVEN_BYTES ? BANDWIDTH : OPERATIONS;
  }

  /// Totals of reads and writes, or the difference of two totals.
  ///
  /// @param waitMs the sum of the requests' durations
  /// @param busyMs the time with at least one request in flight
  private record Counters(long elapsedMs, long requests, long bytes, long waitMs, long busyMs) {
    private static final int COUNTER_UNIT_BYTES = 512;

    static Counters parse(long elapsedMs, String line) throws IOException {
      String[] fields = line.strip().split(" +", -1);
      try {
        return new Counters(
            elapsedMs,
            Long.parseLong(fields[0]) + Long.parseLong(fields[4]),
            (Long.parseLong(fields[2]) + Long.parseLong(fields[6])) * COUNTER_UNIT_BYTES,
            Long.parseLong(fields[3]) + Long.parseLong(fields[7]),
            Long.parseLong(fields[9]));
      } catch (NumberFormatException | IndexOutOfBoundsException e) {
        throw new IOException("malformed device counters: " + line.strip(), e);
      }
    }

    /// The kernel's times wrap around at 32 bits.
    Counters minus(Counters before) {
      return new Counters(
          elapsedMs - before.elapsedMs,
          requests - before.requests,
          bytes - before.bytes,
          Integer.toUnsignedLong((int) (waitMs - before.waitMs)),
          Integer.toUnsignedLong((int) (busyMs - before.busyMs)));
    }

    double busyShare() {
      return Math.min(1, (double) busyMs / elapsedMs);
    }

    boolean queued() {
      return waitMs >= QUEUE_DEPTH_MIN * busyMs;
    }

    double latencyMs() {
      return (double) waitMs / Math.max(1, requests);
    }

    long requestBytes() {
      return bytes / Math.max(1, requests);
    }
  }
}
