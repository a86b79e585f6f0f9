package barnabas.log.directory;

import barnabas.log.cache.WriteCache;
import barnabas.log.compaction.CompactorSettings;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.Lanes;
import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.log.file.ReserveFile;
import barnabas.log.journal.Journal;
import barnabas.log.recovery.DirectoryRecovery;
import barnabas.log.recovery.RecoveredLog;
import barnabas.world.Countdown;
import barnabas.world.Disk;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Outcome;
import barnabas.world.Randomness;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A log directory: a set of logs with one journal. Owned by the directory's journal loop; methods
/// that are callable elsewhere say so. Each loop that owns logs has its own [LogRegistry].
///
/// Any disk error other than lack of space takes the whole directory offline: nothing in it is
/// trusted, served or retried until the next restart.
public final class LogDirectory {

  private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

  private final Disk disk;
  private final Loop loop;
  private final LogDirectorySettings settings;
  private final Journal journal;
  private final ReserveFile reserve = new ReserveFile();
  private final Compactor compactor;
  private final boolean clean;
  private final Randomness randomness;
  private final Meter meter;
  private final FoundLogs found;
  private final Map<LogId, Long> lostFolders;
  private final List<LogId> futures;
  private final UnopenedLogs unopened;
  private final LogTable table;
  private final DirectoryCheckpoints checkpoints;
  private final List<LogRegistry> registries = new ArrayList<>();
  private final List<Consumer<IOException>> listeners = new ArrayList<>();
  private @Nullable IOException failure;
  private boolean stopped;

  private LogDirectory(
      Disk disk,
      Loop loop,
      LogDirectorySettings settings,
      Randomness randomness,
      Meter meter,
      DirectoryRecovery.Recovered from) {
    this.disk = disk;
    this.loop = loop;
    this.settings = settings;
    this.randomness = randomness;
    this.meter = meter;
    this.clean = from.clean();
    this.found = new FoundLogs(from);
    this.lostFolders = from.lostEnds().folders();
    this.futures = from.futures();
    this.journal = new Journal(from.journal(), disk, loop, settings.journal(), meter);
    var summaries = new SummaryStore(loop, disk, from.slots(), this::offline);
    var cache = new WriteCache(loop, disk, reserve, settings.cache(), meter, this::offline);
    this.unopened = new UnopenedLogs(loop, cache, journal, from.logs());
    journal.add(unopened);
    this.table = new LogTable(loop, disk, from, unopened, summaries, this::checkpoint);
    this.compactor =
        new Compactor(
            loop,
            settings.compactor(),
            () -> registries.stream().map(LogRegistry::compactions).toList(),
            meter,
            disk.path());
    this.checkpoints =
        new DirectoryCheckpoints(
            loop, settings, journal, table, registries, meter, disk.path(), this::offline);
    journal.onFailure(loop, this::offline);
  }

  /// Opens a directory: replays its journal and recovers the logs that were loaded.
  ///
  /// @param loop the directory's journal loop, on which the outcome is delivered
  public static void open(
      Disk disk,
      Loop loop,
      LogDirectorySettings settings,
      Randomness randomness,
      Meter meter,
      Outcome<LogDirectory> outcome) {
    open(disk, loop, settings, randomness, meter, answer -> answer.accept(_ -> false), outcome);
  }

  /// The same on a node that may be alone in its cluster.
  ///
  /// @param keepsOffsets see [DirectoryRecovery.Paused#resume]. Asked only if the journal is
  ///   damaged; answers on `loop`
  public static void open(
      Disk disk,
      Loop loop,
      LogDirectorySettings settings,
      Randomness randomness,
      Meter meter,
      Consumer<Consumer<Predicate<LogId>>> keepsOffsets,
      Outcome<LogDirectory> outcome) {
    long runId = randomness.nextLong();
    Outcome<DirectoryRecovery.Recovered> recovered =
        Outcome.of(
            from -> {
              notifyOpened(disk, from);
              outcome.done(new LogDirectory(disk, loop, settings, randomness, meter, from));
            },
            cause ->
                outcome.failed(
                    new IOException(
                        "log directory " + disk.path() + ": " + cause.getMessage(), cause)));
    disk.run(
        loop,
        Lanes.DIRECTORY,
        folder -> new DirectoryRecovery(folder, settings.journal(), runId).run(),
        Outcome.of(
            progress -> {
              switch (progress) {
                case DirectoryRecovery.Recovered from -> recovered.done(from);
                case DirectoryRecovery.Paused paused ->
                    keepsOffsets.accept(
                        logs ->
                            disk.run(loop, Lanes.DIRECTORY, _ -> paused.resume(logs), recovered));
              }
            },
            recovered::failed));
  }

