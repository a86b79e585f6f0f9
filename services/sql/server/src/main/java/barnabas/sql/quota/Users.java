package barnabas.sql.quota;

import barnabas.client.QuotaAdmin;
import barnabas.sql.topic.Topics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The users of one SQL server. It reads their quotas from the cluster while statements run, and
/// counts their usage apart from the broker's. Thread-safe.
public final class Users {
  private static final Logger LOG = LoggerFactory.getLogger(Users.class);

  static final long REFRESH_NANOS = 5_000_000_000L;

  /// The broker audits each request that it denies.
  private static final long RETRY_NANOS = 60_000_000_000L;

  private static final long FIRST_ANSWER_MS_MAX = 1_000;

  private final Supplier<CompletableFuture<List<QuotaAdmin.Quotas>>> describe;
  private final LongSupplier nanos;
  private final FairScheduler scheduler;
  private final Map<Usage, TokenBucket> buckets = new ConcurrentHashMap<>();
  private final CompletableFuture<Boolean> firstAnswer = new CompletableFuture<>();
  private volatile QuotaSettings settings = QuotaSettings.NONE;
  private volatile long refreshAtNanos;
  private boolean failing;

  private record Usage(String user, Quota quota) {}

  public Users(Topics topics) {
    this(topics::quotas, System::nanoTime, Runtime.getRuntime().availableProcessors());
  }

  Users(
      Supplier<CompletableFuture<List<QuotaAdmin.Quotas>>> describe,
      LongSupplier nanos,
      int cores) {
    this.describe = describe;
    this.nanos = nanos;
    scheduler = new FairScheduler(cores, nanos);
    refreshAtNanos = nanos.getAsLong();
    refresh();
    var _ = firstAnswer.completeOnTimeout(false, FIRST_ANSWER_MS_MAX, TimeUnit.MILLISECONDS);
  }

  /// @param principal such as `User:alice`
  public UserShare of(String principal) {
    firstAnswer.join();
    return new UserShare(this, principal.substring(principal.indexOf(':') + 1));
  }

  FairScheduler scheduler() {
    return scheduler;
  }

  TokenBucket bucket(String user, Quota quota) {
    return buckets.computeIfAbsent(
        new Usage(user, quota), _ -> new TokenBucket(quota.burstSeconds(), nanos.getAsLong()));
  }

  long delayNanos(String user, Quota quota) {
    long nowNanos = nanos.getAsLong();
    if (nowNanos - refreshAtNanos >= 0) {
      refresh();
    }
    return bucket(user, quota).delayNanos(settings.rate(user, quota), nowNanos);
  }

  private synchronized void refresh() {
    if (nanos.getAsLong() - refreshAtNanos >= 0) {
      refreshAtNanos = nanos.getAsLong() + RETRY_NANOS;
      var _ = describe.get().whenComplete(this::learn);
    }
  }

  private synchronized void learn(List<QuotaAdmin.Quotas> all, Throwable failure) {
    if (failure == null) {
      settings = new QuotaSettings(all);
      refreshAtNanos = nanos.getAsLong() + REFRESH_NANOS;
      buckets.entrySet().removeIf(each -> isUnused(each.getKey(), each.getValue()));
    } else if (!failing) {
      LOG.warn(
          "cannot read the users' quotas, so the last known ones apply: {}",
          Topics.refusal(failure).getMessage());
    }
    failing = failure != null;
    firstAnswer.complete(true);
  }

  private boolean isUnused(Usage usage, TokenBucket bucket) {
    return bucket.isUnused(settings.rate(usage.user, usage.quota), nanos.getAsLong());
  }
}
