package barnabas.log.recovery;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.log.file.SummaryFile;
import barnabas.log.file.SummaryFile.Change;
import barnabas.log.file.SummaryFile.Slot;
import barnabas.log.journal.JournalFrame;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// Recovers a directory's unloaded logs, whose state is in the slots of `summaries`. It matches the
/// slots with the folders, and replays the journal into the small logs, which have no folder. Only
/// [#finish] changes files. Runs in a disk task, and can be interrupted and repeated.
final class SummaryRecovery {
  private static final int LOGS_AT_ONCE = 2_048;

  /// If `small-logs` is missing or cut short, a start gives at most this many of the affected logs
  /// a folder, and reports their damage. The others are found at their next use or scrub.
  private static final int CHECKED_MAX = 100;

  private final Folder folder;
  private final Logger logger;
  private final List<@Nullable Slot> slots;
  private final List<Integer> damaged;
  private final Map<LogId, Integer> numbers;
  private final boolean outdated;
  private final BitSet withFolder = new BitSet();
  private final List<Change> changes = new ArrayList<>();

  private final Set<Integer> withLostFrames = new HashSet<>();

  /// The journal's frames for each small log, by the number of its slot.
  private final TreeMap<Integer, List<Frame>> frames = new TreeMap<>();

  /// @param logger receives the damage that is found
  SummaryRecovery(Folder folder, Logger logger) throws IOException {
    SummaryFile.Content content = SummaryFile.read(folder);
    this.folder = folder;
    this.logger = logger;
    this.slots = content.slots();
    this.damaged = content.damaged();
    this.outdated = SummaryFile.mayBeOutdated(folder);
    if (outdated) {
      logger.warn("{} may be an older copy, and is compared with all logs", SummaryFile.NAME);
      dropOutdated();
    }
    this.numbers = HashMap.newHashMap(slots.size());
    for (int number = 0; number < slots.size(); number++) {
      Slot slot = slots.get(number);
      if (slot != null && numbers.putIfAbsent(slot.log(), number) != null) {
        throw new IOException(SummaryFile.NAME + " has two slots for log " + slot.log());
      }
    }
  }

  private void dropOutdated() throws IOException {
    var check = new OutdatedSlots(folder);
    Set<Integer> known = new HashSet<>(damaged);
    for (int number : check.behindTheirCells(slots)) {
      slots.set(number, null);
      if (known.add(number)) {
        damaged.add(number);
      }
    }
    for (int number = 0; number < slots.size(); number++) {
      Slot slot = slots.get(number);
      if (slot != null && !slot.loaded() && check.isBehindItsFolder(slot)) {
        markLoaded(number);
      }
    }
  }

  private void markLoaded(int number) {
    Slot slot = requireNonNull(slots.get(number));
    change(number, new Slot(slot.log(), slot.summary(), true), null);
  }

  /// Whether the file may have been an older copy.
  boolean wasOutdated() {
    return outdated;
  }

  /// Marks an unloaded log with a folder as loaded if a frame continues it, and returns whether it
  /// does.
  boolean isLoadedBy(JournalFrame frame) {
    Integer number = outdated ? numbers.get(frame.log()) : null;
    Slot slot = number == null ? null : slots.get(number);
    if (number == null
        || slot == null
        || slot.isSmall()
        || frame.length() == 0
        || frame.baseOffset() < slot.summary().endOffset()) {
      return false;
    }
    markLoaded(number);
    return true;
  }

  /// Whether a log has a slot.
  boolean has(LogId log) {
    return numbers.containsKey(log);
  }

  /// The slots by their number; null where one is free.
  List<@Nullable Slot> slots() {
    return slots;
  }

  /// Whether a log may have lost its recovery point with its slot.
  boolean isDamaged() {
    return !damaged.isEmpty();
  }

  @Nullable Slot slotOf(LogId log) {
    return numbers.get(log) instanceof Integer number ? slots.get(number) : null;
  }

