package barnabas.log.file;

import barnabas.wire.Uuid;
import barnabas.wire.Writer;
import barnabas.world.DiskFile;
import barnabas.world.EndMark;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A log directory's files `summaries` and `small-logs` (see docs/format/log.md). Both are tables
/// that are updated in place. A log has a *slot* in `summaries`, with its summary. A small log also
/// has the *cell* of the same number in `small-logs`, with its batches. For use inside a disk task.
public final class SummaryFile {
  public static final String NAME = "summaries";
  public static final String SMALL_LOGS = "small-logs";

  /// The [EndMark] with the number of writes to [#NAME], which has that number after its last slot.
  private static final String END = NAME + ".end";

  /// A divisor of the 512 bytes that a disk writes atomically, so a power cut never leaves a slot
  /// half written.
  private static final int SLOT_BYTES = 256;

  /// A cell holds a copy of its slot, and this many bytes of batches.
  public static final int SMALL_BYTES_MAX = Folder.SECTOR_BYTES - SLOT_BYTES;

  private static final int MAGIC = 0x4253554d;
  private static final int PIECE_BYTES = 256 << 10;
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(SLOT_BYTES).asReadOnlyBuffer();

  /// A free slot has a mark, since a damaged one may have only zeros.
  private static final ByteBuffer FREE =
      ByteBuffer.allocate(SLOT_BYTES).putInt(0, 0x46524545).asReadOnlyBuffer();

  /// Two logs have the same floor only if the earlier one was empty.
  private static final Comparator<LogSummary> BY_AGE =
      Comparator.comparingLong(LogSummary::journalFloor).thenComparingLong(LogSummary::sizeBytes);

  private SummaryFile() {}

  /// The content of a slot.
  ///
  /// @param loaded whether the log may have changed since the summary was made
  public record Slot(LogId log, LogSummary summary, boolean loaded) {
    public boolean isSmall() {
      return !loaded && summary.small();
    }

    /// Whether this state of a small log was written after another slot's.
    public boolean isNewerThan(Slot other) {
      return BY_AGE.compare(summary, other.summary) > 0;
    }
  }

  /// The slots as they were read.
  ///
  /// @param slots by their number; null where one is free or damaged
  /// @param damaged the numbers of the damaged slots
  public record Content(List<@Nullable Slot> slots, List<Integer> damaged) {}

  /// A change of a slot.
  ///
  /// @param slot null to free it
  /// @param batches all batches of a small log; null to leave its cell as it is
  /// @param erases whether to zero the cell afterwards, so that no deleted record stays there
  public record Change(
      int number, @Nullable Slot slot, @Nullable ByteBuffer batches, boolean erases) {}

  /// The first `bytes` bytes of the batches in the cell with this number.
  public record Range(int number, int bytes) {}

  /// Reads all slots. Those that only the file of small logs reaches count as damaged.
  public static Content read(Folder folder) throws IOException {
    Content content = new Content(new ArrayList<>(), new ArrayList<>());
    if (folder.exists(NAME)) {
      DiskFile file = folder.open(NAME);
      try {
        readSlots(file, file.size(), content);
      } finally {
        file.close();
      }
    }
    long cells = cellCount(folder);
    while (content.slots.size() < cells) {
      content.damaged.add(content.slots.size());
      content.slots.add(null);
    }
    return content;
  }

  /// Whether [#NAME] may be an older copy. It also looks like one after a crash or an earlier
  /// release has overwritten its count of writes.
  public static boolean mayBeOutdated(Folder folder) throws IOException {
    if (!folder.exists(NAME)) {
      return new EndMark(0, 0).isBehind(folder, END);
    }
    DiskFile file = folder.open(NAME);
    try {
      return writeCount(file).isBehind(folder, END);
    } finally {
      file.close();
    }
  }

  /// Notes that all slots are current again.
  public static void markCurrent(Folder folder) throws IOException {
    EndMark.remove(folder, END);
  }

  private static EndMark writeCount(DiskFile file) throws IOException {
    return EndMark.read(file, file.size() & -SLOT_BYTES);
  }

  public static long cellCount(Folder folder) throws IOException {
    return folder.exists(SMALL_LOGS)
        ? LogTasks.sizeOf(folder, SMALL_LOGS) / Folder.SECTOR_BYTES
        : 0;
  }

  /// Decodes the content of the file [#NAME].
  public static Content decode(ByteBuffer bytes) throws IOException {
    Content content = new Content(new ArrayList<>(), new ArrayList<>());
    readSlots(new BytesFile(NAME, bytes), bytes.limit(), content);
    return content;
  }

