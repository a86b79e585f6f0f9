package barnabas.broker.session;

import barnabas.world.Loop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds back a connection's requests while its IP address exceeds the connection rate quota or its
/// client is throttled. Owned by its session.
final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  private final ListenerContext listenerContext;
  private final Session session;
  private boolean arriving;
  private boolean closed;
  private Loop.@Nullable Timer muted;
  private long mutedUntilNanos;

  /// @param arriving false if the connection was admitted on another loop
  Admission(ListenerContext listenerContext, Session session, boolean arriving) {
    this.arriving = arriving;
    this.listenerContext = listenerContext;
    this.session = session;
  }

  boolean isOpen() {
    return !arriving && muted == null;
  }

  /// Whether the client is throttled, and therefore silent.
  boolean isMuted() {
    return muted != null;
  }

  /// Checks whether the connection may stay. One that exceeds the rate is checked again after a
  /// while: closing it at once would only make the client reconnect.
  void arrive() {
    arrive(false);
  }

  private void arrive(boolean waited) {
    if (!closed) {
      listenerContext.throttle().connect(session.host(), waitMs -> arrived(waitMs, waited));
    }
  }

  private void arrived(int waitMs, boolean waited) {
    if (waitMs == 0) {
      arriving = false;
      session.admissionOpened();
    } else if (waited) {
      session.refuse("the client's address exceeds the connection rate quota");
    } else {
      long delayMs = Math.min(waitMs, listenerContext.throttle().longestWaitMs());
      if (LOG.isDebugEnabled()) {
        LOG.debug(
            "{}: admitted after {} ms because of the connection rate quota",
            session.whoAndWhere(),
            delayMs);
      }
      listenerContext.loop().after(delayMs, () -> arrive(true));
    }
  }

  /// Starts no further request for this long. The client knows the throttle time and should wait
  /// too (KIP-219).
  void mute(int ms) {
    long untilNanos = listenerContext.loop().nanos() + ms * 1_000_000L;
    if (muted != null) {
      if (untilNanos <= mutedUntilNanos) {
        return;
      }
      muted.cancel();
    }
    mutedUntilNanos = untilNanos;
    muted = listenerContext.loop().after(ms, this::unmute);
  }

  private void unmute() {
    muted = null;
    session.admissionOpened();
  }

  /// The session is over.
  void close() {
    closed = true;
    if (muted != null) {
      muted.cancel();
    }
  }
}