  private static void notifyOpened(Disk disk, DirectoryRecovery.Recovered from) {
    if (!from.clean() && !from.logs().isEmpty()) {
      long damaged = from.logs().values().stream().filter(log -> !log.damages().isEmpty()).count();
      LOG.info(
          "log directory {} recovered after an unclean shutdown (logs: {}, damaged: {})",
          disk.path(),
          from.logs().size(),
          damaged);
    }
  }

  /// The logs that were found when the directory was opened. Callable on any loop.
  public List<LogId> logs() {
    return found.ids();
  }

  /// The same with their states. Callable on any loop.
  public List<FoundLog> foundLogs() {
    return found.all();
  }

  /// See `LostEnds.folders`. Callable on any loop.
  public Map<LogId, Long> lostFolders() {
    return lostFolders;
  }

  /// For a log found in both directories: whether this copy has the higher end offset or, if equal,
  /// the later generation. Callable on any loop.
  public boolean isAheadOf(LogDirectory other, LogId log) {
    return found.isAheadOf(other.found, log);
  }

  /// The logs that were being moved here when the previous process ended. Callable on any loop.
  public List<LogId> futures() {
    return futures;
  }

  /// The logs whose last synced records are damaged, or may be lost. Callable on any loop.
  public List<LogId> shortened() {
    return found.shortened();
  }

  /// Whether the previous process ended with [#stop]. If not, leader epochs must be bumped.
  /// Callable on any loop.
  public boolean clean() {
    return clean;
  }

  /// See [Journal#finalized].
  public void finalized() {
    journal.finalized();
  }

  /// The path, for logs. Callable on any loop.
  public String path() {
    return disk.path();
  }

  /// Creates a loop's log registry. Call it once per loop.
  ///
  /// @param made called on that loop
  public void createRegistry(Loop owner, Consumer<LogRegistry> made) {

    long seed = randomness.nextLong();
    owner.post(
        () -> {
          LogRegistry registry =
              new LogRegistry(
                  new Inbox(), owner, disk, journal, reserve, new Jitter(seed), meter, settings);
          loop.post(() -> keep(registry));
          made.accept(registry);
        });
  }

  private void keep(LogRegistry registry) {
    registries.add(registry);
    if (failure != null) {
      notifyOfFailure(registry, failure);
    }
  }

  /// Changes the log cleaner settings. Callable on any loop.
  public void compact(CompactorSettings changed) {
    loop.post(() -> compactor.change(changed));
  }

  /// Calls `listener` on this loop if the directory goes offline.
  public void onOffline(Consumer<IOException> listener) {
    loop.requireCurrent();
    listeners.add(listener);
  }

  /// Writes a checkpoint of everything, stops the journal and marks the shutdown as clean. Nothing
  /// may be appended from then on.
  public void stop(Outcome<LogDirectory> outcome) {
    loop.requireCurrent();
    if (failure != null) {
      outcome.failed(failure);
      return;
    }
    // An offline directory completes no checkpoint.
    onOffline(_ -> loop.post(() -> stopJournal(outcome)));
    checkpoints.hurry();
    // Twice: a log that was being checkpointed already is not asked again the first time.
    Runnable last = () -> checkpoint(() -> checkpoint(() -> stopJournal(outcome)));
    compactor.stop(() -> unloadForStop(last));
  }

  private void unloadForStop(Runnable then) {
    Countdown all = new Countdown(registries.size(), () -> table.summaries().whenIdle(then));
    for (LogRegistry registry : registries) {
      registry.loop().post(() -> registry.unloadForStop(() -> loop.post(all::arrived)));
    }
  }

  /// A start after a clean stop trusts the slots, so no load may be changing one at the end.
  private void stopJournal(Outcome<LogDirectory> outcome) {
    if (stopped) {
      return;
    }
    stopped = true;
    checkpoints.stop();
    if (failure != null) {
      outcome.failed(failure);
      return;
    }
    journal.stop(
        loop, Outcome.of(_ -> table.summaries().stop(() -> markClean(outcome)), outcome::failed));
  }

