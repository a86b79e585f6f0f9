package barnabas.quorum;

import barnabas.quorum.Consensus.Leadership;
import barnabas.quorum.raft.Progress;
import barnabas.quorum.raft.Raft;
import barnabas.quorum.raft.Voter;
import java.util.ArrayList;
import java.util.List;

/// Builds a [QuorumStatus] from a node's Raft state.
///
/// @param nowMs the wall-clock time, used to convert ticks to timestamps
record StatusView(Raft raft, long nowMs) {
  private static final long UNKNOWN = -1;

  QuorumStatus status(Leadership leadership) {
    List<QuorumStatus.Member> voters = new ArrayList<>();
    List<QuorumStatus.Member> observers = new ArrayList<>();
    raft.voters().voting().forEach(voter -> voters.add(member(voter)));
    for (Voter peer : raft.peers()) {
      if (raft.leads() && !raft.voters().votes(peer.key())) {
        observers.add(member(peer));
      }
    }
    return new QuorumStatus(
        leadership.leaderId(), leadership.term(), raft.commitIndex(), voters, observers);
  }

  private QuorumStatus.Member member(Voter node) {
    if (raft.leads() && node.key().equals(raft.self())) {
      return member(node, raft.storedIndex(), 0, 0);
    }
    Progress progress = raft.progress(node.key());
    return progress == null || !progress.hasAnswered()
        ? member(node, UNKNOWN, UNKNOWN, UNKNOWN)
        : member(node, progress.storedIndex(), progress.silentTicks(), progress.behindTicks());
  }

  private QuorumStatus.Member member(
      Voter node, long endIndex, long silentTicks, long behindTicks) {
    return new QuorumStatus.Member(
        node.nodeId(),
        node.key().directoryId(),
        node.listener(),
        node.address(),
        endIndex,
        ago(silentTicks),
        ago(behindTicks));
  }

  private long ago(long ticks) {
    return ticks < 0 ? UNKNOWN : nowMs - ticks * Raft.TICK_MS;
  }
}
