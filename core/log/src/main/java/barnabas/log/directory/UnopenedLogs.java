package barnabas.log.directory;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.Backlog;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.UnreadableFrameException;
import barnabas.log.journal.Reclaim;
import barnabas.log.recovery.RecoveredLog;
import barnabas.world.Disk;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The recovered logs that no registry has taken yet. Owned by the directory's journal loop.
///
/// A log may stay here for the whole run, as one that the metadata does not know. Its backlog would
/// keep the journal from freeing any file, so it is sorted here.
final class UnopenedLogs implements Reclaim.User {
  /// A start opens its logs within this time, and their own loops then sort them in turn.
  private static final long OPENED_NANOS = 60_000_000_000L;

  /// A frame is given up after so many reclaims, since an error may pass.
  private static final int FAILED_READS_MAX = 10;

  private final Loop loop;
  private final Disk disk;
  private final Consumer<IOException> failed;
  private final long beganNanos;
  private final Map<LogId, RecoveredLog> logs;

  /// The logs that are being sorted, with the tasks that wait for that.
  private final Map<LogId, List<Runnable>> sorting = new TreeMap<>();

  private int failedReads;

  /// @param failed takes the directory offline
  UnopenedLogs(Loop loop, Disk disk, Map<LogId, RecoveredLog> logs, Consumer<IOException> failed) {
    this.loop = loop;
    this.disk = disk;
    this.failed = failed;
    this.beganNanos = loop.nanos();
    this.logs = new TreeMap<>(logs);
  }

  /// Removes a log, and passes it on; null if it is not here.
  void take(LogId log, Consumer<@Nullable RecoveredLog> taken) {
    if (sorting.get(log) instanceof List<Runnable> waiting) {
      waiting.add(() -> take(log, taken));
    } else {
      taken.accept(logs.remove(log));
    }
  }

  /// Sorts a whole log, if it is here.
  void sort(LogId log, Outcome<LogId> outcome) {
    sort(
        log,
        JournalFiles.NONE,
        isSorted -> {
          if (isSorted) {
            outcome.done(log);
          } else {
            outcome.failed(new ResourceExhaustion.DiskFull(log.folderName()));
          }
        });
  }

  /// Sorts a log's bytes in the journal's files before a number, if the log is here.
  ///
  /// @param sorted receives false if the disk is full
  private void sort(LogId log, long journalFile, Consumer<Boolean> sorted) {
    if (sorting.get(log) instanceof List<Runnable> waiting) {
      waiting.add(() -> sort(log, journalFile, sorted));
    } else if (logs.get(log) instanceof RecoveredLog found
        && found.backlogBefore(journalFile) instanceof Backlog first) {
      sorting.put(log, new ArrayList<>());
      Consumer<Boolean> ended =
          isSorted -> {
            List<Runnable> waiting = requireNonNull(sorting.remove(log));
            if (isSorted) {
              sort(log, journalFile, sorted);
            } else {
              sorted.accept(false);
            }
            waiting.forEach(Runnable::run);
          };
      boolean skipsUnreadable = failedReads >= FAILED_READS_MAX;
      disk.run(
          loop,
          log.lane(),
          Disk.Priority.FLUSH.of(folder -> found.sort(folder, first, journalFile, skipsUnreadable)),
          Outcome.of(
              after -> {
                logs.put(log, after);
                failedReads = 0;
                ended.accept(true);
              },
              cause -> {
                if (cause instanceof UnreadableFrameException) {
                  failedReads++;
                } else if (!ResourceExhaustion.causedBy(cause)) {
                  failed.accept(cause);
                }
                ended.accept(false);
              }));
    } else {
      sorted.accept(true);
    }
  }

  @Override
  public Loop loop() {
    return loop;
  }

  /// The answer describes the beginning of the reclaim. A log that is taken afterwards may reach
  /// its loop too late for that loop's answer.
  @Override
  public void reclaim(Reclaim wanted, Consumer<Reclaim.Usage> done) {
    boolean isStop = wanted.replayedFile() == JournalFiles.NONE;
    boolean sorts = isStop || loop.nanos() - beganNanos >= OPENED_NANOS;
    Reclaim.Usage[] usage = {Reclaim.Usage.NONE};
    List<LogId> due = new ArrayList<>();
    for (RecoveredLog log : logs.values()) {
      for (Backlog each : log.backlogs()) {
        usage[0] =
            usage[0].plus(new Reclaim.Usage(each.firstFile(), JournalFiles.NONE, 0, 1, false));
      }
      if (sorts && log.backlogBefore(wanted.sortedFile()) != null) {
        due.add(log.log());
      }
    }
    sortInTurn(
        due.iterator(),
        wanted.sortedFile(),
        isSorted ->
            done.accept(
                usage[0].plus(
                    new Reclaim.Usage(JournalFiles.NONE, JournalFiles.NONE, 0, 0, !isSorted))));
  }

  private void sortInTurn(Iterator<LogId> due, long journalFile, Consumer<Boolean> done) {
    if (due.hasNext()) {
      sort(
          due.next(),
          journalFile,
          isSorted ->
              loop.post(
                  isSorted ? () -> sortInTurn(due, journalFile, done) : () -> done.accept(false)));
    } else {
      done.accept(true);
    }
  }
}
