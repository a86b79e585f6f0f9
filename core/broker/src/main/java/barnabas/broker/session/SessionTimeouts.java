package barnabas.broker.session;

import org.jspecify.annotations.Nullable;

/// The timeouts of a session: for the rest of a request, for memory to receive it, and for an idle
/// connection. Owned by its session.
final class SessionTimeouts {
  /// The minimum rate at which a request must arrive after its initial timeout.
  private static final int FRAME_BYTES_PER_MS_MIN = 16;

  /// The minimum arrival rate of a request while others wait for memory.
  private static final int PRESSED_FRAME_BYTES_PER_MS_MIN = 256;

  private static final long PRESSED_FRAME_MS = 5_000;

  private final ListenerContext listenerContext;
  private long heardNanos;
  private long frameBeganNanos;
  private long frameBytes;

  SessionTimeouts(ListenerContext listenerContext) {
    this.listenerContext = listenerContext;
    this.heardNanos = listenerContext.loop().nanos();
  }

  /// Data has arrived, or the client had a valid reason to be silent until now.
  void heard(long nowNanos) {
    heardNanos = nowNanos;
  }

  /// The connection has come from another loop. Its reading may have been paused there.
  void resume(long lastHeardNanos) {
    heardNanos = lastHeardNanos;
    frameBegins(listenerContext.loop().nanos());
  }

  /// The time at which the last bytes arrived.
  long heardNanos() {
    return heardNanos;
  }

  /// Marks the start of a new request.
  void frameBegins(long nowNanos) {
    frameBeganNanos = nowNanos;
    frameBytes = 0;
  }

  /// More of the same request has arrived, but not all of it.
  void frameGrows(int bytes) {
    frameBytes += bytes;
  }

  /// The timeout message for an incomplete request; null if it still has time.
  @Nullable String slowness(long nowNanos) {
    long ms = frameMs(nowNanos);
    int bytesPerMs =
        listenerContext.pool().isPressed()
            ? PRESSED_FRAME_BYTES_PER_MS_MIN
            : FRAME_BYTES_PER_MS_MIN;
    return ms > firstFrameMs() + frameBytes / bytesPerMs
        ? "a request of which only " + frameBytes + " bytes came in " + ms + " ms"
        : null;
  }

  /// The timeout message for a request that waits for memory; null if it may wait longer.
  @Nullable String starvation(long nowNanos) {
    long ms = frameMs(nowNanos);
    return ms > firstFrameMs() + listenerContext.limits().frameTimeoutMs()
        ? "no memory for a request in " + ms + " ms"
        : null;
  }

  /// Whether the connection has exceeded its idle timeout.
  boolean isIdle(long nowNanos) {
    return (nowNanos - heardNanos) / 1_000_000 > listenerContext.limits().idleMsMax();
  }

  private long frameMs(long nowNanos) {
    return (nowNanos - frameBeganNanos) / 1_000_000;
  }

  private long firstFrameMs() {
    return listenerContext.pool().isPressed()
        ? PRESSED_FRAME_MS
        : listenerContext.limits().frameTimeoutMs();
  }
}
