package barnabas.quorum.raft;

import barnabas.world.Randomness;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Asks for votes and gives them (sections 5.2 and 5.4.1). Owned by its [Raft].
///
/// A node first asks for pre-votes, which change nothing, so one that can't win disturbs nobody.
/// When a leader dies, all ask at the same moment. Votes are not split even so: each waits for the
/// answers of all that it can reach, and gives way to a rival with a better log or, if the logs are
/// the same, a lower node id.
final class Election {
  /// So often a node gives way until there is a leader: the rival may be unable to reach a quorum.
  private static final int YIELDS_MAX = 2;

  private final RaftState state;
  private final Randomness randomness;
  private @Nullable Tally preVotes;

  /// Kept during later rounds of pre-votes, so that an election ends however slow the disks are.
  private @Nullable Tally votes;

  /// The leader, or the candidate that this node has voted for.
  private @Nullable NodeKey favourite;

  /// The favourite that was given up. Nobody waits for it or gives way to it.
  private @Nullable NodeKey givenUp;

  /// The candidate that hears of this node's vote once it is synced.
  private @Nullable NodeKey owed;

  private int quietTicks;
  private int timeoutTicks = Ticks.ELECTION;
  private int yields;

  Election(RaftState state, Randomness randomness) {
    this.state = state;
    this.randomness = randomness;
  }

  /// Counts a tick; true if the time has come for [#canvass].
  boolean tick() {
    boolean waitsForOwnDisk = (votes != null || owed != null) && state.voteIsUnsynced();
    if (!waitsForOwnDisk) {
      quietTicks++;
    }
    return quietTicks >= (state.mayLead() ? timeoutTicks : Ticks.OBSERVER);
  }

  /// The leader of this term was heard, or this node has become it.
  void follow(NodeKey leader) {
    votes = null;
    givenUp = null;
    yields = 0;
    favour(leader);
  }

  /// Ends this node's own campaign and its loyalty. The timer runs on.
  void withdraw() {
    preVotes = null;
    votes = null;
    favourite = null;
    owed = null;
  }

  boolean favours(int nodeId) {
    return favourite != null && favourite.nodeId() == nodeId;
  }

  boolean isCanvassing() {
    return preVotes != null;
  }

  /// Gives up its favourite and, if it may stand, begins a round of pre-votes.
  void canvass() {
    givenUp = favourite == null ? givenUp : favourite;
    favourite = null;
    restartTimer(Ticks.PRE_VOTE);
    preVotes = mayStand() ? new Tally() : null;
    askAll();
  }

  /// Stands in the term that was just entered. The others sync their votes while it syncs its own.
  void stand() {
    state.voteFor(state.self);
    favour(state.self);
    votes = new Tally();
    askAll();
  }

  boolean mayStand() {
    boolean nobodyCanVouch = state.isOutdated() && state.log.voters().isOnly(state.self);
    return state.mayLead()
        && !state.hasResigned()
        && !state.writes.lasts(Ticks.HUNG_DISK)
        && !nobodyCanVouch;
  }

  boolean hasWonPreVote() {
    return preVotes != null
        && preVotes.isQuorum()
        && (quietTicks > 0 || preVotes.isComplete())
        && mayStand();
  }

  boolean hasWon() {
    return votes != null && !state.voteIsUnsynced() && votes.isQuorum();
  }

  void connected(NodeKey peer) {
    givenUp = peer.equals(givenUp) ? null : givenUp;
    owed = peer.equals(owed) ? null : owed;
    ask(peer);
  }

  /// Takes a request of this term. It does not ask whether either node is a voter: the candidate
  /// may know of a change that this node lacks.
  void asked(NodeKey candidate, VoteRequest request) {
    if (request.preVote()) {
      settleRivalry(candidate, request);
      answer(
          candidate,
          true,
          !isLoyal() && !state.writes.lasts(Ticks.HUNG_DISK) && isUpToDate(request));
    } else if (isFreeToVoteFor(candidate) && isUpToDate(request)) {
      state.voteFor(candidate);
      favour(candidate);
      owed = candidate;
    } else {
      answer(candidate, false, false);
    }
  }

  /// Takes an answer of this term.
  void answered(NodeKey voter, VoteAnswer answer) {
    Tally tally = answer.preVote() ? preVotes : votes;
    if (tally != null) {
      tally.answers.put(voter, answer);
    }
  }

  /// Sends the vote, if it is synced by now.
  void flush() {
    if (owed != null && !state.voteIsUnsynced()) {
      answer(owed, false, true);
      owed = null;
    }
  }

  void answer(NodeKey candidate, boolean preVote, boolean granted) {
    state.send(
        candidate, new VoteAnswer(state.term(), preVote, granted, state.isOutdated(), List.of()));
  }

  /// The better of two asks again before it answers, so the other gives way before it can win.
  private void settleRivalry(NodeKey rival, VoteRequest request) {
    if (preVotes == null) {
      return;
    }
    int byLog = state.log.compareWith(request.lastIndex(), request.lastTerm());
    if (byLog > 0 || (byLog == 0 && state.self.compareTo(rival) < 0)) {
      ask(rival);
    } else if (yields < YIELDS_MAX && !rival.equals(givenUp)) {
      yields++;
      preVotes = null;
      restartTimer(Ticks.PRE_VOTE);
    }
  }

  private boolean isLoyal() {
    return favourite != null && quietTicks < Ticks.LOYALTY;
  }

  private boolean isFreeToVoteFor(NodeKey candidate) {
    NodeKey vote = state.ballot().vote();
    return vote == null || vote.equals(candidate);
  }

  private boolean isUpToDate(VoteRequest request) {
    return state.log.compareWith(request.lastIndex(), request.lastTerm()) <= 0;
  }

  private void favour(NodeKey node) {
    favourite = node;
    preVotes = null;
    restartTimer(Ticks.ELECTION);
  }

  private void restartTimer(int ticksMin) {
    quietTicks = 0;
    timeoutTicks = ticksMin + randomness.nextInt(Ticks.SPREAD);
  }

  private void askAll() {
    state.peers.keySet().forEach(this::ask);
  }

  private void ask(NodeKey peer) {
    RaftLog log = state.log;
    if ((preVotes != null || votes != null) && log.voters().votes(peer)) {
      state.send(
          peer,
          new VoteRequest(
              state.term(), preVotes != null, log.lastIndex(), log.lastTerm(), List.of()));
    }
  }

  /// The answers to one round of requests.
  private final class Tally {
    private final Map<NodeKey, VoteAnswer> answers = new TreeMap<>();

    boolean isQuorum() {
      return state.log.voters().isQuorum(this::hasGranted, this::isOutdated);
    }

    /// Whether all voters have answered from which an answer can be expected.
    boolean isComplete() {
      for (NodeKey peer : state.peers.keySet()) {
        if (state.log.voters().votes(peer) && !peer.equals(givenUp) && !answers.containsKey(peer)) {
          return false;
        }
      }
      return true;
    }

    private boolean hasGranted(NodeKey voter) {
      VoteAnswer answer = answers.get(voter);
      return answer == null ? voter.equals(state.self) : answer.granted();
    }

    private boolean isOutdated(NodeKey voter) {
      VoteAnswer answer = answers.get(voter);
      return answer == null ? state.isOutdated() : answer.outdated();
    }
  }
}
