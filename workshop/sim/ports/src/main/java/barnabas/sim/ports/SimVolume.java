package barnabas.sim.ports;

import barnabas.world.Device;
import barnabas.world.Folder;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The limits of a cloud volume, which serves requests in their order of arrival. Owned by its
/// medium.
public final class SimVolume {
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long BURST_NANOS = 20_000_000;
  private static final long SLOW_REQUEST_NANOS_MAX = 10_000_000;
  private static final int OPERATION_BYTES = 256 << 10;

  private final long bytesPerSecond;
  private final long operationsPerSecond;
  private final long latencyNanos;
  private long bytesPaidNanos;
  private long operationsPaidNanos;
  private long transferredBytes;
  private boolean irregular;
  private @Nullable LongFunction<Device> reports;

  public SimVolume(long bytesPerSecond, long operationsPerSecond, long latencyNanos) {
    this.bytesPerSecond = bytesPerSecond;
    this.operationsPerSecond = operationsPerSecond;
    this.latencyNanos = latencyNanos;
  }

  /// A volume of 4 MB/s to 4 GB/s, with 300 to 100,000 operations a second and a latency of 20 µs
  /// to 2 ms.
  public static SimVolume random(long seed) {
    var random = new SplittableRandom(seed);
    return new SimVolume(
        logUniform(random, 4e6, 4e9), logUniform(random, 300, 1e5), logUniform(random, 2e4, 2e6));
  }

  /// Makes the disk report other values than the measured ones, as a function of the time. Tests
  /// with little data reach every route that way, and show that wrong estimates lose no record.
  public SimVolume reporting(LongFunction<Device> atNanos) {
    reports = atNanos;
    return this;
  }

  /// Like [#reporting], with random values that change every few milliseconds. Some requests also
  /// take much longer than others, so that they end in any order.
  public SimVolume reportingAtRandom(long seed) {
    irregular = true;
    long changeNanos = logUniform(new SplittableRandom(seed), 3e6, 3e8);
    return reporting(
        nanos -> {
          var random = new SplittableRandom(seed + nanos / changeNanos);
          return new Device(logUniform(random, 5e4, 5e6), logUniform(random, 1e6, 1e9));
        });
  }

  /// The latency of one request.
  long latencyNanos(SimRandomness random) {
    return irregular && random.chance(20) ? random.upTo(SLOW_REQUEST_NANOS_MAX) : latencyNanos;
  }

  Device reported(Device measured, long nowNanos) {
    return reports == null ? measured : reports.apply(nowNanos);
  }

  private static long logUniform(SplittableRandom random, double from, double to) {
    return (long) (from * StrictMath.pow(to / from, random.nextDouble()));
  }

  @Override
  public String toString() {
    return "%d MB/s, %d operations, %d µs"
        .formatted(bytesPerSecond / 1_000_000, operationsPerSecond, latencyNanos / 1_000);
  }

  public long transferredBytes() {
    return transferredBytes;
  }

  /// Charges a transfer to both limits, and returns how long it waits for them.
  long charge(int bytes, long nowNanos) {
    return charge(bytes, Math.ceilDiv(bytes, OPERATION_BYTES), nowNanos);
  }

  /// The same for the file system's journal in a sync. Concurrent syncs share its operations.
  long chargeMetadata(long nowNanos) {
    return charge(Folder.SECTOR_BYTES, 0.2, nowNanos);
  }

  private long charge(int bytes, double operations, long nowNanos) {
    transferredBytes += bytes;
    bytesPaidNanos =
        Math.max(bytesPaidNanos, nowNanos - BURST_NANOS) + bytes * SECOND_NANOS / bytesPerSecond;
    operationsPaidNanos =
        Math.max(operationsPaidNanos, nowNanos - BURST_NANOS)
            + (long) (operations * SECOND_NANOS / operationsPerSecond);
    return Math.max(0, Math.max(bytesPaidNanos, operationsPaidNanos) - nowNanos);
  }
}
