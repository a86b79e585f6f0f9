package barnabas.log;

/// What retention looks at in the segment that holds a record.
///
/// @param newestMs when its newest record was written: the largest timestamp or, where there is
///   none, the time of its file; -1 if nobody has looked yet
/// @param nextOffset the offset behind its last record
/// @param bytesBehind how many bytes the segments behind it have
/// @param active whether it is the one that is written to
public record SegmentFate(long newestMs, long nextOffset, long bytesBehind, boolean active) {}
