package barnabas.log.directory;

import barnabas.log.PartitionLog;
import barnabas.world.Loop;
import barnabas.world.Slice;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Unloads the idle logs of a [LogRegistry]. Owned by the registry's loop.
///
/// On a *crowded* broker, one with many replicas, a log is unloaded after one idle tick. If it is
/// then needed again soon, it gets the whole idle time, so that a log in regular use is not loaded
/// again and again.
final class LogUnloader {
  private static final long TICK_MS = 1_000;
  private static final int UNLOADS_AT_ONCE = 1_024;
  private static final int CHECKS_PER_TURN = 512;

  private final Loop loop;
  private final UnloadSettings settings;
  private final Function<PartitionLog, LongSupplier> compactionDueMs;
  private final long tickMs;
  private final long idleTicksMax;
  private final Map<PartitionLog, Usage> loaded = new LinkedHashMap<>();

  /// The logs that are left to check in this tick.
  private final ArrayDeque<PartitionLog> left = new ArrayDeque<>();

  private int unloading;
  private boolean enabled;
  private boolean ticking;
  private boolean checking;
  private boolean checkDue;
  private boolean crowded;
  private @Nullable Runnable stopped;
  private boolean stopping;

  /// @param compactionDueMs see [LogResidency#unload]
  LogUnloader(
      Loop loop, UnloadSettings settings, Function<PartitionLog, LongSupplier> compactionDueMs) {
    this.loop = loop;
    this.settings = settings;
    this.compactionDueMs = compactionDueMs;
    this.tickMs = Math.min(TICK_MS, settings.idleMs());
    this.idleTicksMax = settings.idleMs() / tickMs;
  }

  void enable(int brokerReplicas) {
    enabled = true;
    crowded = brokerReplicas > settings.replicasThreshold();
    tickLater();
  }

  boolean isCrowded() {
    return crowded;
  }

  void add(PartitionLog log) {
    boolean regular = log.residency().wasUnloadedWithin(settings.idleMs());
    loaded.put(log, new Usage(regular));
    tickLater();
  }

  void remove(PartitionLog log) {
    loaded.remove(log);
  }

  /// Unloads all logs that allow it, if the broker is crowded, which shortens the next start. No
  /// later tick runs.
  void stop(Runnable done) {
    stopping = true;
    stopped = done;
    left.clear();
    if (crowded) {
      left.addAll(loaded.keySet());
    }
    check();
  }

  private void tickLater() {
    if (enabled && !ticking && !loaded.isEmpty()) {
      ticking = true;
      loop.after(tickMs, this::tick);
    }
  }

  private void tick() {
    if (stopping) {
      return;
    }
    ticking = false;
    if (left.isEmpty()) {
      left.addAll(loaded.keySet());
      check();
    }
    tickLater();
  }

  private void check() {
    checking = true;
    Slice slice = new Slice(loop, CHECKS_PER_TURN);
    while (unloading < UNLOADS_AT_ONCE && !left.isEmpty() && slice.admitItem()) {
      PartitionLog log = left.removeFirst();
      Usage usage = loaded.get(log);
      if (usage != null && !usage.unloading && (stopping || isIdle(log, usage))) {
        unload(log, usage);
      }
    }
    checking = false;
    Runnable done = stopped;
    if (!left.isEmpty() && unloading < UNLOADS_AT_ONCE) {
      checkSoon();
    } else if (done != null && left.isEmpty() && unloading == 0) {
      stopped = null;
      done.run();
    }
  }

  private boolean isIdle(PartitionLog log, Usage usage) {
    int count = log.residency().usageCount();
    usage.idleTicks = count == usage.count ? usage.idleTicks + 1 : 0;
    usage.count = count;
    return usage.idleTicks >= (crowded && !usage.regular ? 1 : idleTicksMax);
  }

  private void unload(PartitionLog log, Usage usage) {
    unloading++;
    usage.unloading = true;
    log.residency()
        .unload(
            compactionDueMs.apply(log),
            () -> {
              unloading--;
              usage.unloading = false;
              if (!checking) {
                checkSoon();
              }
            });
  }

  private void checkSoon() {
    if (!checkDue) {
      checkDue = true;
      loop.post(
          () -> {
            checkDue = false;
            check();
          });
    }
  }

  private static final class Usage {
    /// Whether the log was loaded again soon after it was unloaded.
    private final boolean regular;

    private int count = -1;
    private int idleTicks;
    private boolean unloading;

    Usage(boolean regular) {
      this.regular = regular;
    }
  }
}