  private void markClean(Outcome<LogDirectory> outcome) {
    if (failure != null) {
      outcome.failed(failure);
      return;
    }
    disk.run(
        loop,
        Lanes.DIRECTORY,
        folder -> {
          Checkpoint.markClean(folder);
          return this;
        },
        Outcome.of(outcome::done, cause -> notMarked(cause, outcome)));
  }

  /// Everything is synced and checkpointed, so a missing marker only costs extra checks at the next
  /// startup.
  private void notMarked(IOException cause, Outcome<LogDirectory> outcome) {
    if (ResourceExhaustion.causedBy(cause)) {
      LOG.warn("log directory {} is full: cannot write the clean-shutdown marker", disk.path());
      outcome.done(this);
    } else {
      outcome.failed(cause);
    }
  }

  /// Writes the recovery points of all logs as they are now.
  ///
  /// @param done called when they are durable; never if the directory goes offline
  public void checkpoint(Runnable done) {
    checkpoints.run(done);
  }

  private void offline(IOException cause) {
    if (failure == null) {
      failure = cause;
      checkpoints.fail();
      LOG.error("log directory {} is offline", disk.path(), cause);
      registries.forEach(registry -> notifyOfFailure(registry, cause));
      table.fail(cause);
      unopened.fail();
      listeners.forEach(listener -> listener.accept(cause));
    }
  }

  private static void notifyOfFailure(LogRegistry registry, IOException cause) {
    registry.loop().post(() -> registry.offline(cause));
  }

  /// Delivers messages from log registries to the directory's loop.
  private final class Inbox implements RegistryListener {
    @Override
    public void take(
        LogId log, Loop owner, Consumer<LogSummary> unloaded, Outcome<RecoveredLog> outcome) {
      loop.post(
          () ->
              table.take(
                  log, summary -> owner.post(() -> unloaded.accept(summary)), on(owner, outcome)));
    }

    @Override
    public <T> void withSummaries(
        BiConsumer<SummaryStore, Outcome<T>> operation, Loop owner, Outcome<T> outcome) {
      loop.post(() -> operation.accept(table.summaries(), on(owner, outcome)));
    }

    @Override
    public void sort(LogId log, Loop owner, Outcome<LogId> outcome) {
      Outcome<LogId> there = on(owner, outcome);
      loop.post(() -> unopened.sort(log, there));
    }

    @Override
    public void vacate(LogId log, Loop owner, Outcome<LogId> outcome) {
      loop.post(() -> table.vacate(log, on(owner, outcome)));
    }

    @Override
    public void created(LogId log, Checkpoint.Entry entry) {
      loop.post(() -> table.loaded(log, entry));
    }

    @Override
    public void unloaded(LogId log, LogSummary summary) {
      loop.post(() -> table.unloaded(log, summary));
    }

    @Override
    public void forget(LogId log, Loop owner, Outcome<LogId> outcome) {
      loop.post(() -> table.forget(log, on(owner, outcome)));
    }

    private static <T> Outcome<T> on(Loop owner, Outcome<T> outcome) {
      return Outcome.of(
          value -> owner.post(() -> outcome.done(value)),
          cause -> owner.post(() -> outcome.failed(cause)));
    }

    @Override
    public void appended(long bytes) {
      loop.post(() -> checkpoints.appended(bytes));
    }

    @Override
    public void checkpointSoon() {
      loop.post(checkpoints::soon);
    }

    @Override
    public void compactSoon() {
      loop.post(
          () -> {
            if (failure == null && !stopped) {
              checkpoint(compactor::checkSoon);
            }
          });
    }

    @Override
    public void checkCompactionSoon() {
      loop.post(compactor::checkSoon);
    }

    @Override
    public void failed(IOException cause) {
      loop.post(() -> offline(cause));
    }
  }

  /// A random number generator for one loop, so that loops share no state. Owned by that loop.
  private static final class Jitter implements Randomness {
    private long state;

    Jitter(long seed) {
      this.state = seed;
    }

    @Override
    public long nextLong() {
      state = state * 6364136223846793005L + 1442695040888963407L;
      return state ^ (state >>> 32);
    }
  }
}
