package barnabas.log.journal;

import barnabas.log.file.FrameHeader;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogTasks;
import barnabas.world.DiskFile;
import barnabas.world.EndMark;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Replays a journal from its start. Owned by the recovery task that opens it.
///
/// The caller calls [#open], then [#forEach] to add each batch to its segment, then recovers and
/// syncs those files, and finally calls [#finish].
public final class JournalReplay {
  private static final String NEW_FILE = JournalFormat.FILE + ".new";

  /// How many maximum group lengths to search after a corrupt group for a later one: the next group
  /// starts within one length, and it may be corrupt too. A ring that is truncated is searched
  /// whole.
  private static final int SEARCHED_GROUPS = 2;

  private final Folder folder;
  private final DiskFile file;
  private final JournalHeader head;
  private final JournalSettings settings;
  private final CRC32C crc = new CRC32C();
  private final List<JournalDamage> damages = new ArrayList<>();
  private @Nullable JournalDamage incomplete;

  /// Invalid groups before valid ones, by number, while nothing shows that their writes had ended.
  private final TreeMap<Long, JournalDamage> holes = new TreeMap<>();

  /// The places of the last groups, whose writes may have failed.
  private final ArrayDeque<Place> lastPlaces = new ArrayDeque<>();

  private long nextGroup;
  private long endPosition;
  private boolean hasLoss;
  private boolean read;

  /// How far to search after a corrupt group for a later one.
  private long searchedBytes;

  private JournalReplay(Folder folder, DiskFile file, JournalSettings settings) throws IOException {
    this.folder = folder;
    this.file = file;
    this.head = readHead(file);
    this.settings = settings;
    this.searchedBytes = (long) SEARCHED_GROUPS * head.groupBytesMax();
    this.nextGroup = head.startGroup();
    this.endPosition = head.startPosition();
    this.read = head.clean();
    long missing = JournalFormat.HEADS_BYTES + head.capacityBytes() - file.size();
    if (head.isOfRing() && missing > 0) {
      searchedBytes = head.capacityBytes();
      noteCut(JournalFormat.FILE, missing);
    }
  }

  private void noteCut(String path, long missingBytes) {
    String message = "%s has lost its last %d bytes".formatted(path, missingBytes);
    damages.add(new JournalDamage(message, List.of(), false));
  }

  /// Opens a directory's journal, creating it if necessary, and deletes the files that it has
  /// freed.
  ///
  /// @param firstGroup the first group number of a new journal, above all that the logs refer to
  /// @throws IOException if both copies of the header are corrupt, among other causes
  public static JournalReplay open(Folder folder, JournalSettings settings, long firstGroup)
      throws IOException {
    if (!folder.exists(JournalFormat.FILE)) {
      EndMark.remove(folder, JournalFormat.END_FILE);
      create(folder, JournalHeader.fresh(settings, JournalFiles.list(folder), firstGroup));
    }
    var replay = new JournalReplay(folder, folder.openDurable(JournalFormat.FILE), settings);
    JournalHeader head = replay.head;

    if (!head.isOfRing() && !head.clean()) {
      // Its last write may have failed, and the deletions rely on it.
      head.write(replay.file, Folder.alignedBuffer(Folder.SECTOR_BYTES));
    }
    for (long number : JournalFiles.list(folder).headSet(NeededFiles.oldestOf(head))) {
      folder.delete(JournalFiles.path(number));
    }
    return replay;
  }

  /// Visits the batches in the journal without changing a file. Returns the finished replay, from
  /// which the caller can learn of damage; null if there is no journal.
  public static @Nullable JournalReplay inspect(Folder folder, Visitor visitor) throws IOException {
    if (!folder.exists(JournalFormat.FILE)) {
      return null;
    }
    DiskFile file = folder.openDurable(JournalFormat.FILE);
    try {
      var replay = new JournalReplay(folder, file, JournalSettings.DEFAULT);
      replay.forEach(visitor);
      return replay;
    } finally {
      file.close();
    }
  }

  private static void create(Folder folder, JournalHeader fresh) throws IOException {
    if (folder.exists(NEW_FILE)) {
      folder.delete(NEW_FILE);
    }
    DiskFile file = folder.openDurable(NEW_FILE);
    try {
      fresh.write(file, Folder.alignedBuffer(Folder.SECTOR_BYTES));
    } catch (IOException cause) {
      if (ResourceExhaustion.causedBy(cause)) {
        folder.delete(NEW_FILE);
      }
      throw cause;
    } finally {
      file.close();
    }
    folder.rename(NEW_FILE, JournalFormat.FILE);
    folder.sync("");
  }

