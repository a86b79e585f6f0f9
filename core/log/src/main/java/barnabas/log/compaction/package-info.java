/// Log compaction, which keeps only the latest record of each key.
///
/// Start with [barnabas.log.compaction.LogCompaction], which decides when to compact a log, and
/// [barnabas.log.compaction.CompactionPass], which runs one pass:
/// [barnabas.log.compaction.KeySearch] finds the superseded records, and
/// [barnabas.log.compaction.SegmentCopy] rewrites segments without them, and skips the
/// [barnabas.log.compaction.BatchRuns] that have no other records.
///
/// Invariants: a record is removed only after all the records that it superseded; the segments
/// cover every offset.
@org.jspecify.annotations.NullMarked
package barnabas.log.compaction;
