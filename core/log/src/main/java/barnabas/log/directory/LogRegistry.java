package barnabas.log.directory;

import static java.util.Objects.requireNonNull;

import barnabas.log.DirectoryListener;
import barnabas.log.LogEnvironment;
import barnabas.log.LogListener;
import barnabas.log.LogSettings;
import barnabas.log.LogStorage;
import barnabas.log.PartitionLog;
import barnabas.log.cache.WriteCache;
import barnabas.log.compaction.LogCompaction;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.log.file.LogTasks;
import barnabas.log.file.ReserveFile;
import barnabas.log.journal.Journal;
import barnabas.log.readiness.Need;
import barnabas.log.recovery.LogCreation;
import barnabas.log.recovery.RecoveredLog;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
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
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The logs of one directory that belong to one loop: opens, creates and deletes them. Owned by
/// that loop.
public final class LogRegistry {

  private final RegistryListener directory;
  private final LogEnvironment environment;

  private final TreeMap<LogId, PartitionLog> logs = new TreeMap<>();

  /// The logs whose files are loaded.
  private final TreeMap<LogId, PartitionLog> withFiles = new TreeMap<>();

  private final RegistryCompactions compactions;
  private final Journal journal;
  private final LogLoader loader;
  private final LogUnloader unloader;
  private final DueLogs dueLogs;
  private final RecoveryCheckpoint afterRecovery;
  private final Scrubber scrubber;
  private final CreationQueue creations;
  private final ProducerLimit producerLimit;
  private final Meter.Counter repairs;
  private final CheckpointTrigger.Counter appends;
  private @Nullable Refusal offline;

  LogRegistry(
      RegistryListener directory,
      Loop loop,
      Disk disk,
      Journal journal,
      ReserveFile reserve,
      Randomness randomness,
      Meter meter,
      LogDirectorySettings settings) {
    this.directory = directory;
    this.journal = journal;
    this.appends = new CheckpointTrigger.Counter(settings.checkpointBytes(), directory::appended);
    this.afterRecovery = new RecoveryCheckpoint(loop, directory);
    this.repairs = meter.counter("log_repairs");
    this.compactions = new RegistryCompactions(loop);
    this.creations = new CreationQueue(loop, disk);
    this.producerLimit = new ProducerLimit(loop, withFiles.values(), settings.producersMax());
    this.loader = new LogLoader(this, directory, creations, meter.counter("log_loads"));
    this.unloader = new LogUnloader(loop, settings.unload(), log -> () -> compactionDueMs(log));
    this.dueLogs = new DueLogs(this, settings.retentionIntervalMs());
    var cache = new WriteCache(loop, disk, reserve, settings.cache(), meter, this::failed);
    this.environment =
        new LogEnvironment(
            loop,
            disk,
            journal.writer(loop, cache),
            cache,
            randomness,
            settings.filesMax(),
            settings.retentionDelayMs(),
            settings.retentionIntervalMs(),
            new Listener());
    this.scrubber = new Scrubber(this, settings.scrub(), meter);
    scrubber.start();
  }

  /// Begins to unload idle logs, and to create small ones. Earlier releases then refuse the
  /// directory.
  ///
  /// @param brokerReplicas the number of replicas that the metadata gives this broker now
  public void enableUnloading(int brokerReplicas) {
    unloader.enable(brokerReplicas);
  }

  /// See [LogUnloader#stop].
  void unloadForStop(Runnable done) {
    dueLogs.stop();
    unloader.stop(done);
  }

  /// Opens a log that the directory recovered, see [LogDirectory#logs].
  public void open(
      LogId log, LogSettings settings, LogListener listener, Outcome<PartitionLog> outcome) {
    loop().requireCurrent();
    directory.take(
        log,
        loop(),
        summary -> add(new PartitionLog(log, summary, settings, environment, listener), outcome),
        Outcome.of(
            recovered -> {
              afterRecovery.opened(recovered);
              add(new PartitionLog(recovered, settings, environment, listener), outcome);
            },
            outcome::failed));
  }

  /// Creates a new, empty log. It is durable before its first append, and if it gets a folder, when
  /// the outcome is delivered.
  public void create(
      LogId log, LogSettings settings, LogListener listener, Outcome<PartitionLog> outcome) {
    loop().requireCurrent();
    admit(
        log,
        Outcome.of(
            floor -> {
              if (unloader.isCrowded() && listener.mayUnload()) {
                LogSummary empty = LogSummary.ofSmall(floor, Reader.NO_BYTES, 0);
                directory.unloaded(log, empty);
                add(new PartitionLog(log, empty, settings, environment, listener), outcome);
              } else {
                createFolder(new LogCreation(log, floor), settings, listener, outcome);
              }
            },
            outcome::failed));
  }

