package barnabas.copy.cluster;

import barnabas.admin.text.ToolFailure;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The size of one client's fetches, which follows the path's bandwidth and round trip.
///
/// The path is idle for one round trip between two fetches. So a fetch is to last [#ROUND_TRIPS] of
/// them at the rate of the last one. Thread-safe.
final class FetchSize {
  static final int BYTES_MIN = 4 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(FetchSize.class);
  private static final int BYTES_MAX = 16 << 20;
  private static final int ROUND_TRIPS = 8;

  /// Each copier holds up to four fetches, and all of them get half of the heap.
  private static final int HEAP_SHARE = 8 * WorkQueue.THREADS;

  /// The round trip is the shortest of this many, since the first may load classes.
  private static final int MEASUREMENTS = 2;

  private final int bytesMax;
  private int bytes = BYTES_MIN;
  private long roundTripNanos = Long.MAX_VALUE;
  private int measurements;

  FetchSize(long heapBytes) {
    bytesMax = Math.clamp(heapBytes / HEAP_SHARE, BYTES_MIN, BYTES_MAX);
  }

  synchronized int bytes() {
    return bytes;
  }

  /// Notes a fetch. One that is less than half full says nothing about the path.
  ///
  /// @param roundTrip measures a small request, in nanoseconds. It runs without the lock, and its
  ///   failure leaves the size as it is
  void fetched(long fetchedBytes, long nanos, LongSupplier roundTrip) {
    if (fetchedBytes < bytes() / 2) {
      return;
    }
    try {
      if (needsRoundTrip()) {
        addRoundTrip(roundTrip.getAsLong());
      }
      resize(fetchedBytes, nanos);
    } catch (ToolFailure e) {
      LOG.debug("the fetch size stays, since the round trip was not measured: {}", e.toString());
    }
  }

  private synchronized boolean needsRoundTrip() {
    return measurements < MEASUREMENTS;
  }

  private synchronized void addRoundTrip(long nanos) {
    measurements++;
    roundTripNanos = Math.min(roundTripNanos, nanos);
  }

  private synchronized void resize(long fetchedBytes, long nanos) {
    double wanted = (double) fetchedBytes / Math.max(1, nanos) * roundTripNanos * ROUND_TRIPS;
    bytes = Math.clamp((long) wanted, BYTES_MIN, bytesMax);
  }
}
