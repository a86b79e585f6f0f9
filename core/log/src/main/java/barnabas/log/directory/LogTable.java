package barnabas.log.directory;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.Lanes;
import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.log.file.LogTasks;
import barnabas.log.recovery.DirectoryRecovery;
import barnabas.log.recovery.RecoveredLog;
import barnabas.world.Disk;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the logs of a directory: the checkpoint entries of the loaded ones, and the summaries of
/// the others. Owned by the directory's journal loop.
final class LogTable {
  private static final Logger LOG = LoggerFactory.getLogger(LogTable.class);

  private final Loop loop;
  private final Disk disk;
  private final SummaryStore summaries;
  private final StaleCheckpointGuard vacancies;

  private final UnopenedLogs unopened;

  private final TreeMap<LogId, Checkpoint.Entry> checkpoint = new TreeMap<>();
  private boolean changed;
  private @Nullable IOException failure;

  /// @param checkpointing writes a checkpoint, and then runs the given task
  LogTable(
      Loop loop,
      Disk disk,
      DirectoryRecovery.Recovered from,
      UnopenedLogs unopened,
      SummaryStore summaries,
      Consumer<Runnable> checkpointing) {
    this.loop = loop;
    this.disk = disk;
    this.summaries = summaries;
    this.unopened = unopened;
    this.vacancies =
        new StaleCheckpointGuard(
            from.checkpointed(),
            done -> {
              changed = true;
              checkpointing.accept(done);
            });
    from.logs().forEach((log, each) -> checkpoint.put(log, each.checkpoint()));
  }

  SummaryStore summaries() {
    return summaries;
  }

  /// See [RegistryListener#take].
  void take(LogId log, Consumer<LogSummary> unloaded, Outcome<RecoveredLog> outcome) {
    unopened.take(
        log,
        taken -> {
          LogSummary summary = summaries.unloaded(log);
          if (taken != null) {
            outcome.done(taken);
          } else if (summary != null) {
            unloaded.accept(summary);
          } else {
            outcome.failed(new IOException("there is no log " + log));
          }
        });
  }

  /// See [RegistryListener#vacate].
  void vacate(LogId log, Outcome<LogId> outcome) {
    if (failure != null) {
      outcome.failed(failure);
    } else if (checkpoint.containsKey(log) || summaries.unloaded(log) != null) {
      outcome.failed(new IOException("log " + log + " already exists"));
    } else {
      summaries.release(log, Outcome.of(_ -> vacancies.vacate(log, outcome), outcome::failed));
    }
  }

  void loaded(LogId log, Checkpoint.Entry entry) {
    checkpoint.put(log, entry);
    changed = true;
  }

  /// The checkpoint keeps the entry until the summary is durable. On a full disk that may be never,
  /// and then the next start recovers the log.
  void unloaded(LogId log, LogSummary summary) {
    summaries.store(
        log,
        summary,
        null,
        Outcome.of(
            _ -> {
              if (summaries.unloaded(log) != null) {
                changed |= checkpoint.remove(log) != null;
              }
            },
            cause -> LOG.debug("log {}: its summary is not stored: {}", log, cause.getMessage())));
  }

  void forget(LogId log, Outcome<LogId> outcome) {
    unopened.take(
        log,
        _ -> {
          changed |= checkpoint.remove(log) != null;
          summaries.release(log, outcome);
        });
  }

  /// Adopts the entries that a registry has captured for a checkpoint.
  void update(Map<LogId, Checkpoint.Entry> entries) {
    entries.forEach(
        (log, captured) -> {
          Checkpoint.Entry known = checkpoint.get(log);
          if (known != null) {
            Checkpoint.Entry entry = captured.withTags(known.tags());
            checkpoint.put(log, entry);
            changed |= !entry.equals(known);
          }
        });
  }

  /// Writes the checkpoint file, if an entry has changed. A full disk is no failure.
  void store(Outcome<Boolean> outcome) {
    boolean needed = changed;
    TreeMap<LogId, Checkpoint.Entry> entries = needed ? new TreeMap<>(checkpoint) : new TreeMap<>();
    changed = false;
    vacancies.storing(entries.keySet());
    disk.run(
        loop,
        Lanes.DIRECTORY,
        folder -> needed && LogTasks.storeCheckpoint(folder, entries),
        Outcome.of(
            stored -> {
              changed |= needed && !stored;
              if (stored) {
                vacancies.stored(entries.keySet());
              }
              outcome.done(stored);
            },
            outcome::failed));
  }

  /// Fails all waiting callers, because the directory is offline.
  void fail(IOException cause) {
    failure = cause;
    vacancies.fail(cause);
    summaries.fail(cause);
  }
}
