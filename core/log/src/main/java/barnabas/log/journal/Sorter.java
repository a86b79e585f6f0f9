package barnabas.log.journal;

import barnabas.log.file.JournalFiles;
import barnabas.log.file.Lanes;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogTasks;
import barnabas.world.Countdown;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when the journal's bytes are sorted into their segments, and frees its files. Owned by
/// the journal's loop.
///
/// It works in *reclaims*, one at a time: it asks all users to sort the oldest files, or only what
/// they still need, then stores the journal's new start, and then frees the files before it.
/// Sorting waits while the journal is busy, for as long as the disk has space, unless something
/// [#mustSort].
final class Sorter {
  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

  private static final long POLL_MS = 1_000;

  /// A light load is sorted once the average segment has this much, or after so many polls.
  private static final int SEGMENT_BYTES = 256 << 10;

  private static final int POLLS_MAX = 30;

  /// Bytes that no log needs may take this share of the backlog.
  private static final int DEAD_SHARE = 16;

  private final Disk disk;
  private final Loop loop;
  private final JournalSettings settings;
  private final DiskFile headFile;
  private final FileChain files;
  private final GroupWrites writes;
  private final Owner owner;
  private final List<Reclaim.User> users = new ArrayList<>();
  private final ByteBuffer sector = Folder.alignedBuffer(Folder.SECTOR_BYTES);
  private JournalHeader head;
  private Reclaim.Usage usage = Reclaim.Usage.NONE;
  private long deadBytes;
  private boolean isFinalized;
  private boolean isReclaiming;
  private boolean isDue;
  private boolean isPollDue;
  private int polls;

  /// Whether the last reclaim has sorted, so that its usage says nothing about the load.
  private boolean hasJustSorted;

  /// The journal's start should move to this file, since a checkpoint has made that cheap.
  private long checkpointedFile;

  /// Deleted records were written up to this time; the lowest value if no erasure waits.
  private long deletedMs = Long.MIN_VALUE;

  /// The files before this number have deleted records whose time is up.
  private long erasedFile;

  /// The journal's part.
  interface Owner {
    boolean isBusy();

    /// Whether frames wait for a file.
    boolean isWaiting();

    /// Whether the journal is stopping, and has nothing left to write.
    boolean isDrained();

    boolean hasFailed();

    /// @param isClean false if a full disk has left bytes that a start must replay
    void stopped(boolean isClean);

    void failed(IOException cause);
  }

  Sorter(
      ReplayedJournal from,
      FileChain files,
      GroupWrites writes,
      Disk disk,
      Loop loop,
      JournalSettings settings,
      Owner owner) {
    this.disk = disk;
    this.loop = loop;
    this.settings = settings;
    this.headFile = from.file();
    this.head = from.head();
    this.isFinalized = head.finalized();
    this.files = files;
    this.writes = writes;
    this.owner = owner;
    if (!from.files().isEmpty()) {
      // The last run may have ended before an erasure.
      loop.post(() -> deleted(0));
      loop.post(this::reclaim);
    }
  }

  void add(Reclaim.User user) {
    users.add(user);
  }

  boolean isFinalized() {
    return isFinalized;
  }

  void finalized() {
    isFinalized = true;
  }

  /// The bytes that were not sorted at the last reclaim. Callable on any thread, since a usage is
  /// immutable.
  long unsortedBytes() {
    return usage.unsortedBytes();
  }

  /// Whether the last reclaim has found the disk full. Callable on any thread.
  boolean lacksSpace() {
    return usage.lacksSpace();
  }

  /// The number of the first file that may still get a durable group.
  long openFile() {
    return JournalFiles.number(writes.durablePosition(files.position()));
  }

  void checkpointed(long file) {
    checkpointedFile = Math.max(checkpointedFile, file);
    reclaim();
  }

  /// Removes the bytes that were written up to a time from the journal's files, after a delay in
  /// which they are usually freed anyway.
  void deleted(long writtenMs) {
    if (deletedMs == Long.MIN_VALUE) {
      loop.after(settings.eraseDelayMs(), this::erase);
    }
    deletedMs = Math.max(deletedMs, writtenMs);
  }

