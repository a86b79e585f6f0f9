/// How a log lies on the disk: the names of its files, their bytes, and small pieces of work on
/// them. `docs/format/log.md` draws the bytes.
///
/// Begin with [barnabas.log.file.LogFiles] for the names, then [barnabas.log.file.LogMetadata] and
/// [barnabas.log.file.Checkpoint], which say where a log begins and how far it is synced. A segment
/// is described by blocks: [barnabas.log.file.BlockTable] is their index,
/// [barnabas.log.file.SegmentScan] finds them again.
///
/// Nothing here has a loop or waits for anybody: it is values, and code that runs inside a disk
/// task.
///
/// Never: a file of an unknown version that is taken for a damaged one, a new file that is seen
/// before it is whole.
@org.jspecify.annotations.NullMarked
package barnabas.log.file;
