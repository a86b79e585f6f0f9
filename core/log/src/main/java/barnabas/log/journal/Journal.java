package barnabas.log.journal;

import barnabas.log.cache.WriteCache;
import barnabas.log.file.Lanes;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.FileSlice;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The journal of a log directory: makes the appends of many partitions durable with a single
/// write. Owned by the directory's journal loop; other loops use a [JournalWriter].
///
/// The next *group* of appends accumulates during a write, so no timer is needed. The groups go to
/// a [FileChain], and stay there until the [Sorter] has had them moved to their segments, or they
/// are deleted. A failed write or sync is never retried: the journal fails permanently and takes
/// its directory offline.
public final class Journal {
  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

  /// One more write in flight costs two thread wake-ups, which pays for each so much latency.
  private static final long OVERLAP_NANOS = 125_000;

  /// A stop gives up after so many attempts to get a file for the last frames.
  private static final int STOP_ATTEMPTS_MAX = 4;

  private final Disk disk;
  private final Loop loop;
  private final JournalSettings settings;
  private final DiskFile headFile;
  private final GroupWrites writes;
  private final FileChain files;
  private final Sorter sorter;
  private final JournalLoad load;
  private final EndMarker endMarker;
  private final Meter.Counter groups;
  private final Meter.Counter bytes;
  private final Meter.Timing writeTimes;
  private final JournalQueue queue = new JournalQueue();
  private final Inbox inbox = new Inbox();
  private final ArrayDeque<Runnable> answers = new ArrayDeque<>();
  private final List<Consumer<IOException>> failureListeners = new ArrayList<>();
  private @Nullable Stopping stopping;
  private @Nullable IOException failure;
  private boolean writeDue;
  private int stopAttempts;

  /// The file that was open at the last reclaim that a write has begun.
  private long reclaimedFile;

  /// Creates a journal that resumes where a [JournalReplay] has ended.
  ///
  /// @param loop the directory's journal loop
  public Journal(
      ReplayedJournal from, Disk disk, Loop loop, JournalSettings settings, Meter meter) {
    this.disk = disk;
    this.loop = loop;
    this.settings = settings;
    this.headFile = from.file();
    this.writes = new GroupWrites(from.head());
    this.files = new FileChain(from, disk, loop, settings, inbox);
    this.sorter = new Sorter(from, files, writes, disk, loop, settings, inbox);
    this.load = new JournalLoad(settings.busyShare(), loop.nanos());
    this.endMarker =
        new EndMarker(
            writes,
            disk,
            loop,
            () -> failure != null || stopping != null,
            cause -> fail("cannot write the journal's end mark", cause));
    this.groups = meter.counter("journal_groups", "directory", disk.path());
    this.bytes = meter.counter("journal_bytes", "directory", disk.path());
    this.writeTimes = meter.timing("journal_write_seconds", "directory", disk.path());
    meter.gauge("journal_unsorted_bytes", sorter::unsortedBytes, "directory", disk.path());
    loop.post(files::prepare);
  }

  /// Creates a writer for a partition loop, which then owns it. Callable on any loop.
  public JournalWriter writer(Loop partitionLoop, WriteCache cache) {
    JournalWriter writer = new JournalWriter(inbox, settings, partitionLoop, cache);
    loop.post(
        () -> {
          queue.open(writer);
          sorter.add(writer);
        });
    return writer;
  }

  /// Adds logs that belong to no writer. They are asked before the writers that are added later.
  public void add(Reclaim.User user) {
    loop.requireCurrent();
    sorter.add(user);
  }

  /// See [JournalWriter#foundDamage]. Callable on any loop.
  public void foundDamage() {
    inbox.foundDamage();
  }

  /// Whether appends are refused for lack of disk space, as of the last second. Callable on any
  /// loop.
  public boolean lacksSpace() {
    return sorter.lacksSpace();
  }

  /// Calls `listener` on `owner` if the journal fails, once. Callable on any loop.
  public void onFailure(Loop owner, Consumer<IOException> listener) {
    loop.post(
        () -> {
          Consumer<IOException> posting = cause -> owner.post(() -> listener.accept(cause));
          failureListeners.add(posting);
          if (failure != null) {
            posting.accept(failure);
          }
        });
  }

