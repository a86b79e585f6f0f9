package barnabas.quorum.raft;

import java.util.List;

/// What a node finds on its disk when it starts. All of it is synced.
///
/// @param entries those behind the snapshot
public record Recovered(Ballot ballot, LogSnapshot snapshot, List<LogEntry> entries) {}
