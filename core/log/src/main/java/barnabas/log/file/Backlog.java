package barnabas.log.file;

import org.jspecify.annotations.Nullable;

/// The part of a segment that is not sorted: it is in the journal, and not yet in the segment's
/// file.
///
/// @param position where it begins, which is the size of the file
/// @param firstFile the number of the journal's file that has its first byte
/// @param isDoubted whether some of its files may be gone, so that its batches should be checked
public record Backlog(long segmentBase, int position, long firstFile, boolean isDoubted) {
  public Backlog(long segmentBase, int position, long firstFile) {
    this(segmentBase, position, firstFile, false);
  }

  public Backlog doubted() {
    return new Backlog(segmentBase, position, firstFile, true);
  }

  /// The rest after some sorting, with this one's doubt; null if there is no rest.
  public @Nullable Backlog continuedBy(@Nullable Backlog rest) {
    return rest != null && isDoubted ? rest.doubted() : rest;
  }
}
