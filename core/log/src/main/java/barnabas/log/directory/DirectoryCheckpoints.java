package barnabas.log.directory;

import barnabas.log.journal.Journal;
import barnabas.world.Countdown;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs a directory's checkpoints, one at a time: each registry prepares its changed logs, and then
/// the entries of all are stored. Owned by the directory's loop.
final class DirectoryCheckpoints {
  /// The number of a loop's logs that are checkpointed at a time: few under load, many at a stop.
  private static final int SNAPSHOTS_UNDER_LOAD = 2;

  private static final int SNAPSHOTS_AT_STOP = 32;

  private final Loop loop;
  private final Journal journal;
  private final LogTable table;
  private final List<LogRegistry> registries;
  private final Consumer<IOException> offline;
  private final long intervalMs;
  private final CheckpointTrigger trigger;
  private final Meter.Counter count;
  private final Meter.Timing times;
  private final List<Runnable> next = new ArrayList<>();
  private int snapshotsAtOnce = SNAPSHOTS_UNDER_LOAD;
  private boolean isRunning;
  private boolean isPeriodic;
  private boolean isStopped;
  private boolean hasFailed;

  DirectoryCheckpoints(
      Loop loop,
      LogDirectorySettings settings,
      Journal journal,
      LogTable table,
      List<LogRegistry> registries,
      Meter meter,
      String path,
      Consumer<IOException> offline) {
    this.loop = loop;
    this.journal = journal;
    this.table = table;
    this.registries = registries;
    this.offline = offline;
    this.intervalMs = settings.checkpointMs();
    this.trigger = new CheckpointTrigger(loop, settings.checkpointBytes(), registries, this::soon);
    this.count = meter.counter("log_checkpoints", "directory", path);
    this.times = meter.timing("log_checkpoint_seconds", "directory", path);
    loop.after(intervalMs, this::tick);
  }

  /// See [LogDirectory#checkpoint].
  void run(Runnable done) {
    loop.requireCurrent();
    next.add(done);
    if (!isRunning) {
      begin(false);
    }
  }

  /// Runs one, unless one of all logs is under way. A periodic one may leave logs out.
  void soon() {
    if ((!isRunning || (isPeriodic && next.isEmpty())) && !hasEnded()) {
      run(() -> {});
    }
  }

  void appended(long bytes) {
    trigger.appended(bytes);
  }

  /// The directory is stopping, so its checkpoints need not leave the device to appends.
  void hurry() {
    snapshotsAtOnce = SNAPSHOTS_AT_STOP;
  }

  /// Begins no more by itself.
  void stop() {
    isStopped = true;
  }

  /// Stores no more.
  void fail() {
    hasFailed = true;
  }

  private boolean hasEnded() {
    return isStopped || hasFailed;
  }

  private void tick() {
    if (!hasEnded()) {
      if (!isRunning) {
        begin(true);
      }
      loop.after(intervalMs, this::tick);
    }
  }

  private void begin(boolean periodic) {
    isRunning = true;
    isPeriodic = periodic;
    trigger.checkpointBegins();
    long beganNanos = loop.nanos();
    next.add(journal.checkpointBegins());
    List<Runnable> waiting = List.copyOf(next);
    next.clear();
    int atOnce = snapshotsAtOnce;
    var left = new Countdown(registries.size(), () -> store(waiting, beganNanos));
    for (LogRegistry registry : registries) {
      registry
          .loop()
          .post(
              () ->
                  registry.snapshot(
                      atOnce,
                      periodic,
                      entries ->
                          loop.post(
                              () -> {
                                table.update(entries);
                                left.arrived();
                              })));
    }
  }

  private void store(List<Runnable> waiting, long beganNanos) {
    if (hasFailed) {
      return;
    }
    table.store(
        Outcome.of(
            _ -> {
              isRunning = false;
              count.add(1);
              times.record(loop.nanos() - beganNanos);
              waiting.forEach(Runnable::run);
              if (!isRunning && !next.isEmpty()) {
                begin(false);
              }
            },
            offline));
  }
}
