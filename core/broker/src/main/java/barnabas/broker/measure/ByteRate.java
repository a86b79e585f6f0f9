package barnabas.broker.measure;

/// The rate of appends to a partition, averaged over at least a minute. Immutable.
///
/// @param bytes the partition's counter at the end of that time
/// @param nanos the loop's monotonic clock at the end of that time
public record ByteRate(long bytes, long nanos, long bytesPerSecond) {
  private static final long WINDOW_NANOS = 60_000_000_000L;

  /// The rate after another reading of the counter.
  ByteRate next(long nowBytes, long nowNanos) {
    long elapsedNanos = nowNanos - nanos;
    return elapsedNanos < WINDOW_NANOS
        ? this
        : new ByteRate(nowBytes, nowNanos, (nowBytes - bytes) / (elapsedNanos / 1_000_000_000));
  }
}
