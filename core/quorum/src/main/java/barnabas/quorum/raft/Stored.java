package barnabas.quorum.raft;

/// The result of an [Effect.Store]. The ballot is always synced; the rest may not have fit on a
/// full disk.
///
/// @param snapshot whether the snapshot and the entries after it are synced
/// @param entries whether the entries are synced, with or without the snapshot
/// @param full whether the disk is too full for further proposals
public record Stored(boolean snapshot, boolean entries, boolean full) {}
