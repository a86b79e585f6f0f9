/// The write-ahead journal of a log directory: a ring file that makes small batches of all logs
/// durable with a single write. The format is documented in `docs/format/journal.md`.
///
/// Start with [barnabas.log.journal.JournalWriter], through which a loop submits its batches.
/// [barnabas.log.journal.Journal] writes them on the directory's journal loop, and
/// [barnabas.log.journal.JournalReplay] reads the ring at startup.
///
/// The journal knows logs only by id.
///
/// Invariants: an entry completes only after its write is durable; no part of the ring is
/// overwritten before its batches are synced in their segment files.
@org.jspecify.annotations.NullMarked
package barnabas.log.journal;