  private void createFolder(
      LogCreation creation,
      LogSettings settings,
      LogListener listener,
      Outcome<PartitionLog> outcome) {
    creations.add(
        creation,
        Outcome.of(
            recovered -> {
              directory.created(creation.log(), recovered.checkpoint());
              add(new PartitionLog(recovered, settings, environment, listener), outcome);
            },
            cause -> notCreated(cause, outcome)));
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
    PartitionLog open = logs.get(log);
    LogCompaction compaction = compactions.find(log);
    environment.journal().erase(loop().wallMs());
    boolean small = open != null && open.residency().isSmall();
    if (open != null) {
      remove(open);
      open.close(new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "log " + log + " is deleted"));
    }
    Runnable done =
        open == null || compaction == null
            ? () -> outcome.done(log)
            // Running tasks open files by name, and those names may next belong to a new log.
            : () ->
                compaction.suspend(
                    () -> open.segmented().segments().afterTasksByName(() -> outcome.done(log)));
    Runnable retire = () -> retire(log, done, outcome);
    // A flush by name would miss its file.
    Runnable forgotten =
        small
            ? done
            : open == null || compaction == null
                ? retire
                : () -> open.segmented().segments().afterTasksByName(retire);
    loader.afterLoad(
        log,
        () -> directory.forget(log, loop(), Outcome.of(_ -> forgotten.run(), outcome::failed)));
  }

  private void retire(LogId log, Runnable done, Outcome<LogId> outcome) {
    runWithRetry(
        log,
        folder -> LogTasks.retire(folder, log),
        Outcome.of(
            retired -> {
              done.run();
              clear(log, retired);
            },
            cause -> {
              failed(cause);
              outcome.failed(cause);
            }));
  }

  /// Renames the folder of a log that is not open, so that nothing reads or deletes it. A small log
  /// gets a folder for that.
  ///
  /// @param outcome gets the new name, once that is durable
  public void setAside(LogId log, Outcome<String> outcome) {
    loop().requireCurrent();
    Invariant.check(!logs.containsKey(log), "an open log must not be set aside", log);
    Outcome<String> renamed =
        Outcome.of(
            name ->
                directory.forget(log, loop(), Outcome.of(_ -> outcome.done(name), outcome::failed)),
            outcome::failed);
    Runnable rename = () -> run(log, folder -> folder.setAside(log.folderName()), renamed);
    Outcome<RecoveredLog> inFolder = Outcome.of(_ -> rename.run(), outcome::failed);
    Runnable take =
        () ->
            directory.take(
                log,
                loop(),
                summary -> {
                  if (summary.small()) {
                    loader.createFolder(log, summary, inFolder);
                  } else {
                    rename.run();
                  }
                },
                inFolder);
    directory.sort(log, loop(), Outcome.of(_ -> take.run(), outcome::failed));
  }

  /// Transfers an open log to the registry of its new directory, and deletes the old folder.
  void handOver(RecoveredLog copy, LogRegistry target, String retired) {
    LogId id = copy.log();
    PartitionLog log = requireNonNull(logs.get(id));
    target.compactions.add(id, compactions.of(id));
    remove(log);
    target.logs.put(id, log);
    target.loaded(log);
    target.directory.created(id, copy.checkpoint());
    directory.forget(id, loop(), Outcome.of(_ -> clear(id, retired), this::failed));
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

  /// The logs whose files are loaded, in the order of their ids.
  public Iterable<PartitionLog> logs() {
    loop().requireCurrent();
    return withFiles.values();
  }

  /// The log if it is open here.
  public @Nullable PartitionLog find(LogId log) {
    return logs.get(log);
  }

  /// Why the directory serves nothing any more; null while it does.
  public @Nullable Refusal offline() {
    return offline;
  }

  private void add(PartitionLog log, Outcome<PartitionLog> outcome) {
    if (offline != null) {
      outcome.failed(new IOException(offline.reason()));
      return;
    }
    logs.put(log.id(), log);
    if (log.isReady(Need.READ)) {
      loaded(log);
    } else {
      dueLogs.start();
    }
    outcome.done(log);
  }

  private void remove(PartitionLog log) {
    logs.remove(log.id());
    untrack(log);
  }

  void loaded(PartitionLog log) {
    unloader.add(log);
    if (log.isReady(Need.FILES)) {
      withFiles.put(log.id(), log);
      if (compactions.find(log.id()) == null) {
        compactions.add(log.id(), new LogCompaction(log, log.segmented()));
      }
    }
  }

  void unloaded(PartitionLog log) {
    untrack(log);
    dueLogs.start();
  }

  private void untrack(PartitionLog log) {
    unloader.remove(log);
    withFiles.remove(log.id());
    compactions.remove(log.id());
  }

  private long compactionDueMs(PartitionLog log) {
    LogCompaction compaction = compactions.find(log.id());
    return scrubber.isReading(log) ? 0 : compaction == null ? Long.MAX_VALUE : compaction.dueMs();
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

  public int loadedCount() {
    return withFiles.size();
  }

  /// The disk's space. None is free while appends are refused, although sorting frees some for
  /// moments.
  public Disk.Space space() {
    Disk.Space space = disk().space();
    return journal.lacksSpace() ? new Disk.Space(0, space.totalBytes()) : space;
  }

  /// A view of the logs after one in id order; of all for null.
  Collection<PartitionLog> logsAfter(@Nullable LogId log) {
    return (log == null ? logs : logs.tailMap(log, false)).values();
  }

  /// The compactions of the logs whose files are loaded.
  public RegistryCompactions compactions() {
    return compactions;
  }

  /// Syncs the changed logs, and reports their entries. A periodic checkpoint may leave some out.
  void snapshot(int atOnce, boolean periodic, Consumer<Map<LogId, Checkpoint.Entry>> captured) {
    var checkpoint = new RegistryCheckpoint(this, dirtyLogs(), atOnce, captured);
    if (!(periodic && checkpoint.postponeSome())) {
      appends.reset();
    }
    checkpoint.advance();
  }

  CheckpointTrigger.Changes changes() {
    return new CheckpointTrigger.Changes(appends.bytes(), dirtyLogs().size());
  }

  private ArrayDeque<PartitionLog> dirtyLogs() {
    ArrayDeque<PartitionLog> dirty = new ArrayDeque<>();
    for (PartitionLog log : withFiles.values()) {
      if (log.segmented().snapshots().isDirty()) {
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
    disk().run(loop(), log.lane(), Disk.Priority.BULK.of(task), outcome);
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
      appends.appended(bytes);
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
    public LogStorage storage() {
      return loader;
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
