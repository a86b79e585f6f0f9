package barnabas.quorum.raft;

/// Raft's intervals and timeouts, in ticks of [Raft#TICK_MS]. A stalled process receives no ticks,
/// so it does not mistake its own pause for the silence of its peers.
final class Ticks {
  /// The heartbeat interval for voters.
  static final int HEARTBEAT = 2;

  /// A node rejects pre-votes for this long after a message from its leader or after casting a
  /// vote.
  static final int LOYALTY = 7;

  /// A voter's election timeout, plus a jitter below [#SPREAD].
  static final int ELECTION = 9;

  /// The interval between pre-vote rounds, plus a jitter below [#SPREAD].
  static final int PRE_VOTE = 2;

  static final int SPREAD = 4;

  /// A leader steps down after this long without responses from a quorum.
  static final int QUORUM = 13;

  /// The heartbeat interval for observers. It can be long, because a new leader contacts them at
  /// once.
  static final int OBSERVER_HEARTBEAT = 10;

  /// An observer's timeout for its leader.
  static final int OBSERVER = 30;

  /// A node whose write takes this long is not chosen for a leadership transfer.
  static final int SLOW_DISK = 10;

  /// A node whose write takes this long transfers leadership, and does not become a candidate.
  static final int HUNG_DISK = 30;

  /// The retry interval for writes to a full disk.
  static final int FULL_DISK = 10;

  /// How long a successor may take to catch up. Proposals are rejected meanwhile.
  static final int HANDOVER = 4;

  /// The backoff after a failed leadership transfer.
  static final int HANDOVER_PAUSE = 50;

  private Ticks() {}
}