  static JournalHeader readHead(DiskFile file) throws IOException {
    JournalHeader head = JournalHeaders.read(file).newest();
    if (head == null) {
      throw new IOException(
          "both headers of "
              + JournalFormat.FILE
              + " are damaged, so it cannot be replayed (after a kill or a power cut it has the only"
              + " copy of the newest records here: removing it loses them, unless other replicas"
              + " have them)");
    }
    return head;
  }

  /// Whether the journal was stopped and not killed: there is nothing to replay.
  public boolean clean() {
    return head.clean();
  }

  /// Whether the header proves that the directory has had a checkpoint. That is so if the journal
  /// was used and then stopped cleanly, because a clean stop writes a checkpoint first. Unlike the
  /// clean-shutdown marker, this proof survives an interrupted start. A start position above 0
  /// proves nothing by itself, since a reclaim can come before the first checkpoint.
  public boolean followsCheckpoint() {
    return head.clean() && head.startPosition() > 0;
  }

  /// Visits every intact batch from the journal's start on, across all logs, in write order. This
  /// may include batches that were never acknowledged.
  public void forEach(Visitor visitor) throws IOException {
    if (!read) {
      try (GroupSource source =
          head.isOfRing()
              ? new RingFormat(folder.open(JournalFormat.FILE), head)
              : new StoredFiles(folder)) {
        new Pass(source, visitor).run();
      }
      read = true;
    }
    while (!holes.isEmpty() && lacksGroupsFrom(folder, holes.firstKey())) {
      wereDurableBefore(holes.firstKey() + 1);
    }
    if (lacksGroupsFrom(folder, nextGroup)) {
      JournalDamage last = lacksGroupsFrom(folder, nextGroup + 1) ? null : incomplete;
      String message = "the journal lacks synced groups from %d on".formatted(nextGroup);
      damages.add(
          last == null
              ? new JournalDamage(message, List.of(), false)
              : new JournalDamage(message, last.frames(), last.allNamed()));
    }
  }

  private void wereDurableBefore(long group) {
    while (!holes.isEmpty() && holes.firstKey() < group) {
      damages.add(holes.pollFirstEntry().getValue());
    }
  }

  /// Whether a group with this number or a later one is known to have been durable.
  static boolean lacksGroupsFrom(Folder folder, long group) throws IOException {
    return new EndMark(0, group).isBehind(folder, JournalFormat.END_FILE);
  }

  /// The corruption found in completely written groups. Available after [#forEach].
  public List<JournalDamage> damages() {
    return List.copyOf(damages);
  }

  /// The corrupt groups among the last writes; their intact batches were visited. They may be
  /// damaged, or a crash may have interrupted them. Available after [#forEach].
  public List<JournalDamage> incomplete() {
    return Stream.concat(holes.values().stream(), Stream.ofNullable(incomplete)).toList();
  }

  /// Makes the replayed frames durable, before anything relies on them. A write that has failed or
  /// was interrupted may be readable, and yet not be on the disk.
  public void sync() throws IOException {
    for (Place place : head.isOfRing() ? List.<Place>of() : lastPlaces) {
      DiskFile each = folder.open(JournalFiles.path(JournalFiles.number(place.position)));
      try {
        int from = JournalFiles.position(place.position);
        LogTasks.writeAgain(each, from, (int) Math.min(each.size(), from + place.bytes));
        each.sync();
      } finally {
        each.close();
      }
    }
  }

  private record Place(long position, int bytes) {}

  private void noteRead(long position, int bytes) {
    if (bytes > 0 && (lastPlaces.isEmpty() || lastPlaces.getLast().position != position)) {
      lastPlaces.add(new Place(position, bytes));
    }
    // A group without a header may be searched in two places.
    if (lastPlaces.size() > 2 * GroupWrites.WRITES_MAX) {
      lastPlaces.remove();
    }
  }

