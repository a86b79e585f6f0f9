package barnabas.log.directory;

import static java.util.Objects.requireNonNull;

import barnabas.log.DirectoryListener;
import barnabas.log.LogEnvironment;
import barnabas.log.LogListener;
import barnabas.log.LogSettings;
import barnabas.log.PartitionLog;
import barnabas.log.cache.FlushRate;
import barnabas.log.cache.PagePool;
import barnabas.log.cache.WriteCache;
import barnabas.log.compaction.CompactionPass;
import barnabas.log.compaction.CompactorSettings;
import barnabas.log.compaction.LogCompaction;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogId;
import barnabas.log.file.LogTasks;
import barnabas.log.journal.JournalWriter;
import barnabas.log.recovery.LogCreation;
import barnabas.log.recovery.RecoveredLog;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Disk;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Outcome;
import barnabas.world.Randomness;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The logs of one directory that belong to one loop: opens, creates and deletes them. Owned by
/// that loop.
public final class LogRegistry {

  /// A checkpoint costs several syncs per changed log. The byte threshold is therefore multiplied
  /// by one for every this many changed logs, up to a bound that keeps crash recovery short.
  private static final int LOGS_PER_CHECKPOINT_BYTES = 100;

  private static final int CHECKPOINT_BYTES_TIMES_MAX = 4;

  private final RegistryListener directory;
  private final LogEnvironment environment;
  private final LogDirectorySettings settings;

  private final TreeMap<LogId, PartitionLog> logs = new TreeMap<>();
  private final Map<LogId, LogCompaction> compactions = new TreeMap<>();
  private final CreationQueue creations;
  private final ProducerLimit producerLimit;
  private final Meter.Counter repairs;
  private long bytesSinceCheckpoint;
  private @Nullable Refusal offline;

  /// The log that was compacted last, or is being.
  private @Nullable LogCompaction compacting;

  private long pausedUntilNanos;

  LogRegistry(
      RegistryListener directory,
      Loop loop,
      Disk disk,
      JournalWriter journal,
      PagePool pool,
      FlushRate flushRate,
      Randomness randomness,
      Meter meter,
      LogDirectorySettings settings) {
    this.directory = directory;
    this.repairs = meter.counter("log_repairs");
    this.settings = settings;
    this.pausedUntilNanos = loop.nanos();
    this.creations = new CreationQueue(loop, disk);
    this.producerLimit = new ProducerLimit(loop, logs.values(), settings.producersMax());
    this.environment =
        new LogEnvironment(
            loop,
            disk,
            journal,
            new WriteCache(loop, disk, settings.cache(), pool, flushRate, meter, this::failed),
            randomness,
            settings.filesMax(),
            settings.retentionDelayMs(),
            settings.retentionIntervalMs(),
            new Listener());
    new Scrubber(this, settings.scrub(), meter).start();
  }

  /// Opens a log that the directory recovered, see [LogDirectory#logs].
  public void open(
      LogId log, LogSettings settings, LogListener listener, Outcome<PartitionLog> outcome) {
    loop().requireCurrent();
    directory.take(
        log,
        loop(),
        Outcome.of(recovered -> add(recovered, settings, listener, outcome), outcome::failed));
  }

  /// Creates a new, empty log. Its folder is durable when the outcome is delivered.
  public void create(
      LogId log, LogSettings settings, LogListener listener, Outcome<PartitionLog> outcome) {
    loop().requireCurrent();
    admit(
        log,
        Outcome.of(
            floor ->
                creations.add(
                    log,
                    floor,
                    Outcome.of(
                        recovered -> {
                          directory.created(log, recovered.checkpoint());
                          add(recovered, settings, listener, outcome);
                        },
                        cause -> notCreated(cause, outcome))),
            outcome::failed));
  }

  /// Invalidates the checkpoint and journal entries of an earlier log with the same id.
  ///
  /// @param journalFloor receives the journal floor for the new log's metadata
  void admit(LogId log, Outcome<Long> journalFloor) {
    directory.vacate(
        log,
        loop(),
        Outcome.of(_ -> environment.journal().mark(journalFloor), journalFloor::failed));
  }

  private void notCreated(IOException cause, Outcome<PartitionLog> outcome) {
    if (!ResourceExhaustion.causedBy(cause) && !(cause instanceof LogCreation.LogExists)) {
      failed(cause);
    }
    outcome.failed(cause);
  }

