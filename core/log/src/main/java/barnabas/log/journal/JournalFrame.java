package barnabas.log.journal;

import barnabas.log.file.LogId;

/// A frame that a replay has found.
///
/// @param group the number of the group that it was written with
/// @param address where it is in the journal's files; -1 in the [ring][RingFormat] of an earlier
///   release
/// @param baseOffset of its append's first record
/// @param endOffset after the append's last record. In a ring's damaged frame it may be later
/// @param endsAppend whether the append is whole with this frame and the intact ones before it
/// @param segmentBaseOffset names the segment
/// @param position where in the segment its bytes belong
/// @param durableEnd the log's synced offset when the append was handed over. Missing offsets below
///   it are damage
public record JournalFrame(
    long group,
    long address,
    LogId log,
    long baseOffset,
    long endOffset,
    boolean endsAppend,
    long segmentBaseOffset,
    int position,
    int length,
    long durableEnd) {}
