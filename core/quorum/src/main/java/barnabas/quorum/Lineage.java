package barnabas.quorum;

import barnabas.quorum.raft.NodeKey;
import barnabas.quorum.raft.Voter;
import barnabas.quorum.raft.VoterSet;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.UnknownTag;
import barnabas.wire.Uuid;
import barnabas.wire.Writer;
import java.util.List;

/// The origin of a cluster, and the number of its recoveries from a lost quorum (ADR 29). Both are
/// part of the founders, which every node stores and sends in its greeting.
///
/// @param origin the directory id of the first voter that formed the cluster; zero without founders
record Lineage(Uuid origin, int recoveries) {

  /// A voter's tag that only a founder has.
  private static final int TAG = 2;

  /// @throws MalformedMessageException if the tag can't be read
  static Lineage of(VoterSet founders) {
    if (founders.voting().isEmpty()) {
      return new Lineage(Uuid.ZERO, 0);
    }
    Voter first = founders.voting().getFirst();
    for (UnknownTag tag : first.tags()) {
      if (tag.tag() == TAG) {
        Reader in = new Reader(tag.bytes().duplicate());
        return new Lineage(in.uuid(), in.int32());
      }
    }
    return new Lineage(first.key().directoryId(), 0);
  }

  /// Whether this is a later recovery of the other's cluster.
  boolean supersedes(Lineage other) {
    return recoveries > other.recoveries && origin.equals(other.origin);
  }

  /// The founders after one more recovery.
  ///
  /// @param founder has a new random id in place of a directory's, since the surviving disk may
  ///   have been the only founder before
  VoterSet nextFounders(NodeKey founder) {
    Writer out = new Writer();
    out.uuid(origin);
    out.int32(recoveries + 1);
    List<UnknownTag> tags = List.of(new UnknownTag(TAG, out.toBuffer()));
    return new VoterSet(0, List.of(new Voter(founder, "", null, Voter.Seat.VOTING, tags)));
  }
}
