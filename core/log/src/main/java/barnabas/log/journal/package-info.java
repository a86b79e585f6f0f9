/// The journal of a log directory. Without a journal, one small batch for each of 1,000 partitions
/// would need 1,000 syncs. The journal makes them durable together, and keeps them until they are
/// *sorted* into their segments' files. `docs/format/journal.md` gives the bytes.
///
/// Start with [JournalWriter], through which a loop submits a [JournalEntry]. The writer copies
/// each entry into the write cache as a *frame*, and hands the frames of one loop iteration to the
/// [Journal]. The journal gathers the frames of all loops into a *group*, which is one durable
/// write of whole, aligned sectors of 4 KiB. The next group fills during that write, so no timer is
/// needed. After a crash, [JournalReplay] reads the groups again. The journal knows logs only by
/// id.
///
/// ```
///  oldest file           start                end
///   v                     v                    v
/// | file 41 | file 42 | file 43 | file 44 ...      | a spare |
/// ```
///
/// The journal's *start* is the oldest position that a replay needs. The logs know the frames
/// before it by their stored extents. In a [Reclaim], the [Sorter] asks the logs to sort or sync
/// their oldest frames, stores the new start and oldest file in the [JournalHeader], and has the
/// [FileChain] free the files before that.
///
/// - An entry completes only after its group and all earlier groups are durable. Otherwise a replay
///   could end before an acknowledged batch.
/// - A file is freed only when every log has reported that it needs none of its frames, because
///   until then the file may have their only copy.
/// - A group's header has the id of the broker's run, the group's number and its address
///   ([JournalFormat]), so old bytes in a file that is used again are never replayed.
/// - A failed write is never retried, since the file's content is then unknown. The directory goes
///   offline.
@org.jspecify.annotations.NullMarked
package barnabas.log.journal;
