package barnabas.quorum;

import barnabas.quorum.Consensus.Proposal;
import barnabas.quorum.Consensus.Rejection;
import barnabas.quorum.raft.LogEntry;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The leader's pending proposals and reads, in order. Owned by a [Driver].
final class Proposals {
  /// The limit on pending entries, and on pending reads.
  private static final int PENDING_MAX = 10_000;

  private final QuorumSettings settings;
  private final Queue<Pending> entries = new ArrayDeque<>();
  private final Queue<Read> reads = new ArrayDeque<>();
  private long pendingBytes;

  Proposals(QuorumSettings settings) {
    this.settings = settings;
  }

  /// Why an entry of this size cannot be proposed now; null if it can.
  @Nullable Rejection rejection(int sizeBytes) {
    if (sizeBytes > settings.entryBytesMax()) {
      return Rejection.TOO_LARGE;
    }
    boolean busy =
        pendingBytes + sizeBytes > settings.pendingBytesMax() || entries.size() >= PENDING_MAX;
    return busy ? Rejection.BUSY : null;
  }

  /// The log space needed for all pending entries plus one of this size.
  long loggedBytes(int sizeBytes) {
    return pendingBytes + sizeBytes + (entries.size() + 1L) * LogEntry.OVERHEAD_BYTES;
  }

  void add(long index, int sizeBytes, Proposal proposal) {
    entries.add(new Pending(index, sizeBytes, proposal));
    pendingBytes += sizeBytes;
  }

  void addChangeOfVoters(long index, Consumer<@Nullable Refusal> done) {
    add(index, 0, new ChangeOfVoters(done));
  }

  void addRead(long round, Proposal proposal) {
    if (reads.size() >= PENDING_MAX) {
      proposal.refused(Rejection.BUSY);
    } else {
      reads.add(new Read(round, proposal));
    }
  }

  void committed(long index) {
    if (!entries.isEmpty() && entries.element().index() == index) {
      Pending done = entries.remove();
      pendingBytes -= done.sizeBytes();
      done.proposal().committed(index);
    }
  }

  void confirmed(long round, long index) {
    while (!reads.isEmpty() && reads.element().round() <= round) {
      reads.remove().proposal().committed(index);
    }
  }

  /// Fails all pending proposals and reads, because the node is no longer the leader.
  void lose() {
    pendingBytes = 0;
    while (!entries.isEmpty()) {
      entries.remove().proposal().refused(Rejection.UNCERTAIN);
    }
    while (!reads.isEmpty()) {
      reads.remove().proposal().refused(Rejection.NOT_LEADER);
    }
  }

  private record Pending(long index, int sizeBytes, Proposal proposal) {}

  private record Read(long round, Proposal proposal) {}

  private record ChangeOfVoters(Consumer<@Nullable Refusal> done) implements Proposal {
    @Override
    public void committed(long index) {
      done.accept(null);
    }

    @Override
    public void refused(Rejection refusal) {
      done.accept(
          new Refusal(
              ErrorCode.REQUEST_TIMED_OUT, "The leader has changed; the change may still happen."));
    }
  }
}
