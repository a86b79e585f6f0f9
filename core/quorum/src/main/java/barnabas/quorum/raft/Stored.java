package barnabas.quorum.raft;

/// What became of an [Effect.Store]. Its ballot is synced in any case; a full disk may have had no
/// room for the rest.
///
/// @param snapshot whether the snapshot and the entries behind it are synced
/// @param entries whether the entries are synced, in either way
/// @param full whether the disk has no room for further proposals
public record Stored(boolean snapshot, boolean entries, boolean full) {}
