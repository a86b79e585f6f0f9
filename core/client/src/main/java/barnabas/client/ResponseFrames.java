package barnabas.client;

import barnabas.wire.FrameReader;
import java.util.Queue;

/// The limits of a client's incoming frames, and the detection of peers that speak another
/// protocol.
final class ResponseFrames {
  /// Larger responses are rejected.
  static final int BYTES_MAX = 512 << 20;

  private static final int INPUT_BYTES = 16 << 10;
  private static final int TLS_ALERT = 0x1503;
  private static final int HTTP = 0x48545450;

  private ResponseFrames() {}

  /// @param inFlight the first of them gets the next response
  static FrameReader reader(Queue<PendingRequest<?>> inFlight) {
    return new FrameReader(
        INPUT_BYTES,
        bytes -> inFlight.isEmpty() ? null : inFlight.element().call.memory().apply(bytes));
  }

  /// Whether the rejected length is the start of a TLS alert.
  static boolean isTls(FrameReader frames) {
    return frames.lastPrefix() >>> Short.SIZE == TLS_ALERT;
  }

  /// Whether the rejected length is the start of an HTTP response.
  static boolean isHttp(FrameReader frames) {
    return frames.lastPrefix() == HTTP;
  }
}