  /// Writes what is queued, has every segment synced and marks the journal as clean, so that the
  /// next start replays nothing. Nothing may be appended from then on. Callable on any loop.
  public void stop(Loop owner, Outcome<Journal> outcome) {
    loop.post(
        () -> {
          stopping = new Stopping(owner, outcome);
          if (failure != null) {
            stopped(failure);
          }
          write();
          stopIfDrained();
        });
  }

  /// Lets the backlog grow, and outlast a stop, since the cluster can no longer be rolled back to a
  /// release that could not read it. Callable on any loop.
  public void finalized() {
    loop.post(
        () -> {
          sorter.finalized();
          files.prepare();
        });
  }

  /// Notes the beginning of a checkpoint of the logs, and returns the task to run at its end. The
  /// journal's start then moves up to here.
  public Runnable checkpointBegins() {
    long file = sorter.openFile();
    return () -> sorter.checkpointed(file);
  }

  private void dueWrite() {
    if (!writeDue) {
      writeDue = true;
      loop.atTurnEnd(
          () -> {
            writeDue = false;
            write();
            stopIfDrained();
          });
    }
  }

  /// Writes a group, unless the queue is empty, enough writes are in flight, or no file is ready.
  private void write() {
    int wanted = writesWanted();
    if (failure != null || writes.inFlight() >= wanted) {
      return;
    }
    while (inbox.isWaiting() && files.advance(writes.unwrittenGroup())) {}
    writes.begin(files.position(), files.space());
    if (!queue.gatherInto(writes)) {
      reclaimIfFileEnded();
      return;
    }
    GroupWrites.Write write = writes.seal(files.position(), files.space());
    FileSlice place = files.take(write.bytes, writes.batchBytes());
    long startNanos = loop.nanos();
    Disk.Task<GroupWrites.Write> task =
        _ -> {
          place.file().write(place.position(), write.parts);
          return write;
        };
    Outcome<GroupWrites.Write> outcome =
        Outcome.of(
            _ -> {
              place.release();
              groupWritten(write, loop.nanos() - startNanos);
            },
            cause -> {
              place.release();
              fail("journal write failed", cause);
            });
    if (wanted > 1) {
      disk.run(loop, Lanes.JOURNAL + 1 + write.slot, Disk.Priority.OVERLAPPING.of(task), outcome);
    } else if (write.bytes <= settings.shortGroupBytes()) {
      disk.runSoon(loop, Lanes.JOURNAL, task, outcome);
    } else {
      disk.run(loop, Lanes.JOURNAL, Disk.Priority.URGENT.of(task), outcome);
    }
  }

  /// On a device with a long latency, more writes in flight let an append begin without waiting for
  /// the previous group. On any device, a full group need not wait until this loop has noticed the
  /// end of the previous one. Under a full load, both would leave the sorter too little of the
  /// device to free files as fast as they are written.
  private int writesWanted() {
    if (!disk.allowsOverlap() || (sorter.hasManyDeadBytes() && inbox.isBusy())) {
      return 1;
    }
    int least = queue.hasBytes(settings.groupBytesMax()) ? 2 : 1;
    return Math.clamp(disk.device().latencyNanos() / OVERLAP_NANOS, least, GroupWrites.WRITES_MAX);
  }

  private void groupWritten(GroupWrites.Write write, long nanos) {
    write.written();
    groups.add(1);
    bytes.add(write.bytes);
    writeTimes.record(nanos);
    if (write.bytes > settings.shortGroupBytes()) {
      load.transferred(nanos - disk.device().latencyNanos(), loop.nanos());
    }
    while (writes.advance()) {
      queue.groupWritten(writes.nextGroup() - 1, inbox.isBusy(), answers);
    }
    endMarker.schedule();
    write();
    for (Runnable answer = answers.poll(); answer != null; answer = answers.poll()) {
      answer.run();
    }
    reclaimIfFileEnded();
    stopIfDrained();
  }

