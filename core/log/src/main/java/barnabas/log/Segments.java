package barnabas.log;

import barnabas.log.cache.SegmentTail;
import barnabas.log.file.EpochHistory;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.LogTasks;
import barnabas.log.file.SegmentExtent;
import barnabas.log.file.SegmentTimes;
import barnabas.log.retention.SegmentRetentionInfo;
import barnabas.world.Disk;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A log's segments, oldest first; the last one is active. Opens their files on demand. Owned by
/// the log's loop.
public final class Segments {

  /// Limits how many segments are merged, because they are all open at once.
  private static final int NEIGHBOURS_MAX = 64;

  private final LogState state;
  private final LogId log;
  private final LogEnvironment environment;
  private final Loop loop;
  private final int lane;
  private final OpenSegmentFiles.Owner owner;
  private final SwapGate gate = new SwapGate();
  private final ArrayList<Segment> all = new ArrayList<>();
  private final TreeMap<Long, Opening> opening = new TreeMap<>();
  private @Nullable CopyProgress copying;
  private boolean closed;

  /// @param owner closes segment files when the open-file limit is reached
  Segments(
      LogState state,
      LogEnvironment environment,
      List<SegmentExtent> facts,
      OpenSegmentFiles.Owner owner) {
    this.state = state;
    this.log = state.id();
    this.environment = environment;
    this.loop = environment.loop();
    this.lane = log.lane();
    this.owner = owner;
    facts.forEach(each -> all.add(new Segment(each, environment.readBlocks(), loop.nanos())));
  }

  public Segment active() {
    return all.getLast();
  }

  public Segment first() {
    return all.getFirst();
  }

  public int count() {
    return all.size();
  }

  public List<Segment> list() {
    return List.copyOf(all);
  }

  /// Whether no file is being opened, swapped or moved.
  boolean isQuiet() {
    return opening.isEmpty() && !gate.hasSwap() && copying == null;
  }

  /// Whether a segment still belongs to the log.
  public boolean has(Segment segment) {
    return all.contains(segment);
  }

  List<SegmentExtent> extents() {
    return all.stream().map(Segment::extent).toList();
  }

  long sizeBytes() {
    return sizeBytes(all);
  }

  static long sizeBytes(List<Segment> some) {
    long bytes = 0;
    for (Segment segment : some) {
      bytes += segment.size();
    }
    return bytes;
  }

  /// The retention-related properties of the segment that contains an offset.
  SegmentRetentionInfo retentionInfoOf(long offset) {
    Segment holding = holding(offset);
    long bytesBehind = 0;
    for (Segment each : all) {
      bytesBehind += each.baseOffset() > holding.baseOffset() ? each.size() : 0;
    }
    return new SegmentRetentionInfo(
        holding.newestMs(), holding.nextOffset(), bytesBehind, holding == active());
  }