  /// Deletes a log. When the outcome is delivered, the deletion is durable and a log with the same
  /// id may be created. Its files are removed afterwards. Data that is being sent from it stays
  /// readable.
  public void delete(LogId log, Outcome<LogId> outcome) {
    loop().requireCurrent();
    PartitionLog open = logs.remove(log);
    LogCompaction compaction = compactions.remove(log);
    if (open != null) {
      open.close(new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "log " + log + " is deleted"));
    }
    directory.forget(log);
    runWithRetry(
        log,
        folder -> LogTasks.retire(folder, log),
        Outcome.of(
            retired -> {
              if (open == null || compaction == null) {
                outcome.done(log);
              } else {
                // Running tasks open files by name, and those names may next belong to a new log.
                compaction.suspend(
                    () -> open.internals().segments().afterTasksByName(() -> outcome.done(log)));
              }
              clear(log, retired);
            },
            cause -> {
              failed(cause);
              outcome.failed(cause);
            }));
  }

  /// Renames the folder of a log that is not open, so that nothing reads or deletes it.
  ///
  /// @param outcome gets the new name, once that is durable
  public void setAside(LogId log, Outcome<String> outcome) {
    loop().requireCurrent();
    Invariant.check(!logs.containsKey(log), "an open log must not be set aside", log);
    directory.forget(log);
    run(log, folder -> folder.setAside(log.folderName()), outcome);
  }

  /// Transfers an open log to the registry of its new directory, and deletes the old folder.
  void handOver(RecoveredLog copy, LogRegistry target, String retired) {
    LogId log = copy.log();
    target.logs.put(log, requireNonNull(logs.remove(log)));
    target.compactions.put(log, requireNonNull(compactions.remove(log)));
    target.directory.created(log, copy.checkpoint());
    directory.forget(log);
    clear(log, retired);
  }

  private void clear(LogId log, String retired) {
    runWithRetry(
        log,
        folder -> {
          LogTasks.deleteFolder(folder, retired);
          return retired;
        },
        Outcome.of(_ -> {}, this::failed));
  }

  /// The logs that are open here, in the order of their ids.
  public Iterable<PartitionLog> logs() {
    loop().requireCurrent();
    return logs.values();
  }

  /// The log if it is open here.
  public @Nullable PartitionLog find(LogId log) {
    return logs.get(log);
  }

  /// Why the directory serves nothing any more; null while it does.
  public @Nullable Refusal offline() {
    return offline;
  }

  private void add(
      RecoveredLog recovered,
      LogSettings settings,
      LogListener listener,
      Outcome<PartitionLog> outcome) {
    if (offline != null) {
      outcome.failed(new IOException(offline.reason()));
      return;
    }
    LogEnvironment own = environment.view();
    PartitionLog log = new PartitionLog(recovered, settings, own, listener);
    logs.put(log.id(), log);
    compactions.put(log.id(), new LogCompaction(log, own));
    outcome.done(log);
  }

  LogEnvironment environment() {
    return environment;
  }

  Loop loop() {
    return environment.loop();
  }

  public Disk disk() {
    return environment.disk();
  }

  /// How far a log is compacted.
  public LogCompaction compactionOf(LogId log) {
    return requireNonNull(compactions.get(log));
  }

  /// The next log in id order, or the first one for null; null if there is none.
  @Nullable PartitionLog logAfter(@Nullable LogId log) {
    Map.Entry<LogId, PartitionLog> behind = log == null ? logs.firstEntry() : logs.higherEntry(log);
    return behind == null ? null : behind.getValue();
  }

  /// The log that has most reason to be compacted; null if none has.
  Compactor.@Nullable Candidate dirtiest() {
    if (isCompactionPaused()) {
      return null;
    }
    Compactor.@Nullable Candidate dirtiest = null;
    for (Map.Entry<LogId, LogCompaction> log : compactions.entrySet()) {
      LogCompaction.Scope scope = log.getValue().reason();
      Compactor.Candidate candidate =
          scope == null ? null : new Compactor.Candidate(this, log.getKey(), scope);
      if (candidate != null && candidate.precedes(dirtiest)) {
        dirtiest = candidate;
      }
    }
    return dirtiest;
  }

  /// Begins no compaction for some time. A running pass goes on, but looks at no newer records.
  public void pauseCompaction(long ms) {
    long untilNanos = loop().nanos() + ms * 1_000_000;
    if (untilNanos - pausedUntilNanos > 0) {
      pausedUntilNanos = untilNanos;
    }
  }

  private boolean isCompactionPaused() {
    return loop().nanos() - pausedUntilNanos < 0;
  }

  /// Compacts a log, if it still exists.
  ///
  /// @param ended receives the result
  void compact(LogId id, CompactorSettings how, Consumer<CompactionPass.End> ended) {
    LogCompaction log = isCompactionPaused() ? null : compactions.get(id);
    compacting = log;
    if (log == null) {
      ended.accept(CompactionPass.End.NOTHING);
    } else {
      log.run(how, ended);
    }
  }

  /// Aborts a running compaction as soon as possible.
  void stopCompaction() {
    if (compacting != null) {
      compacting.stop();
    }
  }

  /// Syncs all changed logs, and reports their checkpoint entries.
  void snapshot(int atOnce, Consumer<Map<LogId, Checkpoint.Entry>> captured) {
    bytesSinceCheckpoint = 0;
    new RegistryCheckpoint(this, dirtyLogs(), atOnce, captured).advance();
  }

  private ArrayDeque<PartitionLog> dirtyLogs() {
    ArrayDeque<PartitionLog> dirty = new ArrayDeque<>();
    for (PartitionLog log : logs.values()) {
      if (log.internals().snapshots().isDirty()) {
        dirty.add(log);
      }
    }
    return dirty;
  }

  /// Takes the directory offline.
  void failed(IOException cause) {
    directory.failed(cause);
    offline(cause);
  }

  /// Wraps an outcome so that any failure except lack of space takes the directory offline.
  <T> Outcome<T> watching(Outcome<T> outcome) {
    return Outcome.of(
        outcome::done,
        cause -> {
          if (!ResourceExhaustion.causedBy(cause)) {
            failed(cause);
          }
          outcome.failed(cause);
        });
  }

  /// Serves nothing any more.
  void offline(IOException cause) {
    if (offline == null) {
      String message = "log directory " + disk().path() + " is offline: " + cause.getMessage();
      Refusal refusal = new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, message);
      offline = refusal;
      environment.journal().abandon(cause);
      new LinkedHashMap<>(logs).values().forEach(log -> log.fail(refusal));
    }
  }

  private <T> void run(LogId log, Disk.Task<T> task, Outcome<T> outcome) {
    disk().runInBulk(loop(), log.lane(), task, outcome);
  }

  /// Runs a task again and again while the disk is full or no file can be opened.
  private <T> void runWithRetry(LogId log, Disk.Task<T> task, Outcome<T> outcome) {
    run(
        log,
        task,
        Outcome.of(
            outcome::done,
            cause -> {
              if (ResourceExhaustion.causedBy(cause) && offline == null) {
                environment.tryAgain(() -> runWithRetry(log, task, outcome));
              } else {
                outcome.failed(cause);
              }
            }));
  }

  /// Handles the events reported by the logs.
  private final class Listener implements DirectoryListener {

    @Override
    public void appended(int bytes) {
      long before = bytesSinceCheckpoint / settings.checkpointBytes();
      bytesSinceCheckpoint += bytes;
      long times = bytesSinceCheckpoint / settings.checkpointBytes();
      if (times > before
          && times
              >= Math.min(
                  dirtyLogs().size() / LOGS_PER_CHECKPOINT_BYTES, CHECKPOINT_BYTES_TIMES_MAX)) {
        directory.checkpointSoon();
      }
    }

    @Override
    public void producersAdded(int count) {
      if (producerLimit.added(count)) {
        // A recovery must not replay more producers than fit into the heap.
        checkpointSoon();
      }
    }

    @Override
    public void checkpointSoon() {
      directory.checkpointSoon();
    }

    @Override
    public void compactSoon() {
      directory.compactSoon();
    }

    @Override
    public void repaired() {
      repairs.add(1);
    }

    @Override
    public void compactionStateLoaded() {
      directory.checkCompactionSoon();
    }

    @Override
    public void failed(IOException cause) {
      LogRegistry.this.failed(cause);
    }
  }
}
