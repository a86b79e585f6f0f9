package barnabas.broker.session;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A listener's client connections on one loop. Checks their timeouts, and closes the slowest when
/// memory is short. Owned by that loop.
public final class OpenSessions {
  private static final long SWEEP_MS = 5_000;

  /// The time in which an oversized response must make progress.
  private static final long STALL_MS_MAX = 5_000;

  private final Set<Session> sessions = new LinkedHashSet<>();
  private boolean sweeping;
  private boolean open;
  private @Nullable String stopReason;

  /// The one connection that may exceed the limit on unsent responses while it reads.
  private @Nullable Session oversized;

  /// Starts serving, including the connections that have been waiting.
  public void open() {
    open = true;
    for (Session session : List.copyOf(sessions)) {
      session.drained();
    }
  }

  boolean isOpen() {
    return open;
  }

  /// The number of open connections.
  public int count() {
    return sessions.size();
  }

  /// Closes the connections whose passwords or tokens are no longer valid. A client that has
  /// revoked its own still gets the answer to that request.
  public void reviewLogins() {
    for (Session session : List.copyOf(sessions)) {
      if (session.login() instanceof Login login && !session.inFlight().changesCredentials()) {
        login.review();
      }
    }
  }

  /// Closes every connection.
  public void closeAll(String reason) {
    for (Session session : List.copyOf(sessions)) {
      session.close(reason);
    }
  }

  /// Closes every connection, and those that are still moving to this loop when they arrive.
  public void stop(String reason) {
    stopReason = reason;
    closeAll(reason);
  }

  /// Whether no request is in flight on any connection.
  public boolean isQuiet() {
    for (Session session : sessions) {
      if (!session.inFlight().isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /// Null until [#stop].
  @Nullable String stopReason() {
    return stopReason;
  }

  void admit(Session session) {
    sessions.add(session);
    if (!sweeping) {
      sweeping = true;
      sweepLater(session.listenerContext());
    }
  }

  void dismiss(Session session) {
    sessions.remove(session);
    if (session == oversized) {
      oversized = null;
    }
  }

  /// Closes the connections with the most unsent bytes, until the rest fits the limit. A buffer may
  /// have twice the size of its response, so one response can exceed the limit before its client
  /// has had a chance to read it.
  void shed(ListenerContext context) {
    RefusalLog refusals = context.refusals();
    while (context.writers().isOverfullWithout(oversized == null ? 0 : unsentBytes(oversized))) {
      Session slowest = null;
      for (Session session : sessions) {
        if (session != oversized
            && (slowest == null || unsentBytes(session) > unsentBytes(slowest))) {
          slowest = session;
        }
      }
      if (slowest == null || unsentBytes(slowest) == 0) {
        return;
      } else if ((oversized == null || !isOversized(oversized)) && isOversized(slowest)) {
        oversized = slowest;
        watch(slowest);
        continue;
      }
      refusals.closed(
          slowest.whoAndWhere(),
          unsentBytes(slowest) + " bytes wait to be sent to it, and memory is short");
      slowest.close("too many unsent response bytes");
      dismiss(slowest);
    }
  }

  private void watch(Session reader) {
    long queuedBytes = queuedBytes(reader);
    ListenerContext context = reader.listenerContext();
    context
        .loop()
        .after(
            STALL_MS_MAX,
            () -> {
              if (reader != oversized) {
                return;
              } else if (!isOversized(reader)) {
                oversized = null;
                shed(context);
              } else if (queuedBytes(reader) == queuedBytes) {
                reader.refuse(
                    unsentBytes(reader) + " bytes wait to be sent to it, and memory is short");
              } else {
                watch(reader);
              }
            });
  }

  private static boolean isOversized(Session session) {
    return unsentBytes(session) > session.listenerContext().writers().bytesMax() / 2;
  }

  static long queuedBytes(Session session) {
    return session.connection == null ? 0 : session.connection.queuedBytes();
  }

  private static long unsentBytes(Session session) {
    return session.inFlight().unsentMemoryBytes();
  }

  private void sweepLater(ListenerContext context) {
    context.loop().after(SWEEP_MS, () -> sweep(context));
  }

  private void sweep(ListenerContext context) {
    long nowNanos = context.loop().nanos();
    for (Session session : List.copyOf(sessions)) {
      session.sweep(nowNanos);
      CertificateLogin.review(session);
    }
    reviewLogins();
    boolean trimmed =
        context.pool().trim() | context.writers().trim() | context.authenticationContext().trim();
    sweeping = trimmed || !sessions.isEmpty();
    if (sweeping) {
      sweepLater(context);
    }
  }
}
