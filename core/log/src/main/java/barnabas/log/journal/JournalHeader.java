package barnabas.log.journal;

import barnabas.wire.UnknownTag;
import barnabas.world.Folder;
import java.util.List;

/// The header of the ring file, which records where the live data starts. Each reclaim rewrites
/// both copies in turn, so that one is always intact.
///
/// @param version the version of the header's format
/// @param groupVersion the format version of the groups and frames from the journal's start on
/// @param generation rises each time the header is rewritten
/// @param runId chosen randomly at each startup, so that groups of an earlier run are never
///   mistaken for groups of this run
/// @param capacityBytes the size of the ring, without the headers
/// @param basePosition the stream position that lies at the ring's beginning
/// @param startGroup the number of the first group that is still needed
/// @param startPosition the stream position of that group
/// @param groupBytesMax the upper limit on the size of a group
/// @param clean whether nothing follows the journal's start: the journal was stopped, not killed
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
    List<UnknownTag> tags) {

  /// The head of a ring that nothing was written to.
  ///
  /// @param firstGroup the number that its first group gets
  static JournalHeader fresh(JournalSettings settings, long firstGroup) {
    return new JournalHeader(
        JournalFormat.VERSION,
        JournalFormat.GROUP_VERSION,
        1,
        0,
        settings.ringBytesMin(),
        0,
        firstGroup,
        0,
        settings.groupBytesMax(),
        true,
        List.of());
  }

  /// Whether the values are plausible. The sizes determine how much memory recovery allocates.
  boolean isPossible() {
    return (capacityBytes | groupBytesMax | basePosition | startPosition) % Folder.SECTOR_BYTES == 0
        && 0 < groupBytesMax
        && groupBytesMax <= JournalSettings.GROUP_BYTES_LIMIT
        && groupBytesMax <= capacityBytes
        && 0 <= basePosition
        && basePosition <= startPosition
        && startPosition < Long.MAX_VALUE / 2;
  }

  /// The same in the newest version of its format.
  public JournalHeader upgraded() {
    return atLeast(JournalFormat.VERSION);
  }

  /// The next head, with this version unless it has a later one.
  JournalHeader atLeast(int versionMin) {
    return atLeast(versionMin, groupVersion);
  }

  JournalHeader atLeast(int versionMin, int groupVersionMin) {
    return new JournalHeader(
        Math.max(version, versionMin),
        Math.max(groupVersion, groupVersionMin),
        generation + 1,
        runId,
        capacityBytes,
        basePosition,
        startGroup,
        startPosition,
        groupBytesMax,
        clean,
        tags);
  }

  /// The next head of the same run.
  JournalHeader withStart(long group, long position, boolean nothingFollows) {
    return new JournalHeader(
        version,
        groupVersion,
        generation + 1,
        runId,
        capacityBytes,
        basePosition,
        group,
        position,
        groupBytesMax,
        nothingFollows,
        tags);
  }

  /// The first head of another run.
  JournalHeader forRun(long newRunId, long group, long position, int newGroupBytesMax) {
    return new JournalHeader(
        version,
        groupVersion,
        generation + 1,
        newRunId,
        capacityBytes,
        basePosition,
        group,
        position,
        newGroupBytesMax,
        false,
        tags);
  }

  /// A copy with a larger ring. The live data must not wrap around the ring's end.
  JournalHeader grown(long newCapacityBytes) {
    long newBasePosition = startPosition - offsetInRing(startPosition);
    return new JournalHeader(
        version,
        groupVersion,
        generation + 1,
        runId,
        newCapacityBytes,
        newBasePosition,
        startGroup,
        startPosition,
        groupBytesMax,
        clean,
        tags);
  }

  /// The file position of a stream position.
  long filePosition(long position) {
    return JournalFormat.HEADS_BYTES + offsetInRing(position);
  }

  /// The number of bytes from a stream position to the wrap-around point.
  long bytesToRingEnd(long position) {
    return capacityBytes - offsetInRing(position);
  }

  private long offsetInRing(long position) {
    return Math.floorMod(position - basePosition, capacityBytes);
  }
}