  /// The writers must know of all durable frames first.
  private void reclaimIfFileEnded() {
    if (answers.isEmpty() && sorter.openFile() > reclaimedFile) {
      reclaimedFile = sorter.openFile();
      loop.post(sorter::reclaim);
    }
  }

  private void stopIfDrained() {
    if (inbox.isDrained()) {
      sorter.reclaim();
    }
  }

  private void stopped(@Nullable IOException cause) {
    Stopping done = stopping;
    if (done != null) {
      stopping = null;
      files.close();
      headFile.close();
      failure = cause == null ? new IOException("the journal was stopped") : cause;
      queue.fail(failure);
      done.owner.post(
          cause == null ? () -> done.outcome.done(this) : () -> done.outcome.failed(cause));
    }
  }

  private void fail(String text, IOException cause) {
    if (failure != null) {
      return;
    }
    LOG.error("{}: {}; taking the directory offline: {}", disk.path(), text, cause.getMessage());
    failure = cause;
    files.close();
    queue.fail(cause);
    for (Consumer<IOException> listener : failureListeners) {
      listener.accept(cause);
    }
    stopped(cause);
  }

  /// Takes the messages of the writers, and answers the journal's own parts.
  private final class Inbox implements JournalWriter.Receiver, FileChain.Owner, Sorter.Owner {
    @Override
    public void handOver(JournalWriter writer, List<Frame> frames) {
      loop.runOrPost(
          () -> {
            queue.add(writer, frames);
            dueWrite();
          });
    }

    @Override
    public void mark(JournalWriter writer, Outcome<Long> outcome) {
      loop.runOrPost(
          () -> {
            queue.mark(writer, outcome);
            dueWrite();
          });
    }

    @Override
    public void erase(long writtenMs) {
      loop.runOrPost(() -> sorter.deleted(writtenMs));
    }

    @Override
    public void foundDamage() {
      loop.runOrPost(files::distrust);
    }

    @Override
    public Runnable readBegins() {
      loop.runOrPost(() -> load.readBegins(loop.nanos()));
      return () -> loop.runOrPost(() -> load.readEnded(loop.nanos()));
    }

    @Override
    public void abandoned(IOException cause) {
      loop.post(() -> fail("the directory failed", cause));
    }

    @Override
    public boolean isFinalized() {
      return sorter.isFinalized();
    }

    @Override
    public boolean spendReserve(
        IntFunction<Disk.Task<Boolean>> creation, Outcome<Boolean> created) {
      if (!isWaiting() || !(queue.waiting() instanceof JournalWriter writer)) {
        return false;
      }
      int size = Math.min(settings.groupBytesMax(), queue.groupBytes(writer, Integer.MAX_VALUE));
      Disk.Task<Boolean> task = creation.apply(size);
      Outcome<Boolean> here =
          Outcome.of(
              done -> loop.post(() -> created.done(done)),
              cause -> loop.post(() -> created.failed(cause)));
      writer.loop().post(() -> writer.spendReserve(size, task, here));
      return true;
    }

    @Override
    public boolean isWaiting() {
      return queue.waiting() instanceof JournalWriter writer
          && queue.groupBytes(writer, 1) > files.space();
    }

    @Override
    public void fileAdded() {
      write();
    }

    @Override
    public void lacksFile() {
      if (stopping != null && isWaiting() && ++stopAttempts >= STOP_ATTEMPTS_MAX) {
        stopped(false);
      }
    }

    @Override
    public boolean isBusy() {
      return load.isBusy(loop.nanos());
    }

    @Override
    public boolean isDrained() {
      return stopping != null && queue.isEmpty() && writes.inFlight() == 0;
    }

    @Override
    public boolean hasFailed() {
      return failure != null;
    }

    @Override
    public void stopped(boolean isClean) {
      Journal.this.stopped(isClean ? null : new ResourceExhaustion.DiskFull(disk.path()));
    }

    @Override
    public void failed(IOException cause) {
      fail("cannot change the journal's files", cause);
    }
  }

  /// The caller that is waiting for the journal to stop.
  private record Stopping(Loop owner, Outcome<Journal> outcome) {}
}
