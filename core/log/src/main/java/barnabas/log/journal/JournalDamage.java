package barnabas.log.journal;

import java.util.List;

/// Corrupt or missing groups of the journal.
///
/// @param message a description of the problem and its position in the journal
/// @param frames the corrupt batches whose frame headers are still readable
/// @param allNamed whether `frames` covers all the corruption; if not, unidentified batches are
///   affected too
public record JournalDamage(String message, List<JournalFrame> frames, boolean allNamed) {}