  /// The end of a small log's acknowledged offsets according to the journal; 0 if it does not say.
  long durableEnd(LogId log) {
    List<Frame> replayed = numbers.get(log) instanceof Integer number ? frames.get(number) : null;
    return replayed == null
        ? 0
        : replayed.stream().mapToLong(frame -> frame.durableEnd).max().orElse(0);
  }

  /// Notes that a log has a folder, and returns its slot if it has one.
  @Nullable Slot foundFolder(LogId log) {
    Integer number = numbers.get(log);
    if (number == null) {
      return null;
    }
    withFolder.set(number);
    return slots.get(number);
  }

  /// Frees the slots of logs whose folder is gone, and restores damaged slots of small logs.
  ///
  /// @param recovered the logs that have a folder and no valid summary
  void foldersListed(Set<LogId> recovered, LostEnds lost) throws IOException {
    for (int number = 0; number < slots.size(); number++) {
      Slot slot = slots.get(number);
      if (slot != null && !slot.isSmall() && !withFolder.get(number)) {
        numbers.remove(slot.log());
        lost.addFolder(slot.log(), slot.summary().endOffset());
        change(number, null, null);
      }
    }
    Map<Integer, Slot> copies = SummaryFile.readCopies(folder, damaged);
    for (int number : damaged) {
      Slot copy = copies.get(number);
      boolean counts =
          copy != null
              && !recovered.contains(copy.log())
              && numbers.putIfAbsent(copy.log(), number) == null;
      if (copy != null && counts && copy.summary().sizeBytes() > 0) {
        // The cell may not be synced, so the cell is checked and written again before its slot is
        // written.
        slots.set(number, copy);
        frames.put(number, new ArrayList<>(0));
      } else {
        change(number, counts ? copy : null, null);
      }
    }
    if (isDamaged()) {
      logger.warn("{} slots of {} are damaged or unfinished", damaged.size(), SummaryFile.NAME);
    }
    int missing = 0;
    for (int number = (int) SummaryFile.cellCount(folder); number < slots.size(); number++) {
      Slot slot = slots.get(number);
      if (slot != null
          && slot.isSmall()
          && slot.summary().sizeBytes() > 0
          && ++missing <= CHECKED_MAX) {
        frames.putIfAbsent(number, new ArrayList<>(0));
      }
    }
    if (missing > 0) {
      logger.error(
          "{} is missing or cut short, and lacks the records of {} partitions; other replicas, if any, repair each at its next use or scrub",
          SummaryFile.SMALL_LOGS,
          missing);
    }
  }

  long highestFloor() {
    long highest = 0;
    for (Slot slot : slots) {
      highest = slot == null ? highest : Math.max(highest, slot.summary().journalFloor());
    }
    return highest;
  }

  /// Collects a frame if it belongs to a small log whose cell may lack it.
  void replay(JournalFrame frame, ByteBuffer payload) {
    Integer number = numbers.get(frame.log());
    Slot slot = number == null ? null : slots.get(number);
    if (number != null
        && slot != null
        && slot.isSmall()
        && frame.group() >= slot.summary().journalFloor()
        && frame.segmentBaseOffset() == 0
        && frame.length() > 0
        && (frame.position() + frame.length() > slot.summary().sizeBytes()
            || frames.containsKey(number))
        && frame.position() + frame.length() <= SummaryFile.SMALL_BYTES_MAX) {
      byte[] bytes = new byte[frame.length()];
      payload.get(bytes);
      frames
          .computeIfAbsent(number, _ -> new ArrayList<>(1))
          .add(new Frame(frame.position(), bytes, frame.durableEnd()));
    }
  }

