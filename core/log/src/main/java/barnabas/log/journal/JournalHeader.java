package barnabas.log.journal;

import barnabas.log.file.JournalFiles;
import barnabas.wire.UnknownTag;
import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableSet;

/// The content of `journal.ring`: the directory's version, and where the journal begins. Both
/// copies are written in turn, so that one is always intact.
///
/// @param generation rises each time the header is rewritten
/// @param runId chosen randomly at each start, so that groups of an earlier run are never mistaken
///   for groups of this run
/// @param capacityBytes the size of an earlier release's [ring][RingFormat]; otherwise 0
/// @param basePosition the address of the oldest file that is needed; in a ring, the position that
///   lies at its beginning
/// @param startGroup the number of the first group that a start replays
/// @param startPosition the address of that group
/// @param groupBytesMax the upper limit on the size of a group
/// @param clean whether nothing follows the journal's start: the journal was stopped, not killed
/// @param finalized whether the cluster can no longer be rolled back to release 0.5
/// @param tags tagged fields written by a later release
public record JournalHeader(
    int version,
    int groupVersion,
    long generation,
    long runId,
    long capacityBytes,
    long basePosition,
    long startGroup,
    long startPosition,
    int groupBytesMax,
    boolean clean,
    boolean finalized,
    List<UnknownTag> tags) {

  /// The header of a journal that has nothing to replay.
  ///
  /// @param files the numbers of the files that exist, and that logs may still need
  /// @param firstGroup the number that its first group gets
  static JournalHeader fresh(JournalSettings settings, NavigableSet<Long> files, long firstGroup) {
    return new JournalHeader(
        JournalFormat.VERSION,
        JournalFormat.GROUP_VERSION,
        1,
        0,
        0,
        files.isEmpty() ? 0 : JournalFiles.start(files.first()),
        firstGroup,
        files.isEmpty() ? 0 : JournalFiles.start(files.last() + 1),
        settings.groupBytesMax(),
        true,
        false,
        List.of());
  }

  /// Whether an earlier release has written it.
  public boolean isOfRing() {
    return version < JournalFormat.VERSION;
  }

  /// Whether the values are plausible. The sizes determine how much memory recovery allocates.
  boolean isPossible() {
    return (capacityBytes | groupBytesMax | basePosition | startPosition) % Folder.SECTOR_BYTES == 0
        && 0 < groupBytesMax
        && groupBytesMax <= JournalSettings.GROUP_BYTES_LIMIT
        && (!isOfRing() || groupBytesMax <= capacityBytes)
        && 0 <= basePosition
        && basePosition <= startPosition
        && startPosition < Long.MAX_VALUE / 2;
  }

  /// The next header of a ring, in a version that releases before 0.2 refuse.
  public JournalHeader upgraded() {
    return new JournalHeader(
        Math.max(version, RingFormat.VERSION),
        groupVersion,
        generation + 1,
        runId,
        capacityBytes,
        basePosition,
        startGroup,
        startPosition,
        groupBytesMax,
        clean,
        finalized,
        tags);
  }

  long oldestFile() {
    return JournalFiles.number(basePosition);
  }

  /// The next header of the same run.
  JournalHeader next(
      long oldestFile, long group, long position, boolean nothingFollows, boolean isFinalized) {
    return new JournalHeader(
        version,
        groupVersion,
        generation + 1,
        runId,
        0,
        JournalFiles.start(oldestFile),
        group,
        position,
        groupBytesMax,
        nothingFollows,
        isFinalized,
        tags);
  }

  /// The first header of another run. After a ring, the addresses begin anew.
  JournalHeader forRun(long newRunId, long group, long position, int newGroupBytesMax) {
    long start = isOfRing() ? JournalFiles.start(Long.signum(position)) : position;
    return new JournalHeader(
        JournalFormat.VERSION,
        JournalFormat.GROUP_VERSION,
        generation + 1,
        newRunId,
        0,
        isOfRing() ? start : basePosition,
        group,
        start,
        newGroupBytesMax,
        false,
        finalized,
        tags);
  }

  /// The header of an empty ring that continues this stopped journal.
  JournalHeader ofRing(int ringVersion, long ringBytes) {
    return new JournalHeader(
        ringVersion,
        RingFormat.GROUP_VERSION,
        generation + 1,
        runId,
        ringBytes,
        startPosition,
        startGroup,
        startPosition,
        groupBytesMax,
        true,
        false,
        tags);
  }

  /// Durably writes both copies. For use inside a disk task.
  ///
  /// @param sector an aligned buffer with the size of one sector
  public void write(DiskFile file, ByteBuffer sector) throws IOException {
    JournalFormat.putHead(sector, this);
    file.write(0, sector.position(0));
    file.write(Folder.SECTOR_BYTES, sector.position(0));
  }
}