  private static void readSlots(ReadableFile file, long size, Content content) throws IOException {
    ByteBuffer piece = ByteBuffer.allocate((int) Math.min(size, PIECE_BYTES));
    Map<Uuid, Uuid> topics = new HashMap<>();
    for (long position = 0; position < size; position += PIECE_BYTES) {
      int read = file.read(position, piece.clear());
      for (int at = 0; at + SLOT_BYTES <= read; at += SLOT_BYTES) {
        ByteBuffer bytes = piece.slice(at, SLOT_BYTES);
        Slot slot = decode(NAME, bytes, topics);
        if (slot == null && !bytes.equals(FREE)) {
          content.damaged.add(content.slots.size());
        }
        content.slots.add(slot);
      }
    }
  }

  /// Reads the copy of its slot that each of these cells holds, and returns the valid copies by
  /// slot number. A copy may be outdated. If a log was created more than once and so has several
  /// copies, only the newest is returned.
  public static Map<Integer, Slot> readCopies(Folder folder, List<Integer> numbers)
      throws IOException {
    List<ByteBuffer> cells =
        readCells(folder, 0, numbers.stream().map(each -> new Range(each, SLOT_BYTES)).toList());
    Map<Uuid, Uuid> topics = new HashMap<>();
    Map<LogId, Integer> newest = new HashMap<>();
    Map<Integer, Slot> copies = new TreeMap<>();
    for (int i = 0; i < cells.size(); i++) {
      Slot copy = decode(SMALL_LOGS, cells.get(i), topics);
      if (copy == null) {
        continue;
      }
      int rivalNumber = newest.getOrDefault(copy.log, -1);
      Slot rival = copies.get(rivalNumber);
      if (rival == null || BY_AGE.compare(rival.summary, copy.summary) < 0) {
        copies.remove(rivalNumber);
        copies.put(numbers.get(i), copy);
        newest.put(copy.log, numbers.get(i));
      }
    }
    return copies;
  }

  /// The batches of small logs. Missing bytes are zeros.
  public static List<ByteBuffer> readBatches(Folder folder, List<Range> ranges) throws IOException {
    return readCells(folder, SLOT_BYTES, ranges);
  }

  private static List<ByteBuffer> readCells(Folder folder, int from, List<Range> ranges)
      throws IOException {
    List<ByteBuffer> cells = ranges.stream().map(each -> ByteBuffer.allocate(each.bytes)).toList();
    if (!ranges.isEmpty() && folder.exists(SMALL_LOGS)) {
      DiskFile file = folder.open(SMALL_LOGS);
      try {
        for (int i = 0; i < ranges.size(); i++) {
          file.read(
              (long) ranges.get(i).number * Folder.SECTOR_BYTES + from, cells.get(i).duplicate());
        }
      } finally {
        file.close();
      }
    }
    return cells;
  }

  /// Durably applies changes, at most one for each slot. A cell is synced before its slot is
  /// written.
  ///
  /// @return the numbers of the slots that are unchanged for lack of space or file descriptors
  public static Set<Integer> write(Folder folder, List<Change> changes) throws IOException {
    List<Change> sorted = changes.stream().sorted(Comparator.comparingInt(Change::number)).toList();
    Set<Integer> refused = new HashSet<>();
    new Table(SMALL_LOGS, Folder.SECTOR_BYTES, refused)
        .write(folder, sorted.stream().filter(each -> each.batches != null).toList());
    new Table(NAME, SLOT_BYTES, refused)
        .write(folder, sorted.stream().filter(each -> !refused.contains(each.number)).toList());
    List<Change> erased =
        sorted.stream()
            .filter(each -> each.erases && !refused.contains(each.number))
            .map(each -> new Change(each.number, null, null, false))
            .toList();
    new Table(SMALL_LOGS, Folder.SECTOR_BYTES, new HashSet<>()).write(folder, erased);
    return refused;
  }

  /// Writes all slots again, as [LogTasks#writeAgain] explains.
  public static void writeAgain(Folder folder) throws IOException {
    if (folder.exists(NAME)) {
      DiskFile file = folder.open(NAME);
      try {
        int size = (int) file.size();
        for (int from = 0; from < size; from += PIECE_BYTES) {
          writeAgain(file, from, Math.min(size, from + PIECE_BYTES));
        }
        file.sync();
      } finally {
        file.close();
      }
      folder.sync("");
    }
  }

  /// Slots that a full disk has refused may have left a hole, which takes no write on a full disk.
  private static void writeAgain(DiskFile file, int from, int to) throws IOException {
    try {
      LogTasks.writeAgain(file, from, to);
    } catch (IOException cause) {
      LogTasks.full(cause);
      if (to - from > SLOT_BYTES) {
        for (int at = from; at < to; at += SLOT_BYTES) {
          writeAgain(file, at, Math.min(to, at + SLOT_BYTES));
        }
        return;
      }
      ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
      file.read(from, slot);
      if (!slot.clear().equals(ZEROS)) {
        throw cause;
      }
    }
  }

