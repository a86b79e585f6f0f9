package barnabas.tools.backup;

import barnabas.client.Admin;
import barnabas.client.CopyAdmin;
import barnabas.client.Reply;
import barnabas.client.Topology;
import barnabas.tools.output.Durations;
import barnabas.tools.output.ToolFailure;
import barnabas.tools.transfer.Endpoint;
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
final class CompactionPause implements AutoCloseable {
  private static final int PAUSE_MS = 30_000;
  private static final long RENEWAL_MS = 2_000;
  private static final long CLOCK_SKEW_MS_MAX = 10_000;

  private final Endpoint cluster;
  private final ScheduledExecutorService renewer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

  /// When each running broker's last confirmed pause was requested.
  private final Map<Integer, Long> pausedNanos = new ConcurrentHashMap<>();

  private volatile boolean lapsed;
  private volatile String lastFailure = "this command was delayed";

  CompactionPause(Endpoint cluster) {
    this.cluster = cluster;
  }

  /// Begins the pause.
  ///
  /// @return a time that no broker's clock had passed before this call, and all have passed after
  long begin() {
    long timeMs = Collections.max(clocks());
    var _ = renewer.scheduleWithFixedDelay(this::renew, 0, RENEWAL_MS, TimeUnit.MILLISECONDS);
    for (long lowestMs; (lowestMs = Collections.min(clocks())) <= timeMs; ) {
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

  private List<Long> clocks() {
    try {
      return brokers().stream()
          .map(
              id ->
                  cluster.<Long>ask(
                      (one, reply) -> new CopyAdmin(one).prepareBackup(id, PAUSE_MS, reply)))
          .toList();
    } catch (ToolFailure refused) {
      throw refused.code() == ErrorCode.UNSUPPORTED_VERSION
          ? new ToolFailure(
              "a backup needs Barnabas 0.3 or later, after './barnabas cluster finalize'")
          : refused;
    }
  }

  private Set<Integer> brokers() {
    return cluster.<Topology>ask((one, reply) -> one.describe(List.of(), reply)).brokers().keySet();
  }
}