  /// The time of deleted records is wrong if the clock was set back. So it only spares a busy
  /// journal's newer files, until an erasure finds the journal with time to spare.
  private void erase() {
    if (!owner.hasFailed()) {
      boolean isBusy = owner.isBusy();
      erasedFile = Math.max(erasedFile, files.erase(isBusy ? deletedMs : Long.MAX_VALUE - 1));
      deletedMs = Long.MIN_VALUE;
      if (isBusy) {
        deleted(0);
      }
      reclaim();
    }
  }

  /// Begins a reclaim now, or after the one in progress.
  void reclaim() {
    isDue = isReclaiming;
    if (isReclaiming || owner.hasFailed()) {
      return;
    }
    isReclaiming = true;
    boolean isLast = owner.isDrained();
    long openFile = openFile();
    long sortedFile = mustSort() || wantsToSort() ? files.after(stepBytes()) : 0;
    long replayedFile =
        isLast ? JournalFiles.NONE : Math.min(openFile, Math.max(sortedFile, checkpointedFile));
    hasJustSorted = sortedFile > 0;
    polls = hasJustSorted ? 0 : polls;
    var wanted =
        new Reclaim(
            replayedFile,
            sortedFile,
            !isLast && replayedFile > JournalFiles.number(head.startPosition()),
            owner.isBusy());
    long batchBytes = files.batchBytes();
    long nextGroup = writes.nextGroup();
    Reclaim.Usage[] sum = {Reclaim.Usage.NONE};
    var left = new Countdown(users.size(), () -> answered(wanted, sum[0], batchBytes, nextGroup));
    for (Reclaim.User user : users) {
      user.loop()
          .runOrPost(
              () ->
                  user.reclaim(
                      wanted,
                      answer ->
                          loop.post(
                              () -> {
                                sum[0] = sum[0].plus(answer);
                                left.arrived();
                              })));
    }
  }

  /// Whether bytes that no log needs take too much disk space.
  boolean hasManyDeadBytes() {
    return deadBytes > Math.max(2L * settings.fileBytesMax(), usage.unsortedBytes() / DEAD_SHARE);
  }

  private boolean hasClosedFiles() {
    return files.oldest() < openFile();
  }

  /// A reclaim waits for a busy device several times, so one file at a time would be freed more
  /// slowly than it is written. The reserved disk space is enough for only one.
  private long stepBytes() {
    return files.isBounded() || usage.lacksSpace()
        ? settings.fileBytesMax()
        : Math.clamp(
            deadBytes / 2,
            settings.fileBytesMax(),
            settings.boundedBytesMax() + settings.fileBytesMax());
  }

  private boolean wantsToSort() {
    boolean isWorthIt =
        hasClosedFiles()
            && (files.usedBytes() >= settings.fileBytesMax()
                || (!hasJustSorted
                    && files.usedBytes() >= (long) usage.segments() * SEGMENT_BYTES));
    return !owner.isBusy()
        && !owner.isDrained()
        && (isWorthIt || (polls >= POLLS_MAX && hasWork()));
  }

  private boolean hasWork() {
    return hasClosedFiles() || usage.segments() > 0;
  }

  /// Whether sorting is needed for disk space, an erasure or a rollback.
  private boolean mustSort() {
    if (owner.isDrained()) {
      return !isFinalized;
    }
    return hasClosedFiles()
        && (files.oldest() < erasedFile
            || usage.lacksSpace()
            || hasManyDeadBytes()
            || (files.isBounded()
                && (owner.isWaiting() || files.usedBytes() >= settings.boundedBytesMax() / 2)));
  }

