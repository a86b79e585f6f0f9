package barnabas.log.journal;

import barnabas.log.file.SummaryFile;
import barnabas.world.DiskFile;
import barnabas.world.EndMark;
import barnabas.world.Folder;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Replays a journal from its start. Owned by the recovery task that opens it.
///
/// The caller calls [#open], then [#forEach] to write each batch to its segment file, then recovers
/// and syncs those files, and finally calls [#finish].
public final class JournalReplay {
  private static final String NEW_FILE = JournalFormat.FILE + ".new";

  /// How many maximum group lengths to search after a corrupt group for a later one: the next group
  /// starts within one length, and it may be corrupt too. If the file is truncated, the whole ring
  /// is searched.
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

  private long nextGroup;
  private long endPosition;
  private boolean read;

  /// How far to search after a corrupt group for a later one.
  private final long searchedBytes;

  private JournalReplay(
      Folder folder,
      DiskFile file,
      JournalHeader head,
      JournalSettings settings,
      long searchedBytes) {
    this.folder = folder;
    this.file = file;
    this.head = head;
    this.settings = settings;
    this.searchedBytes = searchedBytes;
    this.nextGroup = head.startGroup();
    this.endPosition = head.startPosition();
    this.read = head.clean();
  }

  /// Opens a directory's ring, creating it if necessary. A missing end of the file is zero-filled
  /// and reported.
  ///
  /// @param firstGroup the first group number of a new ring, above all that the logs refer to
  /// @throws IOException if both copies of the header are corrupt, among other causes
  public static JournalReplay open(Folder folder, JournalSettings settings, long firstGroup)
      throws IOException {
    if (!folder.exists(JournalFormat.FILE)) {
      EndMark.remove(folder, JournalFormat.END_FILE);
      JournalHeader fresh = JournalHeader.fresh(settings, firstGroup);
      boolean summaries = folder.exists(SummaryFile.NAME);
      create(folder, summaries ? fresh.atLeast(JournalFormat.SUMMARIES_VERSION) : fresh);
    }
    DiskFile file = folder.openDurable(JournalFormat.FILE);
    JournalHeader head = readHead(file);
    long missing = JournalFormat.HEADS_BYTES + head.capacityBytes() - file.size();
    if (missing <= 0) {
      return new JournalReplay(
          folder, file, head, settings, (long) SEARCHED_GROUPS * head.groupBytesMax());
    }
    JournalReplay replay = new JournalReplay(folder, file, head, settings, head.capacityBytes());
    String message = "%s has lost its last %d bytes".formatted(JournalFormat.FILE, missing);
    replay.damages.add(new JournalDamage(message, List.of(), false));
    fill(file, (head.capacityBytes() - missing) & -Folder.SECTOR_BYTES, head.capacityBytes());
    return replay;
  }

