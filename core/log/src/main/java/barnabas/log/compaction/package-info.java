/// Log compaction: a topic keeps the newest record of each key.
///
/// Begin with [barnabas.log.compaction.LogCompaction], which knows whether there is reason to
/// compact a log, and [barnabas.log.compaction.CompactionPass], one pass over it:
/// [barnabas.log.compaction.KeySearch] finds what is superseded,
/// [barnabas.log.compaction.SegmentCopy] writes segments without it.
///
/// Never: a record that is gone before all that it superseded, an offset that no segment covers.
@org.jspecify.annotations.NullMarked
package barnabas.log.compaction;
