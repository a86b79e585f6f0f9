/// The journal of a log directory: a ring that makes small batches of all logs durable with one
/// write. `docs/format/journal.md` draws its bytes.
///
/// Begin with [barnabas.log.journal.JournalWriter], through which a loop hands its batches over,
/// then [barnabas.log.journal.Journal], which writes them and is owned by the journal loop of the
/// directory. [barnabas.log.journal.JournalReplay] reads the ring at a start.
///
/// The journal knows logs by their ids only.
///
/// Never: an outcome before the write is durable, a part of the ring that is written over before
/// the files have what was in it.
@org.jspecify.annotations.NullMarked
package barnabas.log.journal;