  /// Gives a small log a folder if the journal can't replay one of its frames.
  void lose(JournalFrame frame) {
    Integer number = numbers.get(frame.log());
    if (number != null
        && slots.get(number) instanceof Slot slot
        && slot.isSmall()
        && frame.group() >= slot.summary().journalFloor()
        && frame.baseOffset() >= slot.summary().endOffset()) {
      frames.computeIfAbsent(number, _ -> new ArrayList<>(0));
      withLostFrames.add(number);
    }
  }

  /// Durably applies the frames and all other changes. A small log that is damaged gets a folder,
  /// where it can be repaired like any other.
  ///
  /// @param clean whether all that the files show is known to be synced
  /// @return the logs that got a folder, each with the offset below which it was acknowledged
  Map<LogId, Long> finish(boolean clean) throws IOException {
    if (!clean) {
      SummaryFile.writeAgain(folder);
    }
    store();
    Map<LogId, Long> unpacked = new TreeMap<>();
    while (!frames.isEmpty()) {
      List<SummaryFile.Range> some =
          frames.keySet().stream().limit(LOGS_AT_ONCE).map(this::stored).toList();
      List<ByteBuffer> cells = SummaryFile.readBatches(folder, some);
      for (int i = 0; i < some.size(); i++) {
        apply(some.get(i).number(), cells.get(i), unpacked);
      }
      store();
    }
    Invariant.check(
        changes.isEmpty(), "all slots must be stored before the journal is reset", folder);
    if (outdated) {
      SummaryFile.markCurrent(folder);
    }
    return unpacked;
  }

  private SummaryFile.Range stored(int number) {
    return new SummaryFile.Range(
        number, (int) requireNonNull(slots.get(number)).summary().sizeBytes());
  }

  private void apply(int number, ByteBuffer stored, Map<LogId, Long> unpacked) throws IOException {
    Slot slot = requireNonNull(slots.get(number));
    LogSummary before = slot.summary();
    List<Frame> added = requireNonNull(frames.remove(number));
    int size = stored.limit();
    long durableEnd = before.endOffset();
    for (Frame frame : added) {
      size = Math.max(size, frame.position + frame.bytes.length);
      durableEnd = Math.max(durableEnd, frame.durableEnd);
    }
    ByteBuffer batches = ByteBuffer.allocate(size).put(stored).clear();
    added.forEach(frame -> batches.put(frame.position, frame.bytes));
    LogSummary after =
        LogSummary.ofSmall(before.journalFloor(), batches, before.entry().committedOffset());
    if (before.describes(batches.slice(0, stored.limit()))
        && after.endOffset() >= durableEnd
        && !withLostFrames.contains(number)) {
      change(number, new Slot(slot.log(), after, false), batches.limit((int) after.sizeBytes()));
    } else {
      LogCreation.run(folder, List.of(LogCreation.ofSmall(slot.log(), before, batches)));
      change(number, new Slot(slot.log(), before, true), null);
      unpacked.put(slot.log(), durableEnd);
    }
  }

  private void change(int number, @Nullable Slot slot, @Nullable ByteBuffer batches) {
    slots.set(number, slot);
    changes.add(new Change(number, slot, batches, false));
  }

  /// Writes the changed slots and cells. A full disk can refuse only a write beyond the end of a
  /// file. Such a slot is either free or belongs to an empty log whose creation was not completed,
  /// so the slot is dropped. Any other refusal fails the recovery.
  private void store() throws IOException {
    for (int refused : SummaryFile.write(folder, changes)) {
      Slot slot = slots.set(refused, null);
      if (slot != null
          && (!slot.isSmall() || slot.summary().sizeBytes() > 0 || frames.containsKey(refused))) {
        throw new ResourceExhaustion.DiskFull(SummaryFile.NAME);
      }
    }
    changes.clear();
  }

  private static final class Frame {
    private final int position;
    private final byte[] bytes;
    private final long durableEnd;

    Frame(int position, byte[] bytes, long durableEnd) {
      this.position = position;
      this.bytes = bytes;
      this.durableEnd = durableEnd;
    }
  }
}