  /// @param topics shares each topic id among its logs
  private static @Nullable Slot decode(String path, ByteBuffer bytes, Map<Uuid, Uuid> topics)
      throws IOException {
    int size = ChecksummedFile.sizeAt(bytes, 0);
    return size < 0
        ? null
        : ChecksummedFile.decode(
            path,
            MAGIC,
            bytes.slice(0, size),
            (version, in) -> {
              LogId log = new LogId(topics.computeIfAbsent(in.uuid(), id -> id), in.int32());
              boolean loaded = in.bool();
              return new Slot(log, LogSummary.read(version, in), loaded);
            });
  }

  /// @param scratch memory for the result
  private static ByteBuffer encode(Slot slot, ByteBuffer scratch) {
    ByteBuffer bytes =
        ChecksummedFile.encode(
            new Writer(scratch.clear()),
            MAGIC,
            ChecksummedFile.VERSION,
            out -> {
              slot.log.write(out);
              out.bool(slot.loaded);
              slot.summary.write(ChecksummedFile.VERSION, out);
            });
    Invariant.ordered(bytes.remaining(), SLOT_BYTES, "a summary must fit its slot", slot.log);
    return bytes;
  }

  /// Writes the rows of one of the two files, adjacent ones together.
  private record Table(String path, int rowBytes, Set<Integer> refused, ByteBuffer scratch) {
    Table(String path, int rowBytes, Set<Integer> refused) {
      this(path, rowBytes, refused, ByteBuffer.allocate(2 * SLOT_BYTES));
    }

    void write(Folder folder, List<Change> sorted) throws IOException {
      if (sorted.isEmpty()) {
        return;
      }
      DiskFile file;
      try {
        file = create(folder);
      } catch (IOException cause) {
        LogTasks.full(cause);
        sorted.forEach(each -> refused.add(each.number));
        return;
      }
      try {
        EndMark writes = path.equals(NAME) ? new EndMark(0, writeCount(file).position() + 1) : null;
        ByteBuffer rows = ByteBuffer.allocate(Math.min(PIECE_BYTES, sorted.size() * rowBytes));
        for (int from = 0, to = 1; from < sorted.size(); to++) {
          if (to == sorted.size()
              || sorted.get(to).number != sorted.get(to - 1).number + 1
              || (to - from) * rowBytes == PIECE_BYTES) {
            writeRows(file, rows, sorted.subList(from, to));
            from = to;
          }
        }
        boolean counted = writes != null && count(file, writes);
        file.sync();
        if (writes != null && counted) {
          writes.store(folder, END);
        }
      } finally {
        file.close();
      }
    }

    /// @return false if the disk is full
    private static boolean count(DiskFile file, EndMark writes) throws IOException {
      try {
        writes.write(file, file.size() & -SLOT_BYTES);
        return true;
      } catch (IOException cause) {
        LogTasks.full(cause);
        return false;
      }
    }

    /// The name of a file that has any content is durable.
    private DiskFile create(Folder folder) throws IOException {
      DiskFile file = folder.open(path);
      try {
        if (file.size() == 0) {
          folder.sync("");
        }
        return file;
      } catch (IOException cause) {
        file.close();
        throw cause;
      }
    }

    private void writeRows(DiskFile file, ByteBuffer rows, List<Change> adjacent)
        throws IOException {
      rows.clear().limit(adjacent.size() * rowBytes);
      Arrays.fill(rows.array(), 0, rows.limit(), (byte) 0);
      for (int i = 0; i < adjacent.size(); i++) {
        Change change = adjacent.get(i);
        if (change.slot != null) {
          rows.position(i * rowBytes).put(encode(change.slot, scratch));
        } else if (rowBytes == SLOT_BYTES) {
          rows.position(i * rowBytes).put(FREE.duplicate());
        }
        if (change.batches != null && rowBytes > SLOT_BYTES) {
          rows.position(i * rowBytes + SLOT_BYTES).put(change.batches.duplicate());
        }
      }
      try {
        file.write((long) adjacent.getFirst().number * rowBytes, rows.position(0));
      } catch (IOException cause) {
        LogTasks.full(cause);
        if (adjacent.size() == 1) {
          refused.add(adjacent.getFirst().number);
          return;
        }
        // Rows that have their space must not fail with their neighbours.
        for (Change each : adjacent) {
          writeRows(file, rows, List.of(each));
        }
      }
    }
  }
}
