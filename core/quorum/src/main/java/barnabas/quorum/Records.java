package barnabas.quorum;

import barnabas.quorum.raft.Ballot;
import barnabas.quorum.raft.EntryCodec;
import barnabas.quorum.raft.LogEntry;
import barnabas.quorum.raft.NodeKey;
import barnabas.quorum.raft.Voter;
import barnabas.quorum.raft.VoterSet;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes the records of the log file (see docs/format/metadata-log.md). [VoterState] decodes
/// them.
///
/// @param codec the codec of the target file
record Records(EntryCodec codec) {
  static final Records NEWEST = new Records(EntryCodec.NEWEST);

  static final byte ENTRY = 1;
  static final byte TERM = 2;
  static final byte SELF = 3;
  static final byte FOUNDERS = 4;
  static final byte CUT = 5;
  static final byte STANDING = 6;
  static final byte SEEN = 7;

  List<ByteBuffer> entries(List<LogEntry> entries) {
    List<ByteBuffer> records = new ArrayList<>(entries.size());
    for (LogEntry entry : entries) {
      Writer out = begin(ENTRY);
      codec.writeEntry(out, entry);
      records.add(out.toBuffer());
    }
    return records;
  }

  ByteBuffer term(Ballot ballot) {
    NodeKey vote = ballot.vote();
    Writer out = begin(TERM);
    out.int32(ballot.term());
    out.bool(vote != null);
    if (vote != null) {
      codec.writeVoter(out, new Voter(vote));
    }
    return out.toBuffer();
  }

  ByteBuffer self(Voter self) {
    Writer out = begin(SELF);
    codec.writeVoter(out, self);
    out.bool(true);
    return out.toBuffer();
  }

  ByteBuffer founders(VoterSet founders) {
    Writer out = begin(FOUNDERS);
    codec.writeVoterSet(out, founders);
    return out.toBuffer();
  }

  ByteBuffer cutFrom(long index) {
    Writer out = begin(CUT);
    out.int64(index);
    return out.toBuffer();
  }

  ByteBuffer standing(long writeCount, boolean outdated, boolean olderCopy) {
    Writer out = begin(STANDING);
    out.int64(writeCount);
    out.bool(outdated);
    out.bool(olderCopy);
    return out.toBuffer();
  }

  ByteBuffer seen(WriteCounts.Seen seen) {
    Writer out = begin(SEEN);
    codec.writeVoter(out, new Voter(seen.key()));
    out.int64(seen.life());
    out.int64(seen.writeCount());
    return out.toBuffer();
  }

  private static Writer begin(byte kind) {
    Writer out = new Writer();
    out.int8(kind);
    return out;
  }
}
