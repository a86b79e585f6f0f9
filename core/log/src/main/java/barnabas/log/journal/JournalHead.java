package barnabas.log.journal;

import barnabas.wire.UnknownTag;
import barnabas.world.Folder;
import java.util.List;

/// What a ring's head blocks say: where its live part begins. Written anew at each checkpoint,
/// twice, so that one of the two is always whole.
///
/// @param version of the head's format
/// @param groupVersion of the format of the groups and frames behind the tail
/// @param generation counts the versions of the head
/// @param runId drawn at each start, so that groups of an earlier run are never taken for this
///   one's
/// @param capacityBytes of the ring, heads not counted
/// @param basePosition the stream position that lies at the ring's beginning
/// @param tailGroup the number of the first group that is still needed
/// @param tailPosition its stream position
/// @param groupBytesMax no group is larger
/// @param clean whether nothing follows the tail: the journal was stopped, not killed
/// @param tags what a later release says besides
public record JournalHead(
    int version,
    int groupVersion,
    long generation,
    long runId,
    long capacityBytes,
    long basePosition,
    long tailGroup,
    long tailPosition,
    int groupBytesMax,
    boolean clean,
    List<UnknownTag> tags) {

  /// The head of a ring that nothing was written to.
  ///
  /// @param firstGroup the number that its first group gets
  static JournalHead fresh(JournalSettings settings, long firstGroup) {
    return new JournalHead(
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

  /// Whether a journal can have written it. Its sizes decide what a start allocates.
  boolean isPossible() {
    return (capacityBytes | groupBytesMax | basePosition | tailPosition) % Folder.BLOCK_BYTES == 0
        && 0 < groupBytesMax
        && groupBytesMax <= JournalSettings.GROUP_BYTES_LIMIT
        && groupBytesMax <= capacityBytes
        && 0 <= basePosition
        && basePosition <= tailPosition
        && tailPosition < Long.MAX_VALUE / 2;
  }

  /// The same in the newest version of its format.
  public JournalHead upgraded() {
    return new JournalHead(
        JournalFormat.VERSION,
        groupVersion,
        generation + 1,
        runId,
        capacityBytes,
        basePosition,
        tailGroup,
        tailPosition,
        groupBytesMax,
        clean,
        tags);
  }

  /// The next head of the same run.
  JournalHead withTail(long group, long position, boolean nothingFollows) {
    return new JournalHead(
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
  JournalHead forRun(long newRunId, long group, long position, int newGroupBytesMax) {
    return new JournalHead(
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

  /// The same with a larger ring. Nothing that lives may wrap around its end.
  JournalHead grown(long newCapacityBytes) {
    long newBasePosition = tailPosition - offsetInRing(tailPosition);
    return new JournalHead(
        version,
        groupVersion,
        generation + 1,
        runId,
        newCapacityBytes,
        newBasePosition,
        tailGroup,
        tailPosition,
        groupBytesMax,
        clean,
        tags);
  }

  /// Where in the file a stream position lies.
  long filePosition(long position) {
    return JournalFormat.HEADS_BYTES + offsetInRing(position);
  }

  /// Bytes from a stream position to where the ring comes round.
  long bytesToRingEnd(long position) {
    return capacityBytes - offsetInRing(position);
  }

  private long offsetInRing(long position) {
    return Math.floorMod(position - basePosition, capacityBytes);
  }
}
