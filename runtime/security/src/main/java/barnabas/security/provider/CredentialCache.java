package barnabas.security.provider;

import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Caches a client's token or ticket, and renews it when an authentication needs it. Shared by all
/// loops, which never take its lock.
///
/// While the credential is valid, no authentication waits for or fails because of a provider that
/// is known to be down.
public final class CredentialCache<T> {
  private static final Logger LOG = LoggerFactory.getLogger(CredentialCache.class);

  /// If no authentication has succeeded for this long, a new credential is fetched in the
  /// background, since its key may have been revoked. A mechanism is not notified of rejections.
  private static final long DOUBT_MS = 5_000;

  /// After a failure, authentications fail with the same error for this long.
  private static final long RETRY_PAUSE_MS = 1_000;

  private final String name;
  private final ProviderThread thread;
  private final double windowFactor;
  private final ProviderThread.Task<Grant<T>> provider;
  private final InstantSource clock;
  private volatile @Nullable Held<T> held;
  private volatile @Nullable Failure failure;

  /// The start of the first authentication that no success has followed.
  private volatile @Nullable Long unconfirmedSinceMs;

  /// @param name the credential's name for the log
  /// @param windowFactor the part of its lifetime after which an authentication waits for a new
  ///   credential
  public CredentialCache(
      String name,
      double windowFactor,
      InstantSource clock,
      ProviderThread.Task<Grant<T>> provider) {
    this.name = name;
    this.thread = new ProviderThread(name + " renewal");
    this.windowFactor = windowFactor;
    this.clock = clock;
    this.provider = provider;
  }

  /// Delivers a credential on the loop, possibly before this returns.
  public void obtain(Loop loop, Outcome<T> outcome) {
    if (unconfirmedSinceMs == null) {
      unconfirmedSinceMs = clock.millis();
    }
    Held<T> known = held;
    if (known == null || !lasts(known, failure == null ? windowFactor : 1)) {
      thread.run(loop, 0, this::renew, outcome);
      return;
    }
    if (!isFresh(known)) {
      // Nobody waits for this, and a failure is in the log.
      thread.run(loop, 0, this::renew, Outcome.of(_ -> {}, _ -> {}));
    }
    outcome.done(known.grant.credential);
  }

  /// A server has accepted the credential.
  public void confirm() {
    unconfirmedSinceMs = null;
  }

  /// Returns a fresh credential, and may block.
  public synchronized T renew() throws IOException {
    Held<T> known = held;
    if (known != null && isFresh(known)) {
      return known.grant.credential;
    }
    try {
      return fetch();
    } catch (IOException e) {
      if (known != null && lasts(known, 1)) {
        return known.grant.credential;
      }
      throw e;
    }
  }

  private T fetch() throws IOException {
    Failure last = failure;
    if (last != null && isWithin(last.atMs, RETRY_PAUSE_MS)) {
      throw last.cause;
    }
    try {
      long askedMs = clock.millis();
      Grant<T> grant = provider.run();
      held = new Held<>(grant, askedMs);
      failure = null;
      unconfirmedSinceMs = null;
      if (last != null) {
        LOG.info("obtained a new {} after earlier failures", name);
      }
      return grant.credential;
    } catch (IOException e) {
      failure = new Failure(e, clock.millis());
      if (last == null) {
        LOG.warn("failed to obtain a new {}: {}", name, e.getMessage());
      }
      throw e;
    }
  }

  private boolean isFresh(Held<T> known) {
    Long sinceMs = unconfirmedSinceMs;
    return lasts(known, windowFactor) && (sinceMs == null || isWithin(sinceMs, DOUBT_MS));
  }

  private boolean lasts(Held<T> known, double partOfLifetime) {
    return isWithin(known.sinceMs, (long) (known.grant.lifetimeMs * partOfLifetime));
  }

  /// By the wall clock, which keeps running while a machine sleeps. If it is set back, the time
  /// counts as elapsed.
  private boolean isWithin(long sinceMs, long durationMs) {
    long passedMs = clock.millis() - sinceMs;
    return passedMs >= 0 && passedMs < durationMs;
  }

  /// A credential from a provider, with its lifetime.
  ///
  /// @param lifetimeMs from now; 0 for a credential that is used for one authentication
  public record Grant<T>(T credential, long lifetimeMs) {}

  private record Held<T>(Grant<T> grant, long sinceMs) {}

  private record Failure(IOException cause, long atMs) {}
}
