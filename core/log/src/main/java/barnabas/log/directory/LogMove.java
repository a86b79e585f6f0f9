package barnabas.log.directory;

import barnabas.log.MoveAccess;
import barnabas.log.PartitionLog;
import barnabas.log.compaction.LogCompaction;
import barnabas.log.file.FileChunk;
import barnabas.log.file.FutureFolder;
import barnabas.log.file.LogTasks;
import barnabas.log.recovery.RecoveredLog;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Disk;
import barnabas.world.Folder;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Moves an open log to another directory of the same broker (KIP-113); docs/format/log.md lists
/// the steps. Owned by the log's loop.
///
/// The files are copied while the log stays online, and the last bytes during a short pause. All
/// segments are then read again from both directories and compared. Finally the copy is renamed to
/// the log's name, and the old folder is renamed away. **While both folders may have that name,
/// both are complete and nothing is appended**, so recovery can keep either.
public final class LogMove {
  /// The size of one read and sync, and the most that may be left to copy during the pause.
  private static final int ROUND_BYTES = 2 << 20;

  private static final int SMALL_FILES_AT_ONCE = 32;
  private static final long TICK_MS = 1_000;

  /// A paused log waits this many ticks for a stalled disk, then resumes in its original directory.
  private static final int STALLED_TICKS_MAX = 10;

  private final PartitionLog log;
  private final LogRegistry source;
  private final FutureLog future;
  private final Throttle pace;
  private final Consumer<End> ended;
  private final MoveAccess site;
  private final LogCompaction compaction;
  private final Loop loop;
  private Phase phase = Phase.COPYING;
  private long journalFloor = -1;
  private int stalledTicks;

  /// @param future a prepared folder, which the caller must discard if the log is not moved
  /// @param ended called once, unless the move is cancelled
  public LogMove(
      PartitionLog log, LogRegistry source, FutureLog future, Throttle pace, Consumer<End> ended) {
    this.log = log;
    this.source = source;
    this.future = future;
    this.pace = pace;
    this.ended = ended;
    this.site = log.segmented().moveAccess();
    this.compaction = source.compactions().of(log.id());
    this.loop = source.loop();
  }

  public PartitionLog log() {
    return log;
  }

  /// See [MoveAccess#copiedBytes].
  public long copiedBytes() {
    return site.copiedBytes();
  }

  /// See [MoveAccess#offsetLag].
  public long offsetLag() {
    return site.offsetLag();
  }

  /// Compaction is suspended during the move, since it could rewrite segments faster than they are
  /// copied.
  public void start() {
    future
        .registry()
        .admit(
            log.id(),
            then(
                floor -> {
                  journalFloor = floor;
                  compaction.suspend(() -> step(this::askPace));
                }));
  }

  /// Whether it is too late to cancel: the end is near.
  public boolean isDecided() {
    return phase != Phase.COPYING;
  }

  /// Leaves the log where it is.
  public void cancel() {
    if (isDecided()) {
      throw new IllegalStateException(
          "the move of log " + log.id() + " can no longer be cancelled");
    }
    release();
  }

  private void askPace() {
    long left = leftBytes();
    Disk.Space space = future.registry().disk().space();
    if (space.totalBytes() > 0 && space.freeBytes() < left) {
      end(
          new End.Stayed(
              "%d bytes are left to copy, but only %d are free"
                  .formatted(left, space.freeBytes())));
      return;
    }
    pace.ask(Math.clamp(left, 1, ROUND_BYTES), granted -> step(() -> copyRound(granted, left)));
  }

  private void copyRound(int granted, long leftBefore) {
    site.read(
        granted,
        then(
            pieces ->
                write(
                    pieces,
                    bytes -> {
                      // With nothing to read, all that is left is still on its way to the files.
                      boolean caughtUp =
                          pieces.isEmpty()
                              || (granted >= leftBefore
                                  && bytes >= leftBefore
                                  && leftBytes() <= ROUND_BYTES);
                      if (caughtUp) {
                        verifyThenPause();
                      } else {
                        askPace();
                      }
                    })));
  }

  /// The log has grown during a long verification, so the copying continues after it.
  private void verifyThenPause() {
    if (site.unverifiedBytes() > 2 * ROUND_BYTES) {
      verify(this::askPace);
    } else {
      verify(() -> dropDeletedSegments(this::pause));
    }
  }

  private void verify(Runnable next) {
    site.readAgain(
        ROUND_BYTES,
        then(
            pieces -> {
              if (pieces.isEmpty()) {
                next.run();
              } else {
                requireSame(pieces, () -> verify(next));
              }
            }));
  }

  private void requireSame(List<FileChunk> pieces, Runnable next) {
    future.run(
        site.priority(),
        folder -> FileChunk.difference(folder, pieces),
        then(found -> found.ifPresentOrElse(why -> end(new End.Stayed(why)), next)));
  }

  private long leftBytes() {
    return log.sizeBytes() - site.copiedBytes();
  }

  private void pause() {
    loop.after(TICK_MS, this::tick);
    site.pause(() -> step(this::copyRest));
  }

  private void tick() {
    if (phase != Phase.COPYING) {
      return;
    }
    if (++stalledTicks > STALLED_TICKS_MAX) {
      end(new End.Stayed("disk I/O has stalled"));
    } else {
      loop.after(TICK_MS, this::tick);
    }
  }

  private void copyRest() {
    site.read(
        ROUND_BYTES,
        then(
            pieces -> {
              if (pieces.isEmpty()) {
                verify(
                    () -> atSource(site.departure(), source.watching(then(this::copySmallFiles))));
              } else {
                write(pieces, _ -> copyRest());
              }
            }));
  }

