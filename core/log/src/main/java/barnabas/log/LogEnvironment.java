package barnabas.log;

import barnabas.log.journal.JournalWriter;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.FileSlice;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.Randomness;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// What the logs share that one loop owns in one directory: its disk, its journal, the files that
/// they may hold open, the time, and who hears what concerns the directory. Owned by that loop.
///
/// Each log has a view of its own, which follows it when it moves.
public final class LogEnvironment {

  private static final long NOTE_MS = 50;

  /// How long after something found no room it is tried again.
  private static final long AGAIN_MS = 500;

  private final Loop loop;
  private final Randomness randomness;
  private Place place;

  /// When retention looks for the first time, and how long after a look it looks again.
  private final long firstLookNanos;

  private final long lookIntervalNanos;

  /// @param filesMax how many files of segments may be open
  /// @param retentionDelayMs how long from now on retention deletes nothing
  /// @param retentionIntervalMs how long after a look retention looks again
  public LogEnvironment(
      Loop loop,
      Disk disk,
      JournalWriter journal,
      Randomness randomness,
      int filesMax,
      long retentionDelayMs,
      long retentionIntervalMs,
      DirectoryListener directory) {
    this.loop = loop;
    this.randomness = randomness;
    this.place =
        new Place(
            disk,
            journal,
            directory,
            new ReadBlocks(),
            new SegmentFiles(filesMax),
            new TrustedClock(loop.wallMs(), loop.nanos()),
            new LinkedHashSet<>());
    this.firstLookNanos = loop.nanos() + retentionDelayMs * 1_000_000;
    this.lookIntervalNanos = retentionIntervalMs * 1_000_000;
  }

  private LogEnvironment(LogEnvironment shared) {
    this.loop = shared.loop;
    this.randomness = shared.randomness;
    this.place = shared.place;
    this.firstLookNanos = shared.firstLookNanos;
    this.lookIntervalNanos = shared.lookIntervalNanos;
  }

  /// A view for one log.
  public LogEnvironment view() {
    return new LogEnvironment(this);
  }

  /// Makes this a view of another directory on the same loop.
  void moveTo(LogEnvironment target) {
    target.loop.requireCurrent();
    place = target.place;
  }

  public Loop loop() {
    return loop;
  }

  public Disk disk() {
    return place.disk;
  }

  public JournalWriter journal() {
    return place.journal;
  }

  /// Who hears what concerns the directory.
  public DirectoryListener directory() {
    return place.directory;
  }

  ReadBlocks readBlocks() {
    return place.readBlocks;
  }

  SegmentFiles segmentFiles() {
    return place.segmentFiles;
  }

  /// The wall clock, where it may be acted upon.
  public long trustedWallMs() {
    return place.clock.wallMs(loop.wallMs(), loop.nanos());
  }

  /// A number from 0 to `bound` - 1.
  long jitter(long bound) {
    return Long.remainderUnsigned(randomness.nextLong(), bound);
  }

  /// When retention is to look at a log that was opened just now.
  long firstLookNanos() {
    return loop.nanos() - firstLookNanos < 0 ? firstLookNanos : nextLookNanos();
  }

  /// When retention is to look at a log again that it has looked at now.
  long nextLookNanos() {
    return loop.nanos() + lookIntervalNanos;
  }

  /// Lets the journal note how far a log is durable, unless it hears of it by itself in the
  /// meantime.
  void noteSoon(AppendQueue log) {
    Set<AppendQueue> toNote = place.toNote;
    if (toNote.isEmpty()) {
      loop.after(
          NOTE_MS,
          () -> {
            List<AppendQueue> noting = List.copyOf(toNote);
            toNote.clear();
            noting.forEach(AppendQueue::note);
          });
    }
    toNote.add(log);
  }

  /// Runs a task that uses an open file of a log, which stays readable until the outcome.
  <T> void runWith(DiskFile file, int lane, Disk.Task<T> task, Outcome<T> outcome) {
    FileSlice lease = file.slice(0, 0);
    place.disk.run(
        loop,
        lane,
        task,
        Outcome.of(
            value -> {
              lease.release();
              outcome.done(value);
            },
            cause -> {
              lease.release();
              outcome.failed(cause);
            }));
  }

  /// Tries something again that found no room: when there is some, nobody tells.
  public void tryAgain(Runnable attempt) {
    loop.after(AGAIN_MS, attempt);
  }

  /// Takes the directory offline.
  void failed(IOException cause) {
    place.directory.failed(cause);
  }

  /// Takes the directory offline, unless the log was closed meanwhile: then its files may be gone.
  void failed(LogState log, IOException cause) {
    if (!log.isClosed()) {
      failed(cause);
    }
  }

  /// What differs from one directory to another.
  private record Place(
      Disk disk,
      JournalWriter journal,
      DirectoryListener directory,
      ReadBlocks readBlocks,
      SegmentFiles segmentFiles,
      TrustedClock clock,
      Set<AppendQueue> toNote) {}
}
