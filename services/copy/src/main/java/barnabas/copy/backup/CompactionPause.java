package barnabas.copy.backup;

import barnabas.admin.text.Durations;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.CopyAdmin;
import barnabas.client.Reply;
import barnabas.client.Topology;
import barnabas.copy.cluster.Endpoint;
import barnabas.wire.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Keeps the brokers from compacting while a backup reads compacted topics, and reads their clocks.
/// Owned by the command's thread. A thread of its own renews the pause, since that one may wait.
public final class CompactionPause implements AutoCloseable {
  private static final int PAUSE_MS = 30_000;
  private static final long RENEWAL_MS = 2_000;
  private static final long CLOCK_SKEW_MS_MAX = 10_000;

  private static final long RETRY_MS = 100;
  private static final int ATTEMPTS_MAX = 300;

  private final Endpoint cluster;
  private final ScheduledExecutorService renewer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

  /// When each running broker's last confirmed pause was requested.
  private final Map<Integer, Long> pausedNanos = new ConcurrentHashMap<>();

  private volatile boolean lapsed;
  private volatile String lastFailure = "this command was delayed";

  public CompactionPause(Endpoint cluster) {
    this.cluster = cluster;
  }

  /// Begins the pause.
  ///
  /// @return a time that no broker's clock had passed before this call, and all have passed after
  long begin() {
    long timeMs = Collections.max(clocks(brokers()));
    var _ = renewer.scheduleWithFixedDelay(this::renew, 0, RENEWAL_MS, TimeUnit.MILLISECONDS);
    for (long lowestMs; (lowestMs = Collections.min(clocks(brokers()))) <= timeMs; ) {
      if (timeMs - lowestMs > CLOCK_SKEW_MS_MAX) {
        throw new ToolFailure(
            "the brokers' clocks differ by %s, and a backup needs them within %d s"
                .formatted(Durations.format((timeMs - lowestMs) / 1e3), CLOCK_SKEW_MS_MAX / 1_000));
      }
      cluster.pause(timeMs - lowestMs + 1);
    }
    return timeMs;
  }

  /// Ends the pause. Further calls do nothing.
  ///
  /// @throws ToolFailure if it was interrupted
  void end() {
    if (!renewer.isShutdown()) {
      renewer.shutdown();
      if (lapsed || pausedNanos.values().stream().anyMatch(CompactionPause::hasExpired)) {
        throw new ToolFailure(
            "compaction was not paused all the time (" + lastFailure + "); run the backup again");
      }
    }
  }

  @Override
  public void close() {
    renewer.close();
  }

  /// It does not wait for the brokers, since one may be down.
  private void renew() {
    cluster.<Boolean>ask(
        (one, reply) -> {
          one.describe(
              List.of(),
              Reply.of(
                  topology -> {
                    pausedNanos.keySet().retainAll(topology.brokers().keySet());
                    topology.brokers().keySet().forEach(id -> renew(one, id));
                  },
                  (_, message) -> lastFailure = message));
          reply.answered(true);
        });
  }

  private void renew(Admin admin, int brokerId) {
    long askedNanos = System.nanoTime();
    pausedNanos.putIfAbsent(brokerId, askedNanos);
    new CopyAdmin(admin)
        .prepareBackup(
            brokerId,
            PAUSE_MS,
            Reply.of(
                _ -> {
                  if (hasExpired(pausedNanos.getOrDefault(brokerId, askedNanos))) {
                    lapsed = true;
                  }
                  pausedNanos.merge(brokerId, askedNanos, Math::max);
                },
                (_, message) -> lastFailure = message));
  }

  private static boolean hasExpired(long sinceNanos) {
    return System.nanoTime() - sinceNanos > PAUSE_MS * 1_000_000L;
  }

  /// The brokers' times. If one is fenced meanwhile, the remaining brokers are asked again.
  public List<Long> clocks(Set<Integer> brokerIds) {
    for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
      try {
        List<Long> times =
            (attempt == 1 ? brokerIds : brokers()).stream().map(this::clock).toList();
        if (!times.isEmpty()) {
          return times;
        }
      } catch (ToolFailure refused) {
        if (refused.code() == ErrorCode.UNSUPPORTED_VERSION) {
          throw new ToolFailure(
              "a backup needs Barnabas 0.3 or later, after './barnabas cluster finalize'");
        } else if (refused.code() != ErrorCode.BROKER_NOT_AVAILABLE) {
          throw refused;
        }
      }
      cluster.pause(RETRY_MS);
    }
    throw new ToolFailure(
        "the brokers do not agree which of them are up; see './barnabas cluster'");
  }

  private long clock(int brokerId) {
    return cluster
        .abandoningIf(List.of(), topology -> !topology.brokers().containsKey(brokerId))
        .<Long>ask((one, reply) -> new CopyAdmin(one).prepareBackup(brokerId, PAUSE_MS, reply));
  }

  private Set<Integer> brokers() {
    return cluster.<Topology>ask((one, reply) -> one.describe(List.of(), reply)).brokers().keySet();
  }
}
