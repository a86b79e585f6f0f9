package barnabas.quorum.raft;

import java.util.List;

/// The Raft state read from disk at startup. All of it is synced.
///
/// @param entries the entries after the snapshot
public record Recovered(Ballot ballot, LogSnapshot snapshot, List<LogEntry> entries) {}