  private void answered(Reclaim wanted, Reclaim.Usage now, long batchBytes, long nextGroup) {
    if (owner.hasFailed()) {
      return;
    }
    boolean hasProgress =
        now.oldestFile() > usage.oldestFile() || now.unsortedBytes() < usage.unsortedBytes();
    usage = now;
    files.lacksSpace(now.lacksSpace());
    boolean isLast = wanted.replayedFile() == JournalFiles.NONE;
    if (isLast && isChanged(nextGroup)) {
      ended(true);
      return;
    }
    boolean isSynced = isLast && now.replayedFile() == JournalFiles.NONE;
    if (isSynced
        && (isFinalized
            || now.oldestFile() == JournalFiles.NONE
            || !hasProgress && now.lacksSpace())) {
      stop(now.oldestFile());
      return;
    } else if (isLast && !isSynced && now.lacksSpace()) {
      owner.stopped(false);
      return;
    }
    long startFile = Math.min(Math.min(wanted.replayedFile(), now.replayedFile()), openFile());
    boolean moves =
        JournalFiles.start(startFile) > head.startPosition() && (wanted.movesStart() || isSynced);
    long start = moves ? JournalFiles.start(startFile) : head.startPosition();
    long oldest = Math.clamp(now.oldestFile(), head.oldestFile(), JournalFiles.number(start));
    long pendingBytes = files.batchBytes() - batchBytes;
    Runnable free =
        () -> {
          boolean isFreeing = files.oldest() < oldest;
          files.freeBefore(oldest);
          deadBytes = files.batchBytes() - pendingBytes - now.unsortedBytes();
          ended(
              isLast || ((isFreeing || wanted.sortedFile() == 0) && (mustSort() || wantsToSort())));
        };
    if (moves || oldest > head.oldestFile() || isFinalized != head.finalized()) {
      long group =
          moves ? files.firstGroupFrom(startFile, writes.unwrittenGroup()) : head.startGroup();
      store(head.next(oldest, group, start, false, isFinalized), free);
    } else {
      free.run();
    }
  }

  /// No group may follow the header of a clean stop.
  private boolean isChanged(long nextGroup) {
    return !owner.isDrained() || writes.nextGroup() != nextGroup;
  }

  private void ended(boolean continues) {
    isReclaiming = false;
    if (continues || isDue) {
      reclaim();
    } else {
      pollSoon();
    }
  }

  private void pollSoon() {
    if (!isPollDue && (hasWork() || usage.lacksSpace())) {
      isPollDue = true;
      loop.after(
          POLL_MS,
          () -> {
            isPollDue = false;
            polls++;
            reclaim();
          });
    }
  }

  private void store(JournalHeader next, Runnable then) {
    disk.run(
        loop,
        Lanes.JOURNAL_FILES,
        _ -> {
          next.write(headFile, sector);
          return next;
        },
        Outcome.of(
            written -> {
              head = written;
              if (!owner.hasFailed()) {
                then.run();
              }
            },
            owner::failed));
  }

  /// Stores the header of a clean stop, and deletes the files that no log needs.
  private void stop(long neededFile) {
    files.close();
    long end = files.position();
    long oldest = Math.clamp(neededFile, head.oldestFile(), JournalFiles.number(end));
    store(
        head.next(oldest, writes.nextGroup(), end, true, isFinalized),
        () ->
            disk.run(
                loop,
                Lanes.RESERVE,
                folder -> cleanUp(folder, neededFile == JournalFiles.NONE),
                Outcome.of(_ -> owner.stopped(true), owner::failed)));
  }

  /// Runs in a disk task, after the journal's last change.
  private boolean cleanUp(Folder folder, boolean isSorted) throws IOException {
    try {
      // The next start may find the disk full, and needs this space to sort a backlog.
      if (isSorted) {
        LogTasks.deleteIfThere(folder, LogFiles.RESERVE);
      }
      for (long number : JournalFiles.list(folder)) {
        if (number < head.oldestFile() || JournalFiles.start(number) >= head.startPosition()) {
          LogTasks.deleteIfThere(folder, JournalFiles.path(number));
        }
      }
      if (isSorted && !head.finalized()) {
        LogTasks.deleteIfThere(folder, JournalFiles.FOLDER);
        RingFormat.create(
            folder,
            headFile,
            head,
            Math.max(settings.fileBytesMin(), 4L * settings.groupBytesMax()));
      }
      return true;
    } catch (IOException cause) {
      LogTasks.full(cause);
      LOG.warn(
          "{}: release 0.5 can't open this directory until a stop with free space: {}",
          disk.path(),
          cause.getMessage());
      return false;
    }
  }
}
