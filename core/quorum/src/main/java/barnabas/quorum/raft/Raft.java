package barnabas.quorum.raft;

import barnabas.wire.MalformedMessageException;
import barnabas.wire.Refusal;
import barnabas.world.Randomness;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One node's part in Raft. Owned by whoever drives it: that one gives it any number of inputs,
/// then carries out its [#effects].
///
/// Messages may be lost, doubled and reordered. But they pass only between [#connected] and
/// [#disconnected], and never from or to an earlier process of a node.
public final class Raft {
  /// The time between two calls of [#tick].
  public static final int TICK_MS = 100;

  private final RaftState state;
  private final Election election;
  private @Nullable Following following;
  private @Nullable Office office;

  /// @param randomness spreads the timeouts
  public Raft(RaftSettings settings, Recovered recovered, Randomness randomness) {
    state = new RaftState(settings, recovered);
    election = new Election(state, randomness);
    if (recovered.snapshot().index() > 0) {
      state.emit(new Effect.Restore(recovered.snapshot()));
    }
    election.canvass();
  }

  /// Time has passed.
  public void tick() {
    state.writes.tick();
    if (office != null) {
      office.leading.tick();
      office.handover.tick();
      if (!office.leading.hearsQuorum()) {
        seekLeader("it has not heard from a majority of the voters");
      }
    } else if (election.tick()) {
      seekLeader("the leader is silent");
    }
  }

  /// There is a link to a node now.
  ///
  /// @param peer with an address if it could be a voter
  public void connected(Voter peer) {
    state.peers.put(peer.key(), peer);
    election.connected(peer.key());
    if (office != null) {
      office.leading.connected(peer.key());
    }
  }

  /// There is no link to that node any more. It may well be alive.
  public void disconnected(NodeKey peer) {
    state.disconnect(peer);
  }

  /// Another node's process is known to have ended, so no timeout needs to be waited for.
  public void died(int nodeId) {
    if (nodeId != state.self.nodeId() && election.favours(nodeId)) {
      seekLeader("the process of node " + nodeId + " has ended");
    }
  }

  /// A message has come.
  ///
  /// @throws MalformedMessageException if no correct node could have sent it
  public void received(NodeKey from, RaftMessage message) {
    switch (message) {
      case VoteRequest request -> asked(from, request);
      case VoteAnswer answer -> {
        if (isCurrent(from, answer.term(), answer.preVote())) {
          election.answered(from, answer);
        }
      }
      case Append append -> follow(from, append.term(), role -> role.append(append));
      case SnapshotPart part -> follow(from, part.term(), role -> role.install(part));
      case AppendAnswer answer -> {
        if (isCurrent(from, answer.term(), false) && office != null) {
          office.leading.answered(from, answer);
        }
      }
      case TakeOver takeOver -> {
        if (isCurrent(from, takeOver.term(), false) && election.mayStand()) {
          stand("node " + from.nodeId() + " hands the lead over");
        }
      }
    }
  }

  /// The last [Effect.Store] is done.
  public void stored(Stored stored) {
    state.writes.done(stored);
    RaftLog log = state.log;
    if (!stored.entries() && leadsAlone() && log.storedIndex() >= log.commitIndex()) {
      // Nobody else can commit them, and they would hold up the small changes that make room.
      log.cutBehind(log.storedIndex());
      seekLeader("its disk has no room for what was proposed");
    }
  }

  /// Asks for an [Effect.Store], even if it holds nothing new.
  public void storeAgain() {
    state.writes.ask();
  }

  /// The disk turns out to have forgotten something; see [Ballot#outdated].
  public void outdated() {
    state.outdate();
    election.withdraw();
    seekLeader("its disk is an older copy");
  }

  /// Hands the lead over if it can, and stands for election no more.
  public void resign() {
    state.resign();
  }

  /// Replaces the log up to an applied entry by the state after it.
  public void compact(long index, List<ByteBuffer> pieces) {
    state.log.compact(index, pieces, !state.peers.isEmpty());
    state.writes.ask();
  }

  /// Appends an entry at [#lastIndex]. Only while it [#takesProposals].
  public void propose(ByteBuffer bytes) {
    office().leading.append(new Operation.Proposed(bytes.asReadOnlyBuffer()));
  }

  /// Appends a change at [#lastIndex], or says why not. Only while it [#takesProposals].
  public @Nullable Refusal addVoter(Voter voter) {
    return office().changes.add(voter);
  }

  /// Appends a change at [#lastIndex], or says why not. Only while it [#takesProposals].
  public @Nullable Refusal removeVoter(NodeKey voter) {
    return office().changes.remove(voter);
  }

