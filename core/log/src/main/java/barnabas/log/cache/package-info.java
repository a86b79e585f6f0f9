/// The write cache: the newest appends of a loop in memory, and the flushes that sort bytes into
/// the segments' files or store their extents. Each loop has one cache per log directory. The cache
/// knows files and positions, but no batches.
///
/// Start with [SegmentTail], which knows where the bytes are that a segment's file lacks.
/// [WriteCache] admits an append when there is memory and reserved disk space; other appends wait
/// in arrival order. The bytes are copied once, to the end of the [PageChain], whose pages come
/// from the [PagePool]. `Flusher` turns the tails that are due into disk tasks. A reader gets a
/// [PinnedRange] of the same pages, without a copy.
///
/// - A byte leaves the cache only after it was written to the journal or to its file, so every
///   appended byte is readable from one of the three.
/// - A tail has at most one flush in progress, so a later write cannot overtake an earlier one and
///   leave a hole in the file, and a sync that succeeds cannot hide one that has failed.
/// - [SpaceReserve] holds disk space for the cached bytes, and for sorting one file of the journal.
///   Otherwise a full disk could never free the journal's files.
/// - A page is not reused while a reader or a flush holds the page. Otherwise a slow client could
///   be sent another partition's bytes.
@org.jspecify.annotations.NullMarked
package barnabas.log.cache;
