package barnabas.replica.model;

import org.jspecify.annotations.Nullable;

/// The position of one of a topic's holds, as a replica knows it. Owned by the partition's loop.
///
/// Besides the offset, it remembers the removals that happened before the hold needed the records,
/// so that these are not reported as its losses.
public final class HoldPosition {
  private static final long NONE = -1;

  private long offset = NONE;
  private boolean stands;

  /// A committed offset that was seen beyond the log's end. It is left from records that an unclean
  /// election or a restore has removed, and does not say that the new ones were read.
  private long staleOffset = NONE;

  private long harmlessStartOffset = NONE;
  private long harmlessPurgedOffset;

  private @Nullable KnownEnd knownEnd;

  /// [HoldState#revocations] at the last poll.
  int revocations = -1;

  /// The offsets of a replica's log.
  ///
  /// @param purged the end of the removed tombstones
  /// @param inSync whether the log has all committed records
  public record LogOffsets(long start, long purged, long end, boolean inSync) {}

  /// The end of the leader epoch that the group has committed. It may take a load of the log or a
  /// download to find, and is the same in all logs with the same latest epoch.
  public record KnownEnd(int epoch, int latestEpoch, long endOffset) {}

  public void remember(KnownEnd end) {
    knownEnd = end;
  }

  /// The remembered end offset of a leader epoch; -1 if there is none.
  public long endOf(int epoch, int latestEpoch) {
    return knownEnd != null && knownEnd.epoch == epoch && knownEnd.latestEpoch == latestEpoch
        ? knownEnd.endOffset
        : NONE;
  }

  /// The first offset that the hold needs; -1 if it has none, and needs all records.
  public long offset() {
    return offset;
  }

  /// Whether the group's coordinator has answered yet.
  public boolean isKnown() {
    return harmlessStartOffset >= 0;
  }

  /// Takes a poll's result.
  ///
  /// @param committed -1 if the group has no offset
  public void update(long committed, LogOffsets log) {
    if (committed != staleOffset) {
      staleOffset = committed > log.end && log.inSync ? committed : NONE;
    }
    long next = committed == staleOffset || committed > log.end ? NONE : Math.max(NONE, committed);
    stands = next == offset;
    offset = next;
    if (offset >= 0 || harmlessStartOffset < 0) {
      harmlessStartOffset = log.start;
    }
    if (offset <= 0 || offset >= log.purged) {
      harmlessPurgedOffset = log.purged;
    }
  }

  /// The first offset that was deleted before the hold had read it; -1 if there is none.
  public long firstLostOffset(LogOffsets log) {
    long needed = offset >= 0 ? offset : harmlessStartOffset;
    return needed < log.start ? needed : NONE;
  }

  /// Whether unread tombstones were removed after the hold had begun to read. A group that moves
  /// may be reading the topic from its start, and need no older tombstones.
  public boolean missesTombstones(LogOffsets log) {
    return stands && offset > 0 && offset < log.purged && log.purged > harmlessPurgedOffset;
  }
}
