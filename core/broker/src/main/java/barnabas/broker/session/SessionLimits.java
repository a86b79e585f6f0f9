package barnabas.broker.session;

/// The limits of one client connection.
///
/// @param frameBytesMax the longest request, Kafka's `socket.request.max.bytes`
/// @param requestsInFlightMax the most requests in flight
/// @param queuedBytesMax the unsent response bytes at which no more requests are started
/// @param frameTimeoutMs the time for a request to arrive after its first byte; large requests get
///   more time in proportion to the bytes received
/// @param idleMsMax the idle time after which a connection is closed, `connections.max.idle.ms`
public record SessionLimits(
    int frameBytesMax,
    int requestsInFlightMax,
    long queuedBytesMax,
    long frameTimeoutMs,
    long idleMsMax) {

  /// Kafka's defaults, and ours where Kafka has none.
  public static final SessionLimits DEFAULT =
      new SessionLimits(100 << 20, 64, 4 << 20, 30_000, 600_000);
}