  /// Begins a linearizable read, and gives the round of its [Effect.Confirm]. Only while it
  /// [#leads].
  public long read() {
    return office().leading.read();
  }

  /// What follows from the inputs since the last call.
  public List<Effect> effects() {
    if (election.hasWon()) {
      election.follow(state.self);
      Leading leading = new Leading(state);
      office = new Office(leading, new VoterChanges(state, leading), new Handover(state, leading));
    } else if (election.hasWonPreVote()) {
      stand("it stands for election");
    }
    election.flush();
    if (office != null) {
      lead(office);
    } else if (following != null) {
      following.flush();
    }
    Effect.Store write = state.writes.next(state.ballot());
    if (write != null) {
      state.emit(write);
    }
    return state.takeEffects();
  }

  /// Whether it leads, and knows all that was committed before.
  public boolean leads() {
    return office != null && office.leading.isReady();
  }

  /// Whether it leads and is not handing over.
  public boolean takesProposals() {
    return leads() && !office().handover.isUnderWay();
  }

  /// Whether it leads as the only voter.
  public boolean leadsAlone() {
    return leads() && voters().isOnly(state.self);
  }

  /// Whether time matters. It does not to a node on its own whose disk has room.
  public boolean needsTicks() {
    return !voters().isOnly(state.self) || !state.peers.isEmpty() || state.writes.isFull();
  }

  public NodeKey self() {
    return state.self;
  }

  public Ballot ballot() {
    return state.ballot();
  }

  public long lastIndex() {
    return state.log.lastIndex();
  }

  public long storedIndex() {
    return state.log.storedIndex();
  }

  public long commitIndex() {
    return state.log.commitIndex();
  }

  /// The newest voters, committed or not.
  public VoterSet voters() {
    return state.log.voters();
  }

  /// The nodes to which there is a link.
  public List<Voter> peers() {
    return List.copyOf(state.peers.values());
  }

  /// How far another node has come, if this one leads and knows it.
  public @Nullable Progress progress(NodeKey peer) {
    return office == null ? null : office.leading.progress(peer);
  }

  RaftLog log() {
    return state.log;
  }

  private void lead(Office held) {
    held.leading.advance();
    if (!held.handover.isUnderWay()) {
      held.changes.tend();
    }
    held.leading.flush();
    String reason = held.handover.advance();
    if (reason != null) {
      loseLeader(reason);
      election.withdraw();
    }
  }

  private void asked(NodeKey from, VoteRequest request) {
    if (!isCurrent(from, request.term(), request.preVote())) {
      election.answer(from, request.preVote(), false);
      return;
    }
    boolean fromLeader = following != null && following.leader().equals(from);
    if (request.preVote() && fromLeader && election.favours(from.nodeId())) {
      seekLeader("node " + from.nodeId() + " has stepped down");
    }
    election.asked(from, request);
  }

  private void follow(NodeKey leader, int term, Consumer<Following> step) {
    if (!isCurrent(leader, term, false)) {
      state.send(leader, AppendAnswer.DEFAULT.withTerm(state.term()));
      return;
    }
    if (office != null || (following != null && !following.leader().equals(leader))) {
      throw new MalformedMessageException("node " + leader + " is a second leader of term " + term);
    }
    if (following == null) {
      following = new Following(state, leader);
    }
    election.follow(leader);
    step.accept(following);
    state.announce(leader, "it was heard");
  }

  /// Enters a message's term if that is later; false if it is an earlier one (section 5.1).
  ///
  /// @param preVote whether the message is no sign of a leader or candidate in that term
  private boolean isCurrent(NodeKey from, int term, boolean preVote) {
    if (term == Integer.MAX_VALUE) {
      throw new MalformedMessageException("a term that none can follow");
    }
    if (term > state.term()) {
      boolean goesOn = preVote && election.isCanvassing();
      enter(term, "node " + from.nodeId() + " is in term " + term);
      if (goesOn) {
        election.canvass();
      }
    }
    return term == state.term();
  }

  private void stand(String reason) {
    enter(state.term() + 1, reason);
    election.stand();
  }

  private void enter(int term, String reason) {
    state.enter(term);
    loseLeader(reason);
    following = null;
    election.withdraw();
  }

  private void seekLeader(String reason) {
    loseLeader(reason);
    election.canvass();
  }

  private void loseLeader(String reason) {
    office = null;
    state.announce(null, reason);
  }

  private Office office() {
    return Objects.requireNonNull(office, "not the leader");
  }

  /// The parts of a leader, which last for one term.
  private record Office(Leading leading, VoterChanges changes, Handover handover) {}
}
