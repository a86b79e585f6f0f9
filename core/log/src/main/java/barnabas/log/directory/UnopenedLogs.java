package barnabas.log.directory;

import barnabas.log.cache.SegmentTail;
import barnabas.log.cache.WriteCache;
import barnabas.log.file.Backlog;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogId;
import barnabas.log.journal.Journal;
import barnabas.log.journal.Reclaim;
import barnabas.log.recovery.RecoveredLog;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The recovered logs that no registry has taken yet. Owned by the directory's journal loop.
///
/// A log may stay here for the whole run, as one that the metadata does not know. Its backlog would
/// keep the journal from freeing any file, so it is sorted here.
final class UnopenedLogs implements Reclaim.User {
  private static final Logger LOG = LoggerFactory.getLogger(UnopenedLogs.class);

  /// A start opens its logs within this time, and their own loops then sort them in turn.
  private static final long OPENED_NANOS = 60_000_000_000L;

  private final Loop loop;
  private final WriteCache cache;
  private final Journal journal;
  private final long beganNanos;
  private final Map<LogId, RecoveredLog> logs;

  private final Map<LogId, Sorting> sorting = new TreeMap<>();
  private boolean hasFailed;

  /// @param cache holds no bytes, and only runs the flushes
  UnopenedLogs(Loop loop, WriteCache cache, Journal journal, Map<LogId, RecoveredLog> logs) {
    this.loop = loop;
    this.cache = cache;
    this.journal = journal;
    this.beganNanos = loop.nanos();
    this.logs = new TreeMap<>(logs);
  }

  /// Removes a log, and passes it on; null if it is not here.
  void take(LogId log, Consumer<@Nullable RecoveredLog> taken) {
    if (sorting.get(log) instanceof Sorting other) {
      other.waiting.add(() -> take(log, taken));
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

  /// Ends the sorting, because the directory is offline.
  void fail() {
    hasFailed = true;
    List.copyOf(sorting.values()).forEach(Sorting::end);
  }

  /// Sorts a log's bytes in the journal's files before a number, if the log is here.
  ///
  /// @param sorted receives false if the disk is full, or has failed
  private void sort(LogId log, long journalFile, Consumer<Boolean> sorted) {
    if (sorting.get(log) instanceof Sorting other) {
      other.waiting.add(() -> sort(log, journalFile, sorted));
    } else if (!(logs.get(log) instanceof RecoveredLog found
        && found.backlogBefore(journalFile) instanceof Backlog first)) {
      sorted.accept(true);
    } else if (hasFailed) {
      sorted.accept(false);
    } else {
      var step = new Sorting(found, first);
      sorting.put(log, step);
      step.waiting.add(
          () -> {
            if (step.tail.isStalled()) {
              sorted.accept(false);
            } else {
              sort(log, journalFile, sorted);
            }
          });
      step.tail.reclaim(0, journalFile, step::end);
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
        int bytes = log.segmentOf(each).size() - each.position();
        usage[0] =
            usage[0].plus(new Reclaim.Usage(each.firstFile(), JournalFiles.NONE, bytes, 1, false));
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

  /// The sorting of one segment, with the tasks that wait for its end.
  private final class Sorting implements SegmentTail.Owner {
    private final RecoveredLog found;
    private final Backlog backlog;
    private final SegmentTail tail;
    private final List<Runnable> waiting = new ArrayList<>();

    Sorting(RecoveredLog found, Backlog backlog) {
      this.found = found;
      this.backlog = backlog;
      this.tail = new SegmentTail(cache, found.log(), found.segmentOf(backlog), backlog, this);
    }

    void end() {
      if (sorting.remove(found.log(), this)) {
        logs.put(found.log(), found.withBacklog(backlog, tail.backlog()));
        tail.close();
        waiting.forEach(Runnable::run);
      }
    }

    @Override
    public void missedBytes(long segmentBase, int from, int to) {
      LOG.error("{}: batches of segment {} are damaged in the journal", found.log(), segmentBase);
      journal.foundDamage();
    }
  }
}
