package barnabas.log;

import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.log.producer.AppendTimes;
import barnabas.log.producer.ProducerStates;
import barnabas.log.readiness.Need;
import barnabas.log.readiness.Readiness;
import barnabas.log.recovery.RecoveredLog;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Invariant;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Loads and unloads a log, by replacing its [LogContent] (ADR 32). Owned by the log's loop.
///
/// Each load begins with an [UnloadedLog], so a [SmallLog] is stored and unloaded before it becomes
/// a [SegmentedLog].
public final class LogResidency {
  private static final Refusal UNLOADED =
      new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, "the log was unloaded");

  private final LogId id;

  /// The directory's, or while the files are loaded a view of it.
  private LogEnvironment environment;

  private LogSettings settings;
  private LogListener listener;
  private LogContent content;
  private @Nullable Refusal closed;

  /// The callers that wait for the load in progress; null if there is none.
  private @Nullable List<Waiter> waiting;

  /// The times of the last append and of earlier ones, from which the producers of a loaded log
  /// age.
  private long appendedNanos;

  private @Nullable AppendTimes earlierAppends;

  /// When the active segment was begun, or this process opened the log. Unused while the files are
  /// loaded.
  private long activeSinceNanos;

  private long unloadedNanos;
  private boolean wasUnloaded;

  /// Whether the creation of a folder was begun. One that failed may have left files.
  private boolean folderBegun;

  private int usageCount;

  LogResidency(
      LogId id,
      LogSummary summary,
      LogSettings settings,
      LogEnvironment environment,
      LogListener listener) {
    this.id = id;
    this.environment = environment;
    this.settings = settings;
    this.listener = listener;
    this.content =
        new UnloadedLog(
            summary, new LogOffsets(summary.entry().startOffset(), summary.endOffset()));
    this.appendedNanos = environment.loop().nanos();
    this.activeSinceNanos = appendedNanos;
    offsets().committed(summary.entry().committedOffset());
  }

  LogResidency(
      RecoveredLog recovered,
      LogSettings settings,
      LogEnvironment environment,
      LogListener listener) {
    this.id = recovered.log();
    this.environment = environment.view();
    this.settings = settings;
    this.listener = listener;
    this.content =
        new SegmentedLog(recovered, new LogState(recovered, settings, listener), this.environment);
    this.appendedNanos = environment.loop().nanos();
    recovered.producers().usedAt(appendedNanos);
  }

  LogId id() {
    return id;
  }

  LogEnvironment environment() {
    return environment;
  }

  LogOffsets offsets() {
    return content.offsets;
  }

  LogSettings settings() {
    return settings;
  }

  void settings(LogSettings changed) {
    settings = changed;
    content.settings(changed);
  }

  LogListener listener() {
    return listener;
  }

  void listener(LogListener changed) {
    listener = changed;
    content.listener(changed);
  }

  @Nullable Refusal closed() {
    return closed;
  }

  boolean isClosed() {
    return closed != null;
  }

  LogContent content() {
    return content;
  }

  /// Whether the log has no folder, nor a part of one.
  public boolean isSmall() {
    return !folderBegun && content.isSmall();
  }

  public boolean isLoading() {
    return waiting != null;
  }

  /// Notes a use, which postpones the unloading.
  void used() {
    usageCount++;
  }

  /// Notes an append.
  void appended() {
    used();
    long nowNanos = environment.loop().nanos();
    boolean truncated = earlierAppends != null && earlierAppends.endOffset() > offsets().end();
    if (truncated
        || (offsets().end() > 0
            && AppendTimes.isDue(appendedNanos, nowNanos, settings.producerExpirationMs()))) {
      earlierAppends = appendTimes().upTo(offsets().end());
    }
    appendedNanos = nowNanos;
  }

  /// Gives the producers that were found in the log's batches their ages, and expires the old ones.
  void age(ProducerStates producers) {
    producers.usedAt(appendTimes()::nanosBefore);
    producers.expire(environment.loop().nanos(), settings.producerExpirationMs());
  }

  private AppendTimes appendTimes() {
    return new AppendTimes(offsets().end(), appendedNanos, earlierAppends);
  }

  /// Whether this process has unloaded the log within this time.
  public boolean wasUnloadedWithin(long ms) {
    return wasUnloaded && (environment.loop().nanos() - unloadedNanos) / 1_000_000 < ms;
  }

  /// Changes with each use.
  public int usageCount() {
    return usageCount;
  }

  boolean isReady(Need need) {
    return switch (content) {
      case SegmentedLog _ -> true;
      case SmallLog small ->
          switch (need) {
            case Need.Read _, Need.Epoch _ -> true;
            case Need.Append(ByteBuffer batches) ->
                closed != null || (waiting == null && small.fits(batches));
            case Need.Files _ -> false;
          };
      case UnloadedLog unloaded ->
          switch (need) {
            case Need.Epoch(int epoch) -> epoch < 0 || epoch >= unloaded.summary.lastEpoch();
            case Need.Append _ -> closed != null;
            case Need.Read _, Need.Files _ -> false;
          };
    };
  }

  /// A wait is short if it is for no folder, neither for this need nor for an earlier caller's.
  Readiness readiness(Need need) {
    if (isReady(need)) {
      return Readiness.READY;
    }
    boolean staysSmall =
        isSmall()
            && !needsFiles(need)
            && (waiting == null || waiting.stream().noneMatch(Waiter::withFiles));
    return staysSmall ? Readiness.SHORT_WAIT : Readiness.LONG_WAIT;
  }

  /// Whether the log is ready for an append, apart from the age of a small log, since the clock may
  /// have advanced after the caller asked.
  boolean mayAppend(ByteBuffer batches) {
    return switch (content) {
      case SegmentedLog _ -> true;
      case SmallLog small ->
          closed != null
              || (waiting == null && SmallLog.fits(this, small.sizeBytes(), -1, batches));
      case UnloadedLog _ -> closed != null;
    };
  }

  private boolean needsFiles(Need need) {
    if (!(need instanceof Need.Append(ByteBuffer batches))) {
      return need instanceof Need.Files;
    }
    return switch (content) {
      case UnloadedLog unloaded ->
          !unloaded.summary.small() || !SmallLog.fits(this, unloaded.sizeBytes(), -1, batches);
      case SmallLog small -> !small.fits(batches);
      case SegmentedLog _ -> true;
    };
  }

  void whenReady(Need need, Consumer<@Nullable Refusal> then) {
    load(needsFiles(need), then);
  }

  /// @param withFiles whether a small log must get its folder
  private void load(boolean withFiles, Consumer<@Nullable Refusal> then) {
    environment.loop().requireCurrent();
    used();
    if (closed != null) {
      then.accept(closed);
    } else if (waiting != null) {
      waiting.add(new Waiter(withFiles, then));
    } else if (isReady(withFiles ? Need.FILES : Need.READ)) {
      then.accept(null);
    } else {
      waiting = new ArrayList<>(List.of(new Waiter(withFiles, then)));
      beginLoad(withFiles);
    }
  }

  private void beginLoad(boolean withFiles) {
    if (closed != null) {
      return;
    }
    if (content instanceof SmallLog small) {
      small.drain(
          () -> {
            if (closed == null) {
              unloaded(small.summary());
              beginLoad(true);
            }
          });
    } else if (withFiles || !summary().small()) {
      folderBegun = true;
      storage()
          .loadFiles(id, summary(), Outcome.of(this::filesLoaded, cause -> notLoaded(true, cause)));
    } else {
      storage()
          .loadSmall(
              id, summary(), Outcome.of(this::smallLoaded, cause -> notLoaded(false, cause)));
    }
  }

  private LogSummary summary() {
    return switch (content) {
      case UnloadedLog unloaded -> unloaded.summary;
      case SmallLog small -> small.summary();
      case SegmentedLog _ -> throw new IllegalStateException("log " + id + " has no summary");
    };
  }

  private void smallLoaded(ByteBuffer batches) {
    if (closed != null) {
      return;
    }
    if (!summary().describes(batches)) {
      // In its folder, the damage is found and repaired as in any log.
      beginLoad(true);
      return;
    }
    loaded(new SmallLog(this, summary(), batches));
  }

  private void filesLoaded(RecoveredLog recovered) {
    if (closed != null) {
      return;
    }
    if (recovered.endOffset() != offsets().end()
        || recovered.facts().startOffset() != offsets().start()) {
      String reason =
          "its files have offsets %d to %d, but had %d to %d when they were closed; the next start accepts them"
              .formatted(
                  recovered.facts().startOffset(),
                  recovered.endOffset(),
                  offsets().start(),
                  offsets().end());
      fail(new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, reason));
      return;
    }
    environment = environment.view();
    SegmentedLog loaded =
        new SegmentedLog(recovered, new LogState(recovered, settings, listener), environment);
    loaded.state().purged(summary().purgedOffset());
    loaded.state().offsets().committed(offsets().committed());
    loaded.roller().activeSince(activeSinceNanos);
    loaded.maintenance().checkSoon();
    age(recovered.producers());
    loaded(loaded);
  }

  private void loaded(LogContent next) {
    Invariant.check(
        content instanceof UnloadedLog && isLoading(),
        "a log must stay unloaded during its load",
        id);
    content = next;
    storage().loaded(id);
    listener.residencyChanged();
    // Before the waiters run, since they must not trust a log that will be repaired.
    if (next.needsRepair()) {
      listener.damaged();
    }
    takeWaiting().forEach(waiter -> load(waiter.withFiles, waiter.then));
  }

  /// A small log that can't get its folder still serves the callers that need none.
  private void notLoaded(boolean withFiles, IOException cause) {
    String reason =
        ResourceExhaustion.causedBy(cause)
            ? ResourceExhaustion.describe(cause) + " in " + environment.disk().path()
            : "the log could not be loaded: " + cause.getMessage();
    List<Waiter> waiters = takeWaiting();
    boolean forFiles = withFiles && waiters.stream().anyMatch(Waiter::withFiles);
    for (Waiter waiter : waiters) {
      if (forFiles && !waiter.withFiles) {
        load(false, waiter.then);
      } else {
        waiter.then.accept(new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, reason));
      }
    }
  }

  private List<Waiter> takeWaiting() {
    List<Waiter> waiters = waiting == null ? List.of() : waiting;
    waiting = null;
    return waiters;
  }

  /// Whether the log's files must be loaded for retention or compaction.
  public boolean isMaintenanceDue() {
    return !(content instanceof SegmentedLog)
        && closed == null
        && waiting == null
        && isDue(summary());
  }

  private boolean isDue(LogSummary of) {
    return Retention.of(
            settings,
            environment,
            listener,
            offsets().committed(),
            of.sizeBytes() - of.firstSegmentBytes())
        .isDue(of);
  }

  /// Syncs and unloads the log, unless it is in use or is used meanwhile.
  ///
  /// @param compactionDueMs when time alone makes a compaction due; 0 if the log must stay loaded
  /// @param ended called in either case, possibly before this call returns
  public void unload(LongSupplier compactionDueMs, Runnable ended) {
    if (!mayUnload() || compactionDueMs.getAsLong() == 0) {
      ended.run();
      return;
    }
    int usageBefore = usageCount;
    Runnable finish =
        () -> {
          if (usageCount == usageBefore && mayUnload()) {
            unloadIfStored(compactionDueMs.getAsLong());
          }
          ended.run();
        };
    // By a message, so that reads that have waited for the same sync end first.
    Runnable stored = () -> environment.loop().post(finish);
    switch (content) {
      case SmallLog small -> small.sync(stored);
      case SegmentedLog files -> files.unloading().prepare(stored);
      case UnloadedLog _ -> {}
    }
  }

  private boolean mayUnload() {
    boolean quiet =
        switch (content) {
          case UnloadedLog _ -> false;
          case SmallLog small -> small.isQuiet() && offsets().committed() == offsets().end();
          case SegmentedLog files -> files.unloading().isQuiet();
        };
    return quiet && closed == null && waiting == null && listener.mayUnload();
  }

  private void unloadIfStored(long compactionDueMs) {
    switch (content) {
      case SmallLog small -> {
        if (small.isStored()) {
          unloaded(small.summary());
        }
      }
      case SegmentedLog files -> {
        if (files.unloading().isPrepared() && compactionDueMs > 0) {
          unloadFiles(files, files.unloading().summary(compactionDueMs));
        }
      }
      case UnloadedLog _ -> {}
    }
  }

  private void unloadFiles(SegmentedLog files, LogSummary next) {
    if (!isDue(next)) {
      activeSinceNanos = files.roller().activeSinceNanos();
      files.close(UNLOADED);
      unloaded(next);
    }
  }

  private void unloaded(LogSummary next) {
    Invariant.equal(next.endOffset(), offsets().safe(), "an unloaded log must be synced", id);
    if (content instanceof SmallLog small) {
      environment.journal().forget(small);
    }
    content = new UnloadedLog(next, offsets());
    wasUnloaded = true;
    unloadedNanos = environment.loop().nanos();
    environment = environment.shared();
    storage().unloaded(id, next);
    listener.residencyChanged();
  }

  /// Refuses everything from now on and closes the files.
  void close(Refusal refusal) {
    if (closed == null) {
      closed = refusal;
      content.close(refusal);
      // By a message, so that the log's owner learns of the cause first.
      takeWaiting().forEach(waiter -> environment.loop().post(() -> waiter.then.accept(refusal)));
    }
  }

  /// Closes the log and notifies the listener.
  void fail(Refusal refusal) {
    if (closed == null) {
      close(refusal);
      listener.failed(refusal);
    }
  }

  /// See [LogStorage#loadCount].
  long loadCount() {
    return storage().loadCount();
  }

  private LogStorage storage() {
    return environment.directory().storage();
  }

  private record Waiter(boolean withFiles, Consumer<@Nullable Refusal> then) {}
}
