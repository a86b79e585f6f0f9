/// The log of one partition: appends, reads, segment rolling, retention and truncation. A log is
/// owned by its partition's loop, which must never wait for a disk. So file I/O runs in *disk
/// tasks* on other threads, and the results return to the loop as messages.
///
/// Start with [PartitionLog], which callers get from a [barnabas.log.directory.LogRegistry].
/// [LogResidency] keeps a log in one of three forms: an [UnloadedLog] has only a summary in memory,
/// a [SmallLog] has a few batches and no folder, and a [SegmentedLog] has its files loaded. The
/// state of that last form is in [LogState], [LogOffsets] and [Segments].
///
/// An append moves four offsets, in this order:
///
/// ```
/// LogAppends   assigns a position in a segment                    end offset
/// AppendQueue  copies the batch to the write cache, for readers   written offset
///              waits for the journal, or for the segment's sync   synced offset
/// LogListener  is told that the batch may be acknowledged         safe offset
/// ```
///
/// For example, after offsets 100 to 109 are appended and cached, the end and written offsets are
/// 110. The safe offset stays 100 until the batch is durable. That is a *synced* log. In a
/// *relaxed* log (`flush.messages` above 1), a batch outside a transaction is safe once it is
/// written to its file, without a sync.
///
/// [LogReader] serves reads from the write cache, the journal or the segment files.
/// [LogMaintenance] applies [Retention]. [LogChanges] runs one change of the start offset or one
/// *cut* at a time; a cut is a truncation, or the rollback of appends that failed on a full disk.
///
/// - A failed sync is never trusted or retried, since the kernel may have dropped the bytes.
/// - Batches from a file are verified before this process first serves them, so a consumer gets an
///   error instead of corrupt records.
/// - Corrupt committed records are refused, not truncated. A truncation would lose the intact
///   records after them, and assign their offsets again.
///
/// This package uses `file`, `cache`, `producer`, `journal`, `recovery`, `retention` and
/// `readiness`; `compaction`, `repair` and `directory` use this package.
@org.jspecify.annotations.NullMarked
package barnabas.log;
