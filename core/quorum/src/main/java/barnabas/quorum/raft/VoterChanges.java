package barnabas.quorum.raft;

import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes the voters, one at a time (dissertation, section 4.1; KIP-853). Owned by its [Raft], for
/// one term.
///
/// Besides what an operator asks for, it takes up changed addresses, lets configured voters in, and
/// gives the vote of a lost disk to the node's new one. That takes two changes, the removal first:
/// in one, the old disk and the new one could each be part of a majority.
final class VoterChanges {
  private static final Logger LOG = LoggerFactory.getLogger(VoterChanges.class);

  private final RaftState state;
  private final RaftLog log;
  private final Leading leading;

  VoterChanges(RaftState state, Leading leading) {
    this.state = state;
    this.log = state.log;
    this.leading = leading;
  }

  @Nullable Refusal add(Voter voter) {
    Voter seated = log.voters().find(voter.nodeId());
    Voter peer = state.peers.get(voter.key());
    if (seated != null && seated.seat() == Voter.Seat.VOTING) {
      return refusal(ErrorCode.DUPLICATE_VOTER, seated.key(), "is a voter already");
    }
    if (peer == null) {
      return refusal(ErrorCode.REQUEST_TIMED_OUT, voter.key(), "is not connected to the leader");
    }
    if (peer.address() == null) {
      return refusal(ErrorCode.INVALID_REQUEST, voter.key(), "does not have the controller role");
    }
    if (!isReadyToVote(voter.key())) {
      return refusal(ErrorCode.REQUEST_TIMED_OUT, voter.key(), "has not caught up");
    }
    return change(voter, "is added on request");
  }

  @Nullable Refusal remove(NodeKey key) {
    Voter seated = log.voters().find(key.nodeId());
    if (seated == null || !log.voters().votes(key)) {
      return refusal(ErrorCode.VOTER_NOT_FOUND, key, "is not a voter");
    }
    if (log.voters().isOnly(key)) {
      return refusal(ErrorCode.INVALID_REQUEST, key, "is the only voter");
    }
    return change(seated.at("", null).with(Voter.Seat.REMOVED), "is removed by an operator");
  }

  /// Begins a change that nobody has to ask for, if one is due.
  void tend() {
    tend(state.settings.self());
    state.peers.values().forEach(this::tend);
  }

  private void tend(Voter node) {
    if (node.address() == null || !mayChange()) {
      return;
    }
    Voter seated = log.voters().find(node.nodeId());
    if (seated != null && log.voters().votes(node.key())) {
      if (!seated.listensLike(node)) {
        change(seated.at(node.listener(), node.address()), "listens at " + node.address());
      }
    } else if (isReadyToVote(node.key())) {
      seat(node, seated);
    }
  }

  private void seat(Voter node, @Nullable Voter seated) {
    if (seated == null) {
      if (state.settings.invited().contains(node.nodeId())) {
        change(node, "is in controller.quorum.voters and has caught up");
      }
    } else if (seated.seat() == Voter.Seat.RESERVED) {
      change(node, "gets the vote of its earlier disk");
    } else if (seated.seat() == Voter.Seat.VOTING && isAway(seated.key())) {
      change(
          node.with(Voter.Seat.RESERVED), "has a new disk, so " + seated.key() + " loses its vote");
    }
  }

  private @Nullable Refusal change(Voter voter, String reason) {
    if (!mayChange()) {
      return new Refusal(ErrorCode.REQUEST_TIMED_OUT, "Another change of voters is under way.");
    }
    VoterSet next = log.voters().with(log.lastIndex() + 1, voter);
    if (!leading.isQuorum(next, Progress::isLive)) {
      return new Refusal(
          ErrorCode.REQUEST_TIMED_OUT,
          "The voters would be " + next.nodeIds() + ", and no majority of them answers.");
    }
    leading.append(new Operation.Voters(next));
    LOG.info("node {} {}; the voters are now {}", voter.key(), reason, next.nodeIds());
    return null;
  }

  /// Until an entry of this term is committed, a change by an earlier leader may still turn up.
  private boolean mayChange() {
    return leading.isReady() && log.votersAreCommitted();
  }

  private boolean isReadyToVote(NodeKey key) {
    return leading.is(key, progress -> progress.isCaughtUp() && progress.isFit());
  }

  private boolean isAway(NodeKey key) {
    return !key.equals(state.self) && !state.peers.containsKey(key);
  }

  private static Refusal refusal(ErrorCode code, NodeKey key, String what) {
    return new Refusal(
        code, "Node %d with directory id %s %s.".formatted(key.nodeId(), key.directoryId(), what));
  }
}
