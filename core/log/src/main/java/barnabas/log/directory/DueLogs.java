package barnabas.log.directory;

import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.log.readiness.Need;
import barnabas.world.Countdown;
import barnabas.world.Slice;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the unloaded and the small logs of a [LogRegistry] for which retention or compaction is
/// due, and loads them at a limited rate. Owned by the registry's loop.
final class DueLogs {
  private static final Logger LOG = LoggerFactory.getLogger(DueLogs.class);
  private static final long INTERVAL_MS_MIN = 1_000;
  private static final long INTERVAL_MS_MAX = 60_000;
  private static final int CHECKS_PER_TURN = 2_000;

  /// Each log stays loaded for some seconds, so the rate limits their memory.
  private static final int LOADS_PER_PAUSE = 20;

  private static final long PAUSE_MS = 100;

  private final LogRegistry registry;
  private final long intervalMs;
  private boolean started;
  private boolean stopped;

  DueLogs(LogRegistry registry, long retentionIntervalMs) {
    this.registry = registry;
    this.intervalMs = Math.clamp(retentionIntervalMs, INTERVAL_MS_MIN, INTERVAL_MS_MAX);
  }

  /// Called when there is an unloaded log.
  void start() {
    if (!started) {
      started = true;
      registry.loop().after(intervalMs, () -> checkAfter(null));
    }
  }

  void stop() {
    stopped = true;
  }

  private void checkAfter(@Nullable LogId first) {
    if (stopped || registry.offline() != null) {
      return;
    }
    List<PartitionLog> due = new ArrayList<>();
    LogId last = null;
    Iterator<PartitionLog> logs = registry.logsAfter(first).iterator();
    Slice slice = new Slice(registry.loop(), CHECKS_PER_TURN);
    while (due.size() < LOADS_PER_PAUSE && logs.hasNext() && slice.admitItem()) {
      PartitionLog log = logs.next();
      last = log.id();
      if (log.residency().isMaintenanceDue()) {
        due.add(log);
      }
    }
    LogId next = logs.hasNext() ? last : null;
    Countdown loaded =
        new Countdown(
            due.size(),
            () ->
                registry
                    .loop()
                    .after(
                        next == null ? intervalMs : due.isEmpty() ? 0 : PAUSE_MS,
                        () -> checkAfter(next)));
    for (PartitionLog log : due) {
      log.whenReady(
          Need.FILES,
          loaded::arrived,
          refusal -> {
            LOG.debug(
                "{}: not loaded for retention or compaction: {}", log.name(), refusal.reason());
            loaded.arrived();
          });
    }
  }
}
