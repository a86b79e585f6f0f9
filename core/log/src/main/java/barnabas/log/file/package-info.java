/// The on-disk format of a log: file names, encodings, and small file operations. The formats are
/// documented in `docs/format/log.md`.
///
/// Start with [barnabas.log.file.LogFiles] for the names, then read [barnabas.log.file.LogMetadata]
/// and [barnabas.log.file.Checkpoint], which record where a log starts and how far it is synced. A
/// segment is divided into blocks: [barnabas.log.file.BlockTable] indexes them, and
/// [barnabas.log.file.SegmentScan] rebuilds that index.
///
/// The package has only values and code that runs inside disk tasks; nothing here uses a loop.
///
/// Invariants: a file of an unknown version is never treated as corrupt; a new file is not visible
/// before it is complete.
@org.jspecify.annotations.NullMarked
package barnabas.log.file;
