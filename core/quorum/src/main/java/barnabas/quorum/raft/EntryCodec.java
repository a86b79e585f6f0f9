package barnabas.quorum.raft;

import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.UnknownTag;
import barnabas.wire.Writer;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Encodes log entries and voters, identically on disk and on the wire (see
/// docs/format/metadata-log.md). Files of earlier releases keep their encoding until they are
/// rewritten.
public enum EntryCodec {
  /// The encoding of release 0.1, in which a voter has neither length nor tags.
  FIRST,
  /// The current encoding.
  NEWEST;

  private static final byte PROPOSED = 1;
  private static final byte BARRIER = 2;
  private static final byte VOTERS = 4;

  private static final int LISTENER_TAG = 0;
  private static final int REMOVED_TAG = 1;
  private static final int VOTER_BYTES_MIN = 20;

  /// Encodes an entry for a message.
  static ByteBuffer encode(LogEntry entry) {
    Writer out = new Writer();
    NEWEST.writeEntry(out, entry);
    return out.toBuffer();
  }

  /// Encodes voters for a message or a snapshot.
  public static ByteBuffer encode(VoterSet voters) {
    Writer out = new Writer();
    NEWEST.writeVoterSet(out, voters);
    return out.toBuffer();
  }

  public void writeEntry(Writer out, LogEntry entry) {
    out.int64(entry.index());
    out.int32(entry.term());
    switch (entry.operation()) {
      case Operation.Proposed proposed -> {
        out.int8(PROPOSED);
        out.bytes(proposed.bytes().duplicate(), true);
      }
      case Operation.Barrier barrier -> {
        out.int8(BARRIER);
        out.int32(barrier.leaderId());
      }
      case Operation.Voters change -> {
        out.int8(VOTERS);
        writeVoterSet(out, change.voters());
      }
    }
  }

  public LogEntry readEntry(Reader in) {
    long index = in.int64();
    int term = in.int32();
    byte kind = in.int8();
    Operation operation =
        switch (kind) {
          case PROPOSED -> new Operation.Proposed(in.bytes(true).asReadOnlyBuffer());
          case BARRIER -> new Operation.Barrier(in.int32());
          case VOTERS -> new Operation.Voters(readVotersMadeBy(index, index, in));
          default -> throw new MalformedMessageException("unknown log entry type " + kind);
        };
    return new LogEntry(index, term, operation);
  }

  /// Reads a voter set whose entry index must be in the given range.
  VoterSet readVotersMadeBy(long firstIndex, long lastIndex, Reader in) {
    VoterSet voters = readVoterSet(in);
    if (voters.voting().isEmpty() || voters.index() < firstIndex || voters.index() > lastIndex) {
      throw new MalformedMessageException("invalid voter set for entry " + lastIndex);
    }
    return voters;
  }

  public void writeVoter(Writer out, Voter voter) {
    Writer one = this == FIRST ? out : new Writer();
    one.int32(voter.nodeId());
    one.uuid(voter.key().directoryId());
    if (this != FIRST) {
      one.unknownTags(tags(voter));
      out.bytes(one.toBuffer(), true);
    }
  }

  private static List<UnknownTag> tags(Voter voter) {
    List<UnknownTag> tags = new ArrayList<>();
    Network.Address address = voter.address();
    if (address != null) {
      Writer out = new Writer();
      out.string(voter.listener(), true);
      out.string(address.host(), true);
      out.uint16(address.port());
      tags.add(new UnknownTag(LISTENER_TAG, out.toBuffer()));
    }
    if (voter.seat() == Voter.Seat.REMOVED) {
      tags.add(new UnknownTag(REMOVED_TAG, ByteBuffer.allocate(0)));
    }
    tags.addAll(voter.tags());
    return tags;
  }

  public Voter readVoter(Reader in) {
    Reader one = this == FIRST ? in : new Reader(in.bytes(true));
    Voter voter = new Voter(new NodeKey(one.int32(), one.uuid()));
    if (this == FIRST) {
      return voter;
    }
    List<UnknownTag> unknown = new ArrayList<>();
    for (UnknownTag tag : one.unknownTags()) {
      Reader value = new Reader(tag.bytes().duplicate());
      switch (tag.tag()) {
        case LISTENER_TAG ->
            voter =
                voter.at(
                    value.string(true), new Network.Address(value.string(true), value.uint16()));
        case REMOVED_TAG -> voter = voter.with(Voter.Seat.REMOVED);
        default -> unknown.add(tag);
      }
    }
    one.end();
    return new Voter(voter.key(), voter.listener(), voter.address(), voter.seat(), unknown);
  }

  public void writeVoterSet(Writer out, VoterSet voters) {
    out.int64(voters.index());
    out.count(voters.all().size(), true);
    voters.all().forEach(voter -> writeVoter(out, voter));
    out.count(voters.voting().size(), true);
    voters.voting().forEach(voter -> writeVoter(out, new Voter(voter.key())));
  }

  public VoterSet readVoterSet(Reader in) {
    long index = in.int64();
    List<Voter> all = readVoters(in);
    Set<NodeKey> voting = new TreeSet<>();
    readVoters(in).forEach(voter -> voting.add(voter.key()));
    all.replaceAll(
        voter ->
            voting.contains(voter.key()) || voter.seat() == Voter.Seat.REMOVED
                ? voter
                : voter.with(Voter.Seat.RESERVED));
    return new VoterSet(index, all);
  }

  private List<Voter> readVoters(Reader in) {
    List<Voter> voters = new ArrayList<>();
    for (int left = in.count(true, VOTER_BYTES_MIN); left > 0; left--) {
      voters.add(readVoter(in));
    }
    return voters;
  }
}
