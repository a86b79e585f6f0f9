package barnabas.log.file;

/// Where a segment's records lie.
///
/// @param size its bytes
/// @param nextOffset the offset behind its last record
public record SegmentFacts(long baseOffset, int size, long nextOffset) {}
