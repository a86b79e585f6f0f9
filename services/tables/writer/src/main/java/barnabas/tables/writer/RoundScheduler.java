package barnabas.tables.writer;

import barnabas.process.Backoff;
import barnabas.tables.catalog.TableStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the rounds of this writer's tables on a few threads, the longest overdue first. The heap
/// depends on the threads, and not on the number of tables. Thread-safe.
final class RoundScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(RoundScheduler.class);
  private static final long THREAD_HEAP_BYTES = 150 << 20;
  private static final long STOP_MS_MAX = 6_000;

  private final WriterContext context;
  private final ScheduledThreadPoolExecutor threads =
      new ScheduledThreadPoolExecutor(
          Math.clamp(Runtime.getRuntime().maxMemory() / THREAD_HEAP_BYTES, 1, 32),
          Thread.ofPlatform().name("table-", 1).daemon().factory());
  private final Map<String, Slot> slots = new HashMap<>();
  private Set<String> enabled = Set.of();

  /// A table with its next round. Guarded by the scheduler.
  private static final class Slot {
    private final TableWriter writer;

    /// Null once the table is not this writer's.
    private @Nullable TableConfig config;

    /// Null while a round runs.
    private @Nullable Future<?> next;

    /// Only the newest scheduled round may run.
    private int turn;

    Slot(TableWriter writer) {
      this.writer = writer;
    }
  }

  RoundScheduler(WriterContext context) {
    this.context = context;
    threads.setRemoveOnCancelPolicy(true);
    threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /// A new or changed table gets a round at once.
  synchronized void assign(Map<String, TableConfig> tables, Predicate<String> owned) {
    enabled = tables.keySet();
    for (String topic : enabled) {
      if (owned.test(topic) && !slots.containsKey(topic)) {
        var slot = new Slot(new TableWriter(context, topic));
        slots.put(topic, slot);
        schedule(topic, slot, 0);
      }
    }
    slots.forEach(
        (topic, slot) -> {
          TableConfig config = owned.test(topic) ? tables.get(topic) : null;
          if (!Objects.equals(config, slot.config)) {
            slot.config = config;
            if (slot.next != null) {
              slot.next.cancel(false);
              schedule(topic, slot, 0);
            }
          }
        });
  }

  synchronized List<TableStatus> statuses() {
    return slots.values().stream().map(slot -> slot.writer.status()).toList();
  }

  /// A round that does not end in time is lost as in a crash.
  void stop() throws InterruptedException {
    synchronized (this) {
      threads.shutdown();
    }
    var _ = threads.awaitTermination(STOP_MS_MAX, TimeUnit.MILLISECONDS);
    synchronized (this) {
      slots.values().stream()
          .filter(slot -> slot.next != null)
          .forEach(slot -> slot.writer.close());
    }
  }

  private void schedule(String topic, Slot slot, long delayMs) {
    int turn = ++slot.turn;
    slot.next =
        threads.isShutdown()
            ? new CompletableFuture<>()
            : threads.schedule(() -> run(topic, slot, turn), delayMs, TimeUnit.MILLISECONDS);
  }

  private void run(String topic, Slot slot, int turn) {
    TableConfig config;
    boolean stopped;
    synchronized (this) {
      if (turn != slot.turn || threads.isShutdown()) {
        return;
      }
      slot.next = null;
      config = slot.config;
      stopped = !enabled.contains(topic);
    }
    long delayMs = Backoff.PAUSE_MS_MAX;
    try {
      if (config == null) {
        slot.writer.retire(stopped);
      } else {
        delayMs = slot.writer.run(config);
      }
    } catch (RuntimeException | Error e) {
      LOG.error("the writer of {} has failed", topic, e);
    }
    synchronized (this) {
      if (config == null) {
        slots.remove(topic);
      } else {
        schedule(topic, slot, config.equals(slot.config) ? delayMs : 0);
      }
    }
  }
}
