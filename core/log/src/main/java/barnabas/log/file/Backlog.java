package barnabas.log.file;

/// The part of a segment that is not sorted: it is in the journal, and not yet in the segment's
/// file.
///
/// @param position where it begins, which is the size of the file
/// @param firstFile the number of the journal's file that has its first byte
public record Backlog(long segmentBase, int position, long firstFile) {}
