package barnabas.sim.ports;

/// The limits of a cloud volume, which serves requests in their order of arrival. Owned by its
/// medium.
public final class SimVolume {
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final long BURST_NANOS = 20_000_000;
  private static final int OPERATION_BYTES = 256 << 10;

  private final long bytesPerSecond;
  private final long operationsPerSecond;
  final long latencyNanos;
  private long bytesPaidNanos;
  private long operationsPaidNanos;
  private long transferredBytes;

  public SimVolume(long bytesPerSecond, long operationsPerSecond, long latencyNanos) {
    this.bytesPerSecond = bytesPerSecond;
    this.operationsPerSecond = operationsPerSecond;
    this.latencyNanos = latencyNanos;
  }

  /// The defaults of AWS's gp3.
  public static SimVolume gp3() {
    return new SimVolume(125 << 20, 3_000, 850_000);
  }

  public long transferredBytes() {
    return transferredBytes;
  }

  /// Charges a transfer to both limits, and returns how long it waits for them.
  long charge(int bytes, long nowNanos) {
    transferredBytes += bytes;
    bytesPaidNanos =
        Math.max(bytesPaidNanos, nowNanos - BURST_NANOS) + bytes * SECOND_NANOS / bytesPerSecond;
    operationsPaidNanos =
        Math.max(operationsPaidNanos, nowNanos - BURST_NANOS)
            + Math.ceilDiv(bytes, OPERATION_BYTES) * SECOND_NANOS / operationsPerSecond;
    return Math.max(0, Math.max(bytesPaidNanos, operationsPaidNanos) - nowNanos);
  }
}