  /// Visits the batches in the journal without changing the file. Returns the finished replay, from
  /// which the caller can learn of damage; null if the file is missing or truncated.
  public static @Nullable JournalReplay inspect(Folder folder, Visitor visitor) throws IOException {
    if (!folder.exists(JournalFormat.FILE)) {
      return null;
    }
    DiskFile file = folder.openDurable(JournalFormat.FILE);
    try {
      JournalHeader head = readHead(file);
      if (file.size() < JournalFormat.HEADS_BYTES + head.capacityBytes()) {
        return null;
      }
      long searched = (long) SEARCHED_GROUPS * head.groupBytesMax();
      var replay = new JournalReplay(folder, file, head, JournalSettings.DEFAULT, searched);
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
      fill(file, 0, fresh.capacityBytes());
      new JournalRing(file, fresh).writeHead(fresh);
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

  private static void fill(DiskFile file, long fromBytes, long toBytes) throws IOException {
    for (long filled = fromBytes; filled < toBytes; ) {
      filled += JournalRing.zeroFill(file, filled, toBytes);
    }
  }

  private static JournalHeader readHead(DiskFile file) throws IOException {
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
      visitGroups(visitor);
    }
    while (!holes.isEmpty() && lacksGroupsFrom(holes.firstKey())) {
      wereDurableBefore(holes.firstKey() + 1);
    }
    if (lacksGroupsFrom(nextGroup)) {
      JournalDamage last = lacksGroupsFrom(nextGroup + 1) ? null : incomplete;
      String message = "%s lacks synced groups from %d on".formatted(JournalFormat.FILE, nextGroup);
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

  private boolean lacksGroupsFrom(long group) throws IOException {
    return new EndMark(0, group).isBehind(folder, JournalFormat.END_FILE);
  }

  private void visitGroups(Visitor visitor) throws IOException {
    JournalWindow window = new JournalWindow(file, head);
    while (true) {
      JournalFormat.GroupHeader group = window.groupHead(endPosition, nextGroup);
      if (group != null) {
        wereDurableBefore(group.group() - group.overlapped());
      }
      List<DamagedFrame> broken = new ArrayList<>();
      boolean allLegible = group != null && visit(window, group, visitor, broken);
      if (group != null && allLegible && broken.isEmpty()) {
        endPosition += JournalFormat.roundUpToSectors(group.length());
        nextGroup++;
        continue;
      }
      JournalFormat.GroupHeader later = window.laterGroup(endPosition, nextGroup, searchedBytes);
      if (later == null) {
        endAt(window, group, broken, allLegible, visitor);
        break;
      }
      if (!allLegible) {
        salvage(window, later.position(), visitor);
      }
      holes.put(nextGroup, damage(later, broken, group, allLegible));
      endPosition = later.position();
      nextGroup = later.group();
    }
    read = true;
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

  /// Starts a new run after the replayed data, which is then never replayed again. Call it once all
  /// of that data is synced in the segment files.
  ///
  /// @param runId a random number
  /// @param groupMin the highest journal floor of the logs. A damaged ring may have lost the groups
  ///   up to it, and a log would ignore new entries that reused their numbers.
  public ReplayedRing finish(long runId, long groupMin) throws IOException {
    if (!read) {
      throw new IllegalStateException("the journal was not replayed");
    }
    if (head.capacityBytes() < 4L * settings.groupBytesMax()) {
      throw new IOException(
          "the journal ring is too small for a group size of " + settings.groupBytesMax());
    }
    if (!damages.isEmpty()) {
      EndMark.remove(folder, JournalFormat.END_FILE);
    }
    JournalHeader begun =
        head.forRun(runId, Math.max(nextGroup, groupMin), endPosition, settings.groupBytesMax());
    new JournalRing(file, begun).writeHead(begun);
    return new ReplayedRing(file, begun);
  }

  /// Notes an invalid last group, unless its place has no trace of it.
  private void endAt(
      JournalWindow window,
      JournalFormat.@Nullable GroupHeader group,
      List<DamagedFrame> broken,
      boolean allLegible,
      Visitor visitor)
      throws IOException {
    long ringEnd = head.startPosition() + head.capacityBytes();
    if (group == null && (endPosition == ringEnd || !hasFirstFrame(window))) {
      return;
    }
    if (!allLegible) {
      salvage(window, ringEnd, visitor);
    }
    String message = "group %d, the last one of the journal, is incomplete".formatted(nextGroup);
    incomplete = new JournalDamage(message, List.copyOf(broken), allLegible);
  }

  private boolean hasFirstFrame(JournalWindow window) throws IOException {
    var group =
        new JournalFormat.GroupHeader(
            head.runId(), nextGroup, endPosition, head.groupBytesMax(), 0);
    return legibleFrame(
            window.bytes(endPosition, Folder.SECTOR_BYTES), JournalFormat.GROUP_HEAD_BYTES, group)
        != null;
  }

  /// Visits the intact frames of a group and collects the corrupt ones.
  ///
  /// @return whether all frame headers are readable
  private boolean visit(
      JournalWindow window,
      JournalFormat.GroupHeader group,
      Visitor visitor,
      List<DamagedFrame> broken)
      throws IOException {
    ByteBuffer bytes = window.bytes(group.position(), group.length());
    int offset = JournalFormat.GROUP_HEAD_BYTES;
    for (int i = 0; i < group.frameCount(); i++) {
      JournalFrame frame = legibleFrame(bytes, offset, group);
      if (frame == null) {
        return false;
      }
      if (!visitIfValid(bytes, offset, frame, visitor)) {
        broken.add(
            DamagedFrame.of(
                frame, bytes.slice(offset + JournalFormat.FRAME_HEAD_BYTES, frame.storedLength())));
      }
      offset += JournalFormat.frameBytes(frame.storedLength());
    }
    return true;
  }

  /// Visits the intact frames between a corrupt header and the next intact group. They may be the
  /// only copy of their batches, and their checksums identify them without the frames before them.
  /// Some may have been visited already.
  private void salvage(JournalWindow window, long toPosition, Visitor visitor) throws IOException {
    int length = (int) Math.min(toPosition - endPosition, head.groupBytesMax());
    var group = new JournalFormat.GroupHeader(head.runId(), nextGroup, endPosition, length, 0);
    ByteBuffer bytes = window.bytes(endPosition, length);
    for (int offset = JournalFormat.GROUP_HEAD_BYTES; offset < length; ) {
      JournalFrame frame = legibleFrame(bytes, offset, group);
      if (frame == null) {
        offset += JournalFormat.FRAME_ALIGNMENT;
      } else {
        visitIfValid(bytes, offset, frame, visitor);
        offset += JournalFormat.frameBytes(frame.storedLength());
      }
    }
  }

  /// @return false if the frame has corrupt batches
  private boolean visitIfValid(ByteBuffer bytes, int offset, JournalFrame frame, Visitor visitor)
      throws IOException {
    if (frame.isPadding()) {
      return true;
    }
    ByteBuffer batches = JournalFormat.batches(crc, bytes, offset, frame);
    if (batches != null) {
      visitor.frame(frame, batches);
    }
    return batches != null;
  }

  private @Nullable JournalFrame legibleFrame(
      ByteBuffer bytes, int offset, JournalFormat.GroupHeader group) {
    if (offset + JournalFormat.FRAME_HEAD_BYTES > group.length()) {
      return null;
    }
    JournalFrame frame = JournalFormat.frame(crc, bytes, offset, group);
    boolean fits =
        frame != null
            && frame.storedLength() >= 0
            && frame.storedLength() <= frame.length()
            && frame.length() <= head.groupBytesMax()
            && frame.position() >= 0
            && frame.position() <= Integer.MAX_VALUE - frame.length()
            && frame.storedLength() <= group.length() - offset - JournalFormat.FRAME_HEAD_BYTES;
    return fits ? frame : null;
  }

  private JournalDamage damage(
      JournalFormat.GroupHeader later,
      List<DamagedFrame> broken,
      JournalFormat.@Nullable GroupHeader group,
      boolean allLegible) {
    String message =
        "groups %d to %d of the journal are damaged, at bytes %d to %d of %s"
            .formatted(
                nextGroup,
                later.group() - 1,
                head.filePosition(endPosition),
                head.filePosition(later.position()),
                JournalFormat.FILE);
    boolean onlyThisGroup = group != null && later.group() == nextGroup + 1;
    return new JournalDamage(message, List.copyOf(broken), onlyThisGroup && allLegible);
  }

  /// Receives the replayed batches.
  public interface Visitor {
    /// @param payload the batch; valid during the call only
    void frame(JournalFrame frame, ByteBuffer payload) throws IOException;
  }
}
