package barnabas.world;

/// The measurements of a [DeviceModel] for the device that holds a log directory (ADR 35). These
/// are estimates that only decide how much I/O is in flight, so any values are safe.
///
/// @param latencyNanos the duration of a small synced write without a queue; 0 if unknown
/// @param bytesPerSecond the bandwidth; a lower bound until the device has had a queue
public record Device(long latencyNanos, long bytesPerSecond) {

  /// Before the first measurement.
  public static final Device UNKNOWN = new Device(0, 0);

  /// The time that a producer's write may wait behind background requests.
  private static final long BACKGROUND_DELAY_NANOS = 2_500_000;

  /// The bytes that background tasks should have in flight. More than the product of bandwidth and
  /// latency keeps the device busy, and lets an estimate of the bandwidth that is too low grow.
  public long backgroundBytes() {
    return (long)
        (bytesPerSecond * ((latencyNanos + latencyNanos / 4 + BACKGROUND_DELAY_NANOS) / 1e9));
  }
}