  /// The last segment that begins at or before an offset; the first one if none does.
  Segment holding(long offset) {
    int low = 0;
    int high = all.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (all.get(middle).baseOffset() <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return all.get(low);
  }

  /// The base offset of the first segment after an offset; the log's end if there is none.
  long baseAfter(long offset) {
    for (Segment segment : all) {
      if (segment.baseOffset() > offset) {
        return segment.baseOffset();
      }
    }
    return active().nextOffset();
  }

  /// A copy of the log's leader epochs, for a disk task.
  public EpochHistory epochs() {
    return new EpochHistory(state.epochs().entries());
  }

  /// Ensures that a segment is open and has its file descriptor, then calls `then` with null or the
  /// failure, possibly before this call returns. Also passes null if the segment has been replaced.
  public void open(Segment segment, Consumer<@Nullable IOException> then) {
    if (segment.hasFile()) {
      then.accept(null);
      return;
    }
    Opening asking = opening.get(segment.baseOffset());
    if (asking != null) {
      asking.callers.add(then);
      return;
    }
    Opening first = new Opening(environment.segmentFiles(), then);
    opening.put(segment.baseOffset(), first);
    // The current size is final for the load: later appends wait until the file is open.
    SegmentExtent facts = segment.extent();
    first.files.open(() -> gate.enter(() -> load(segment, facts, first)));
  }

  private void load(Segment segment, SegmentExtent facts, Opening asking) {
    if (!has(segment) || closed) {
      gate.leave();
      notOpened(segment, gone(segment), asking);
      return;
    }
    Consumer<IOException> failed = cause -> notOpened(segment, cause, asking);
    if (segment.isOpen()) {
      environment.run(
          lane,
          folder -> LogTasks.reopen(folder, LogFiles.segment(log, facts.baseOffset())),
          gate.leaving(
              Outcome.of(
                  file -> opened(segment, file, () -> segment.useFile(file), asking), failed)));
      return;
    }
    EpochHistory written = epochs();
    environment.run(
        lane,
        folder -> LoadedSegment.load(folder, log, facts, written),
        gate.leaving(Outcome.of(loaded -> opened(segment, loaded, asking), failed)));
  }

  /// Runs a task that opens segments by name. No segment is swapped until it has finished.
  ///
  /// @param task is called when the task can start
  <T> void runByName(Supplier<Disk.Task<T>> task, Outcome<T> outcome) {
    runByName(~lane, task, outcome);
  }

  /// The same in another lane.
  <T> void runByName(int inLane, Supplier<Disk.Task<T>> task, Outcome<T> outcome) {
    gate.enter(() -> environment.run(inLane, task.get(), gate.leaving(outcome)));
  }

  /// Runs `then` after all running and waiting tasks that open segments by name, and before any
  /// later swap.
  public void afterTasksByName(Runnable then) {
    gate.enter(
        () -> {
          gate.swap(
              () -> {
                then.run();
                gate.swapped();
              });
          gate.leave();
        });
  }

  /// Sets the tracker that is notified of cut or rewritten segments during a move.
  void copying(@Nullable CopyProgress progress) {
    if (copying != null && progress != null) {
      throw new IllegalStateException("log " + log + " is already being moved");
    }
    copying = progress;
  }

  /// Notes that these segments are being rewritten under the same names.
  void rewritten(List<Segment> old) {
    if (copying != null) {
      copying.rewritten(old);
    }
  }

  /// Loads a segment's timestamps without keeping it open. If its records are unreadable, the
  /// file's times are used.
  public void learnTimes(Segment segment, Outcome<Segment> learned) {
    gate.enter(() -> learnNow(segment, gate.leaving(learned)));
  }

  private void learnNow(Segment segment, Outcome<Segment> learned) {
    if (!has(segment) || segment.knowsTimes()) {
      learned.done(segment);
      return;
    }
    SegmentExtent facts = segment.extent();
    EpochHistory written = epochs();
    environment.run(
        ~lane,
        folder -> times(folder, facts, written),
        Outcome.of(
            times -> {
              segment.learn(times);
              learned.done(segment);
            },
            learned::failed));
  }

  private SegmentTimes times(Folder folder, SegmentExtent facts, EpochHistory written)
      throws IOException {
    try {
      LoadedSegment loaded = LoadedSegment.load(folder, log, facts, written);
      loaded.file().close();
      return loaded.times();
    } catch (IOException unreadable) {
      if (ResourceExhaustion.causedBy(unreadable)) {
        throw unreadable;
      }
      return SegmentTimes.ofUnreadable(folder, LogFiles.segment(log, facts.baseOffset()));
    }
  }

  /// Adds an empty segment after the active one. It counts as open once its file is durably
  /// created.
  Segment roll(Consumer<@Nullable IOException> then) {
    long base = active().nextOffset();
    Invariant.equal(
        base, state.offsets().end(), "a new segment must begin at the log end offset", log);
    Segment added =
        new Segment(new SegmentExtent(base, 0, base), environment.readBlocks(), loop.nanos());
    all.add(added);
    Opening first = new Opening(environment.segmentFiles(), then);
    opening.put(base, first);
    first.files.open(() -> create(added, first));
    return added;
  }

  private void create(Segment added, Opening asking) {
    if (!has(added) || closed) {
      notOpened(added, gone(added), asking);
      return;
    }
    if (!state.acceptsAppends() && gate.isSwapping()) {
      // A cut in progress would miss the new file.
      gate.enter(
          () -> {
            create(added, asking);
            gate.leave();
          });
      return;
    }
    long base = added.baseOffset();
    // The file is empty, although appends may already have a position in the segment.
    SegmentExtent facts = new SegmentExtent(base, 0, base);
    environment.run(
        lane,
        folder -> {
          LogTasks.deleteIfThere(folder, LogFiles.blocks(log, base));
          LogTasks.deleteIfThere(folder, LogFiles.extents(log, base));
          LoadedSegment created =
              LoadedSegment.load(folder, log, facts, new EpochHistory(List.of()));
          folder.sync(log.folderName());
          return created;
        },
        Outcome.of(
            loaded -> opened(added, loaded, asking), cause -> notOpened(added, cause, asking)));
  }

  /// Closes only the file descriptor of an open segment.
  void dropFile(Segment segment) {
    segment.dropFile();
    environment.segmentFiles().closed(segment);
  }

  /// Closes a segment that stays in the log, unless it is getting its file descriptor back, or a
  /// read waits for a check of its blocks. Such a read would have to begin again.
  void close(Segment segment) {
    SegmentTail tail = segment.tail();
    Invariant.check(
        tail == null || tail.isSynced(), "a segment must be synced when it closes", log);
    if (opening.containsKey(segment.baseOffset()) || segment.isBeingChecked()) {
      return;
    }
    if (segment.isSorted()) {
      discard(segment);
    } else {
      segment.close(true);
      environment.segmentFiles().closed(segment);
    }
  }

  /// Closes the file of a segment that is sorted, deleted, replaced or offline, and drops its tail.
  /// The journal may then free its bytes.
  void discard(Segment segment) {
    environment.journal().forget(segment);
    segment.close(false);
    environment.segmentFiles().closed(segment);
  }

  /// The same for a segment whose records are deleted, so that the journal must erase its copies.
  void erase(Segment segment) {
    // Timestamps can't tell a segment's age, since producers choose them.
    long idleNanos = loop.nanos() - segment.writtenNanos();
    environment.journal().erase(loop.wallMs() - idleNanos / 1_000_000);
    discard(segment);
  }

  /// Closes all files, and prevents opening any more.
  void closeAll() {
    closed = true;
    list().forEach(this::discard);
  }

  /// Replaces adjacent segments with a new one. The caller must close the old ones.
  public Segment swap(List<Segment> old, SegmentExtent facts) {
    Invariant.check(hasInOrder(old), "replaced segments must be adjacent", log);
    int index = all.indexOf(old.getFirst());
    all.removeAll(old);
    rewritten(old);
    Segment added = new Segment(facts, environment.readBlocks(), loop.nanos());
    all.add(index, added);
    return added;
  }

  /// The lock between swaps and tasks that open segments by name.
  public SwapGate gate() {
    return gate;
  }

  /// Whether these are consecutive segments of the log.
  public boolean hasInOrder(List<Segment> neighbours) {
    int index = all.indexOf(neighbours.getFirst());
    int end = index + neighbours.size();
    return index >= 0 && end <= all.size() && all.subList(index, end).equals(neighbours);
  }

  /// Adjacent segments that fit into one; empty if no segment starts in the offset range.
  ///
  /// @param bytesMax the limit on their total size, which a single segment may exceed
  public List<Segment> neighbours(long from, long before, long bytesMax) {
    List<Segment> found = new ArrayList<>();
    long bytes = 0;
    for (Segment segment : all) {
      if (segment.baseOffset() >= from) {
        bytes += segment.size();
        boolean fits =
            found.isEmpty()
                || segment.baseOffset() == found.getLast().nextOffset()
                    && found.size() < NEIGHBOURS_MAX
                    && bytes <= bytesMax
                    && segment.nextOffset() - found.getFirst().baseOffset() < Integer.MAX_VALUE;
        if (!fits || segment.baseOffset() >= before) {
          return found;
        }
        found.add(segment);
      }
    }
    return found;
  }

  /// Takes the first segment out of the list.
  Segment removeFirst() {
    Invariant.check(all.size() > 1, "the active segment must not be deleted", log);
    return all.removeFirst();
  }

  /// Replaces all segments. The caller must close the old ones.
  void replace(List<SegmentExtent> facts) {
    Invariant.check(!facts.isEmpty(), "a log must have an active segment", log);
    all.clear();
    opening.clear();
    if (copying != null) {
      copying.cut(facts);
    }
    facts.forEach(each -> all.add(new Segment(each, environment.readBlocks(), loop.nanos())));
  }

  private void opened(Segment segment, LoadedSegment loaded, Opening asking) {
    Runnable adopt =
        () -> {
          segment.open(loaded, loop.nanos());
          loaded.damages().forEach(state::found);
        };
    opened(segment, loaded.file(), adopt, asking);
  }

  private void opened(Segment segment, DiskFile file, Runnable adopt, Opening asking) {
    if (has(segment) && !closed) {
      adopt.run();
      asking.files.opened(segment, file, owner);
      ended(segment, null, asking);
      asking.files.advance();
    } else {
      file.close();
      notOpened(segment, gone(segment), asking);
    }
  }

  private static IOException gone(Segment segment) {
    return new IOException("segment " + segment.baseOffset() + " no longer exists");
  }

  /// A segment that was deleted or replaced meanwhile is no failure of the disk.
  private void notOpened(Segment segment, IOException cause, Opening asking) {
    asking.files.notOpened(cause);
    ended(segment, has(segment) || closed ? cause : null, asking);
    asking.files.advance();
  }

  private void ended(Segment segment, @Nullable IOException cause, Opening asking) {
    if (opening.get(segment.baseOffset()) == asking) {
      opening.remove(segment.baseOffset());
    }
    asking.callers.forEach(each -> each.accept(cause));
  }

  /// A file that is being opened, and the callbacks waiting for it.
  private static final class Opening {
    /// Where the file is counted. The log may have moved to another directory before it is opened.
    private final OpenSegmentFiles files;

    private final List<Consumer<@Nullable IOException>> callers = new ArrayList<>(1);

    Opening(OpenSegmentFiles files, Consumer<@Nullable IOException> caller) {
      this.files = files;
      callers.add(caller);
    }
  }
}
