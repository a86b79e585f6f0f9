package barnabas.broker.quota;

import barnabas.metadata.config.QuotaKey;

/// The quota windows, which determine how large a burst may be.
///
/// @param count `quota.window.num`
/// @param seconds `quota.window.size.seconds`
/// @param mutationSeconds `controller.quota.window.num` times
///   `controller.quota.window.size.seconds`
public record RateWindows(int count, int seconds, int mutationSeconds) {

  /// The burst, in seconds' worth of the rate. Bytes should flow evenly, so they get one window;
  /// requests and connections come in bursts, so they get all windows but one, as in Apache Kafka.
  double secondsAtOnce(QuotaKey key) {
    return switch (key) {
      case PRODUCER_BYTE_RATE, CONSUMER_BYTE_RATE -> seconds;
      case REQUEST_PERCENTAGE, CONNECTION_CREATION_RATE ->
          Math.max(1, count - 1) * (double) seconds;
      case CONTROLLER_MUTATION_RATE -> mutationSeconds;
    };
  }

  /// The largest debt, in seconds' worth of the rate. One slow request throttles a client for at
  /// most one window.
  double secondsMax(QuotaKey key) {
    return switch (key) {
      case REQUEST_PERCENTAGE -> secondsAtOnce(key) + seconds;
      case PRODUCER_BYTE_RATE,
          CONSUMER_BYTE_RATE,
          CONTROLLER_MUTATION_RATE,
          CONNECTION_CREATION_RATE ->
          Double.POSITIVE_INFINITY;
    };
  }
}