  /// Starts a new run after the replayed data, which is then never replayed again. Call it once all
  /// of that data is synced in the segments or has stored extents.
  ///
  /// @param runId a random number
  /// @param groupMin the highest journal floor of the logs. A damaged journal may have lost the
  ///   groups up to it, and a log would ignore new entries that reused their numbers.
  public ReplayedJournal finish(long runId, long groupMin) throws IOException {
    Invariant.check(read, "the journal must be replayed first", head);
    if (!damages.isEmpty()) {
      EndMark.remove(folder, JournalFormat.END_FILE);
    }
    SortedMap<Long, Integer> sizes = new TreeMap<>();
    for (long number : JournalFiles.list(folder)) {
      sizes.put(
          number,
          (int)
              Math.min(JournalFiles.BYTES_MAX, LogTasks.sizeOf(folder, JournalFiles.path(number))));
    }
    // Extents may name frames after the end: those of an interrupted write, or beyond damage.
    boolean isEndCertain = head.isOfRing() || head.clean() || sizes.isEmpty();
    long position =
        isEndCertain ? endPosition : Math.max(endPosition, JournalFiles.start(sizes.lastKey() + 1));
    JournalHeader begun =
        head.forRun(runId, Math.max(nextGroup, groupMin), position, settings.groupBytesMax());
    begun.write(file, Folder.alignedBuffer(Folder.SECTOR_BYTES));
    if (file.size() > JournalFormat.HEADS_BYTES) {
      file.resize(JournalFormat.HEADS_BYTES);
    }
    return new ReplayedJournal(file, begun, sizes);
  }

  /// The reading of all groups from the journal's start on.
  private final class Pass {
    private final GroupSource source;
    private final JournalWindow window;
    private final Visitor visitor;

    /// The damaged frames of the group that is being read.
    private final List<JournalFrame> broken = new ArrayList<>();

    Pass(GroupSource source, Visitor visitor) {
      this.source = source;
      this.window = new JournalWindow(source, head);
      this.visitor = visitor;
    }

    void run() throws IOException {
      JournalFormat.GroupHeader last = null;
      while (true) {
        JournalFormat.GroupHeader group = nextHead();
        if (group != null) {
          last = group;
          wereDurableBefore(group.group() - group.overlapped());
          noteRead(endPosition, group.length());
        }
        broken.clear();
        boolean allLegible = group != null && visit(group);
        if (group != null && allLegible && broken.isEmpty()) {
          endPosition += JournalFormat.roundUpToSectors(group.length());
          nextGroup++;
          continue;
        }
        hasLoss = true;
        JournalFormat.GroupHeader later = window.laterGroup(endPosition, nextGroup, searchedBytes);
        if (later == null) {
          endAt(group, allLegible);
          checkSize(last);
          return;
        }
        if (!allLegible) {
          salvage(endPosition, later.position());
          if (group == null && source.nextFile(endPosition) >= 0) {
            salvage(source.nextFile(endPosition), later.position());
          }
        }
        holes.put(nextGroup, damage(later, group != null && allLegible));
        endPosition = later.position();
        nextGroup = later.group();
      }
    }

    /// A file gets its whole size before its first group, so no crash leaves it shorter.
    private void checkSize(JournalFormat.@Nullable GroupHeader last) throws IOException {
      if (last != null && last.fileBytes() > 0) {
        String path = JournalFiles.path(JournalFiles.number(last.position()));
        long missing = last.fileBytes() - LogTasks.sizeOf(folder, path);
        if (missing > 0) {
          noteCut(path, missing);
        }
      }
    }

    /// A group that does not fit into the rest of its file begins a later one.
    private JournalFormat.@Nullable GroupHeader nextHead() throws IOException {
      for (long at = endPosition; at >= 0; at = source.nextFile(at)) {
        JournalFormat.GroupHeader group = window.groupHead(at, nextGroup);
        if (group != null || hasFirstFrame(at)) {
          endPosition = at;
          return group;
        }
      }
      return null;
    }

    /// Notes an invalid last group, unless its place has no trace of it.
    private void endAt(JournalFormat.@Nullable GroupHeader group, boolean allLegible)
        throws IOException {
      if (group == null && !hasFirstFrame(endPosition)) {
        return;
      }
      if (!allLegible) {
        salvage(endPosition, Long.MAX_VALUE);
      }
      String message = "group %d, the last one of the journal, is incomplete".formatted(nextGroup);
      incomplete = new JournalDamage(message, List.copyOf(broken), allLegible);
    }