  private void copySmallFiles(List<String> paths) {
    if (paths.isEmpty()) {
      dropDeletedSegments(() -> future.run(site.arrival(journalFloor)::run, then(this::compare)));
      return;
    }
    int count = Math.min(paths.size(), SMALL_FILES_AT_ONCE);
    atSource(
        folder -> readWhole(folder, paths.subList(0, count)),
        then(
            pieces ->
                write(
                    pieces,
                    _ ->
                        requireSame(
                            pieces, () -> copySmallFiles(paths.subList(count, paths.size()))))));
  }

  private static List<FileChunk> readWhole(Folder folder, List<String> paths) throws IOException {
    List<FileChunk> pieces = new ArrayList<>();
    for (String path : paths) {
      pieces.add(FileChunk.read(folder, path, 0, Integer.MAX_VALUE));
    }
    return pieces;
  }

  private void write(List<FileChunk> pieces, Consumer<Long> written) {
    future.run(site.priority(), folder -> FileChunk.writeAll(folder, pieces), then(written));
  }

  private void dropDeletedSegments(Runnable next) {
    Set<Long> bases = site.bases();
    future.run(folder -> folder.keepOnly(bases), then(_ -> next.run()));
  }

  /// The copy was cut at the log's end, so its end offset does not prove that it is complete.
  private void compare(RecoveredLog copy) {
    Map<String, Integer> shorter = site.shortIn(copy);
    if (shorter.isEmpty()) {
      decide(copy);
    } else {
      atSource(folder -> requireNoLonger(folder, shorter), then(_ -> decide(copy)));
    }
  }

  /// A copy may lack data that the original files have lost too: a damaged log must also be
  /// movable.
  private static boolean requireNoLonger(Folder folder, Map<String, Integer> copiedBytes)
      throws IOException {
    for (Map.Entry<String, Integer> copied : copiedBytes.entrySet()) {
      String path = copied.getKey();
      if (folder.exists(path) && LogTasks.sizeOf(folder, path) > copied.getValue()) {
        throw new IOException("the copy of " + path + " has only " + copied.getValue() + " bytes");
      }
    }
    return true;
  }

  private void decide(RecoveredLog copy) {
    if (copy.endOffset() != log.endOffset()) {
      end(new End.Stayed("the copy ends at " + copy.endOffset() + ", not at " + log.endOffset()));
      return;
    }
    phase = Phase.RENAMING;
    promote(copy);
  }

  private void promote(RecoveredLog copy) {
    future.run(
        FutureFolder::promote,
        Outcome.of(
            named -> {
              if (named) {
                retire(copy);
              } else {
                end(new End.Stayed("no space left"));
              }
            },
            cause -> notRenamed(cause, () -> promote(copy))));
  }

  private void retire(RecoveredLog copy) {
    atSource(
        folder -> LogTasks.retire(folder, copy.log()),
        source.watching(
            Outcome.of(
                retired -> adopt(copy, retired), cause -> notRenamed(cause, () -> retire(copy)))));
  }

  private void notRenamed(IOException cause, Runnable again) {
    if (ResourceExhaustion.causedBy(cause) && failure() == null) {
      source.environment().tryAgain(again);
    } else {
      strand(String.valueOf(cause.getMessage()));
    }
  }

  private void adopt(RecoveredLog copy, String retired) {
    Refusal problem = failure();
    if (problem != null) {
      strand(problem.reason());
      return;
    }
    site.adopt(copy, future.registry().environment());
    source.handOver(copy, future.registry(), retired);
    end(new End.Moved());
  }

  private void strand(String reason) {
    log.fail(
        new Refusal(
            ErrorCode.KAFKA_STORAGE_ERROR, "a disk failed in the last step of a move: " + reason));
    end(new End.Stranded());
  }

  private void end(End end) {
    release();
    ended.accept(end);
  }

  private void release() {
    phase = Phase.ENDED;
    compaction.resume();
    site.end();
  }

  private <T> void atSource(Disk.Task<T> task, Outcome<T> outcome) {
    source.disk().run(loop, log.id().lane(), task, outcome);
  }

  /// Continues with the result of a copy step, whose failure leaves the log where it is.
  private <T> Outcome<T> then(Consumer<T> next) {
    return Outcome.of(
        value -> step(() -> next.accept(value)),
        cause -> step(() -> end(new End.Stayed(String.valueOf(cause.getMessage())))));
  }

  /// Runs the next copy step in a separate loop iteration, unless the move has ended by then.
  private void step(Runnable step) {
    loop.post(
        () -> {
          if (phase != Phase.COPYING) {
            return;
          }
          stalledTicks = 0;
          Refusal problem = failure();
          if (problem == null) {
            step.run();
          } else {
            end(new End.Stayed(problem.reason()));
          }
        });
  }

  private @Nullable Refusal failure() {
    return log.isClosed() ? log.refusal() : future.registry().offline();
  }

  private enum Phase {
    COPYING,
    RENAMING,
    ENDED
  }

  /// Throttles the copying.
  public interface Throttle {
    /// @param granted receives the granted bytes, from 1 to `bytes`, on the caller's loop
    void ask(int bytes, IntConsumer granted);
  }

  /// The outcome of a move.
  public sealed interface End {
    /// The log is in the new directory.
    record Moved() implements End {}

    /// The log remains in its original directory.
    record Stayed(String reason) implements End {}

    /// The log is offline, and complete in one directory or both. The next startup resolves which
    /// copy to keep.
    record Stranded() implements End {}
  }
}
