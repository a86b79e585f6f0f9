/// Log compaction, which keeps only the latest record of each key. A pass runs beside producers and
/// consumers, in bounded memory, and may be interrupted at any point.
///
/// Start with [LogCompaction], which tracks one log's progress and decides when the log is due. The
/// directory compacts one log at a time. A [CompactionPass] runs on the log's loop, and does its
/// I/O in [ThrottledTasks]:
///
/// ```
/// KeySearch        finds the superseded records: in an OffsetMap, or on disk
///                  with KeyPartitions if the keys do not fit in memory
/// SegmentCopy      copies adjacent segments into one, oldest first;
///                  BatchCompaction keeps, rewrites or drops each batch
/// SegmentSwap      replaces those segments with the copy, atomically
/// CompactedFile    stores the progress, after the last swap
/// ```
///
/// For example, offsets 0 to 3 hold `a=1`, `b=1`, `a=2` and a tombstone for `b`, each in its own
/// batch. The first pass replaces offsets 0 and 1 with one empty *placeholder* batch, and gives the
/// tombstone a delete horizon (KIP-534). A pass after that time removes the tombstone too.
///
/// - Older segments are replaced first, so a record is removed only after all the records that it
///   superseded. Otherwise a crash could remove the tombstone and leave `b=1`.
/// - Tombstones and transaction markers stay until every replica has them. Otherwise a replica that
///   was down would keep a deleted key.
/// - Placeholders cover the removed offsets, so a gap in a log always means damage (ADR 7).
/// - The header of an emptied batch stays while the producer state refers to the batch, so sequence
///   numbers can be rebuilt from the log alone.
/// - [BatchCursor] verifies each batch that it reads. Otherwise the copy would give corrupt bytes a
///   new, valid checksum.
@org.jspecify.annotations.NullMarked
package barnabas.log.compaction;
