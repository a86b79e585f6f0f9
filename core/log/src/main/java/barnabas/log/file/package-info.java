/// The files of a log: names, encodings, and small file operations. `docs/format/log.md` gives the
/// bytes. The package has values, in-memory indexes and code that runs inside disk tasks.
///
/// Start with [LogFiles] for the names. [LogMetadata] stores a log's start offset and last
/// truncation. [Checkpoint] stores each loaded log's [RecoveryPoint], before which recovery need
/// not scan. [SummaryFile] stores a *slot* for each unloaded log, and a *cell* of 4 KiB with the
/// batches of each log that has no folder yet.
///
/// A segment holds only batches, and is indexed in *blocks*: runs of whole batches of at least 64
/// KiB. One entry of 32 bytes in the [BlockTable] is a block's offset index, time index and
/// checksum, so a segment of 1 GiB has at most 512 KiB of index. [SegmentScan] rebuilds the index
/// from the batches.
///
/// ```
/// segment     | block 0      | block 1      | block 2      | open block
/// offsets       0 to 599       600 to 1199    1200 to 1799   from 1800
/// ```
///
/// For a fetch of offset 700, [ReadPlan] finds block 1 in the table. If this process has not
/// verified that block yet, [BlockCheck] first reads the block in a disk task. The check also
/// yields a [BatchMap] with each batch's position, which [BlockCache] keeps for the next fetch.
///
/// - A batch's own CRC omits the base offset, length and leader epoch. [HeaderChecksum] covers
///   those fields for each closed block, so a flipped bit cannot renumber records.
/// - [ChecksummedFile] has the same frame in all versions. A file of a later version is therefore
///   never taken for a corrupt one and discarded.
/// - [LogMetadata] has two copies, updated in place one after the other. A crash leaves one intact,
///   and an update needs no free space.
/// - [SegmentSwap] and [RepairSwap] replace several files, with an empty marker file as the commit
///   point. Recovery completes a swap that has its marker and discards any other, so a log never
///   keeps half of a swap.
@org.jspecify.annotations.NullMarked
package barnabas.log.file;
