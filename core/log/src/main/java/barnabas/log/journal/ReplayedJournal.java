package barnabas.log.journal;

import barnabas.world.DiskFile;
import java.util.SortedMap;

/// The state from which a journal resumes. Passed from the replay to the [Journal].
///
/// @param file `journal.ring`, which has the header already
/// @param files the sizes of the journal's files, by their numbers
public record ReplayedJournal(DiskFile file, JournalHeader head, SortedMap<Long, Integer> files) {}
