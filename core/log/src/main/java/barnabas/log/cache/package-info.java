/// The write cache: the newest bytes of each segment in memory, and the flushes that write them to
/// the segment files in large pieces. Each loop has one cache per log directory.
///
/// Start with [barnabas.log.cache.SegmentTail], the cached end of one segment.
/// [barnabas.log.cache.WriteCache] decides whether an append fits, and `Flusher` when a tail is
/// written.
///
/// The cache knows files and positions, but neither batches nor the journal.
///
/// Invariants: a byte leaves the cache only after it was written to its file; the disk space for
/// all unwritten bytes is reserved; a page is not reused while a reader or a flush holds it.
@org.jspecify.annotations.NullMarked
package barnabas.log.cache;