    private boolean hasFirstFrame(long position) throws IOException {
      var group =
          new JournalFormat.GroupHeader(head.runId(), nextGroup, position, head.groupBytesMax(), 0);
      return legibleFrame(
              window.bytes(position, Folder.SECTOR_BYTES), JournalFormat.GROUP_HEAD_BYTES, group)
          != null;
    }

    /// Visits the intact frames of a group and collects the corrupt ones.
    ///
    /// @return whether all frame headers are readable
    private boolean visit(JournalFormat.GroupHeader group) throws IOException {
      ByteBuffer bytes = window.bytes(group.position(), group.length());
      int offset = JournalFormat.GROUP_HEAD_BYTES;
      for (int i = 0; i < group.frameCount(); i++) {
        FrameHeader frame = legibleFrame(bytes, offset, group);
        if (frame == null) {
          return false;
        }
        visit(bytes, offset, frame, group, broken::add);
        offset += JournalFormat.frameBytes(source.storedBytes(frame));
      }
      return true;
    }

    /// Visits the intact frames between a corrupt header and the next intact group. They may be the
    /// only copy of their batches, and their checksums identify them without the frames before
    /// them. Some may have been visited already.
    private void salvage(long position, long toPosition) throws IOException {
      ByteBuffer bytes =
          window.bytes(position, Math.clamp(toPosition - position, 0, head.groupBytesMax()));
      noteRead(position, bytes.limit());
      var group =
          new JournalFormat.GroupHeader(head.runId(), nextGroup, position, bytes.limit(), 0);
      for (int offset = JournalFormat.GROUP_HEAD_BYTES; offset < bytes.limit(); ) {
        FrameHeader frame = legibleFrame(bytes, offset, group);
        if (frame == null) {
          offset += JournalFormat.FRAME_ALIGNMENT;
        } else {
          visit(bytes, offset, frame, group, _ -> {});
          offset += JournalFormat.frameBytes(source.storedBytes(frame));
        }
      }
    }

    private void visit(
        ByteBuffer bytes,
        int offset,
        FrameHeader frame,
        JournalFormat.GroupHeader group,
        Consumer<JournalFrame> damaged)
        throws IOException {
      if (frame.log().topicId().equals(JournalFormat.NO_LOG.topicId())) {
        return;
      }
      int from = offset + FrameHeader.BYTES;
      ByteBuffer stored =
          bytes.slice(from, Math.min(source.storedBytes(frame), bytes.limit() - from));
      boolean isIntact =
          stored.limit() == source.storedBytes(frame)
              && frame.checksum() == FrameHeader.checksum(crc, stored, 0, stored.limit());
      ByteBuffer batches = isIntact ? source.decode(frame, stored) : null;
      JournalFrame found =
          source.describe(
              group.group(),
              group.position() + offset,
              frame,
              batches == null ? stored : batches,
              batches != null,
              hasLoss);
      if (batches == null) {
        hasLoss = true;
        damaged.accept(found);
      } else {
        visitor.frame(found, batches);
      }
    }

    private @Nullable FrameHeader legibleFrame(
        ByteBuffer bytes, int offset, JournalFormat.GroupHeader group) {
      if (offset + FrameHeader.BYTES > bytes.limit()) {
        return null;
      }
      FrameHeader frame = JournalFormat.frame(crc, bytes, offset, group);
      boolean fits =
          frame != null
              && source.storedBytes(frame) >= 0
              && source.storedBytes(frame) <= frame.length()
              && frame.length() <= head.groupBytesMax()
              && frame.position() >= 0
              && frame.position() <= Integer.MAX_VALUE - frame.length()
              && source.storedBytes(frame) <= group.length() - offset - FrameHeader.BYTES;
      return fits ? frame : null;
    }

    private JournalDamage damage(JournalFormat.GroupHeader later, boolean allLegible) {
      String message =
          "groups %d to %d of the journal are damaged, from %s to %s"
              .formatted(
                  nextGroup,
                  later.group() - 1,
                  source.place(endPosition),
                  source.place(later.position()));
      return new JournalDamage(
          message, List.copyOf(broken), allLegible && later.group() == nextGroup + 1);
    }
  }

  /// Receives the replayed batches.
  public interface Visitor {
    /// @param payload the batch; valid during the call only
    void frame(JournalFrame frame, ByteBuffer payload) throws IOException;
  }
}
