package barnabas.quorum.raft;

/// Raft's times, in ticks of [Raft#TICK_MS]. A process that gets no CPU gets no ticks, and so does
/// not take its own pause for the others' silence.
final class Ticks {
  /// Between two heartbeats to a voter.
  static final int HEARTBEAT = 2;

  /// So long after its leader was heard or its vote was given, a node refuses pre-votes.
  static final int LOYALTY = 7;

  /// Of silence before a voter gives its leader up, plus less than [#SPREAD].
  static final int ELECTION = 9;

  /// Between two rounds of pre-votes, plus less than [#SPREAD].
  static final int PRE_VOTE = 2;

  static final int SPREAD = 4;

  /// Without answers from a quorum before a leader steps down.
  static final int QUORUM = 13;

  /// Between two heartbeats to an observer. It needs few: a new leader calls on it at once.
  static final int OBSERVER_HEARTBEAT = 10;

  /// Of silence before an observer gives its leader up.
  static final int OBSERVER = 30;

  /// A node whose write takes so long is not handed the lead.
  static final int SLOW_DISK = 10;

  /// A node whose write takes so long hands the lead over, and does not stand for election.
  static final int HUNG_DISK = 30;

  /// Between two attempts to write to a full disk.
  static final int FULL_DISK = 10;

  /// For a successor to catch up, while proposals are refused.
  static final int HANDOVER = 4;

  /// Between a hand-over that failed and the next one.
  static final int HANDOVER_PAUSE = 50;

  private Ticks() {}
}
