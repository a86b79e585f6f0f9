package barnabas.quorum;

import barnabas.quorum.raft.EntryCodec;
import barnabas.quorum.raft.Greeting;
import barnabas.quorum.raft.NodeKey;
import barnabas.quorum.raft.Voter;
import barnabas.quorum.raft.VoterSet;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;

/// Another node's handshake message ([Greeting]), with its voter set decoded.
record PeerInfo(Greeting greeting, Voter sender, VoterSet founders, VoterSet voters) {

  /// @throws MalformedMessageException if no correct node could have sent it
  static PeerInfo of(Greeting greeting, int nodeId) {
    EntryCodec codec = EntryCodec.NEWEST;
    Voter sender = codec.readVoter(new Reader(greeting.sender()));
    VoterSet founders = codec.readVoterSet(new Reader(greeting.founders()));
    boolean named = Identity.legalClusterId(greeting.clusterId());
    boolean possible =
        founders.isEmpty()
            ? named || greeting.clusterId().isEmpty()
            : named && founders.areFounders();
    if (!possible
        || Lineage.of(founders).recoveries() < 0
        || sender.nodeId() != nodeId
        || sender.seat() != Voter.Seat.VOTING) {
      throw new MalformedMessageException("inconsistent greeting");
    }
    return new PeerInfo(
        greeting, sender, founders, codec.readVoterSet(new Reader(greeting.voters())));
  }

  NodeKey key() {
    return sender.key();
  }

  long life() {
    return greeting.life();
  }

  Lineage lineage() {
    return Lineage.of(founders);
  }

  boolean hasJoined() {
    return !founders.isEmpty();
  }

  /// Whether the peer's cluster was formed by exactly these disks. The cluster id cannot show that,
  /// because a configured id survives the loss of all metadata.
  boolean stemsFrom(VoterSet origin) {
    return founders.voting().size() == origin.voting().size()
        && founders.voting().stream().allMatch(founder -> origin.votes(founder.key()));
  }
}
