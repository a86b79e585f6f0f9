package barnabas.copy.log;

import barnabas.admin.records.CheckedBatches;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.record.RecordBatch;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import barnabas.wire.Uuid;
import barnabas.world.Invariant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Follows one partition of a source from goal to goal, and turns what was fetched into the appends
/// of its copy. It does no I/O. Owned by one thread at a time.
public final class PartitionFollower {
  public final TopicPartition partition;
  public final Uuid sourceId;

  /// The copy's offsets after all appends so far.
  private long startOffset;

  private long endOffset;

  /// The source's leader epoch of the last batch; -1 if it is not known.
  private int lastEpoch = -1;

  private Proof proof;
  private long sourceStartOffset;

  /// The copy has no record whose tombstone the source had removed before this offset.
  private long harmlessPurgedOffset;

  private PointPartition goal = PointPartition.DEFAULT;
  private boolean isOvertaken;
  private boolean missesGoal;
  private @Nullable Comparison fault;

  /// Fetched batches beyond the goal, which save a fetch in the next round.
  private List<RecordBatch> surplus = List.of();

  /// In this leader epoch, the source's log began with the copy's records before `end`.
  public record Proof(int leaderEpoch, long end) {
    public static final Proof NONE = new Proof(-1, 0);
  }

  /// For a copy that has the offsets from `startOffset` to before `endOffset`.
  public PartitionFollower(
      TopicPartition partition, Uuid sourceId, long startOffset, long endOffset, Proof proof) {
    Invariant.check(startOffset <= endOffset, "a copy starts after its end", partition);
    this.partition = partition;
    this.sourceId = sourceId;
    this.startOffset = startOffset;
    this.endOffset = endOffset;
    this.proof = proof;
  }

  /// For an empty copy.
  public PartitionFollower(TopicPartition partition, Uuid sourceId) {
    this(partition, sourceId, 0, 0, Proof.NONE);
  }

  /// Begins a round. [Histories#verify] must follow.
  public void aim(PointPartition next) {
    surplus = next.leaderEpoch() == goal.leaderEpoch() ? surplus : List.of();
    goal = next;
    isOvertaken = false;
    missesGoal = false;
    sourceStartOffset = next.startOffset();
    if (next.endOffset() < endOffset) {
      fault = Comparison.different(next.endOffset(), "it ends at offset " + next.endOffset());
    } else if (!hasRecords()) {
      compared(Comparison.equal(endOffset));
    }
    notePurged(next.purgedOffset());
  }

  public PointPartition goal() {
    return goal;
  }

  public long endOffset() {
    return endOffset;
  }

  public boolean wantsRecords() {
    return fault == null && !isOvertaken && endOffset < goal.endOffset();
  }

  /// Whether the copy has all that the source had at the goal. Otherwise the source may have
  /// removed a record that only a later one makes dispensable, and the next goal will do.
  public boolean isAtGoal() {
    return fault == null && endOffset == goal.endOffset() && !missesGoal;
  }

  /// Why the source's log does not continue the copy, or may not; null if it does.
  public @Nullable Comparison fault() {
    return fault;
  }

  /// Compares the goal with an earlier low watermark of the source, which no election takes back.
  public void requireDeletedBefore(long lowWatermark) {
    if (fault == null && goal.startOffset() < lowWatermark) {
      fault = Comparison.different(goal.startOffset(), "it has records again that it had deleted");
    }
  }

  /// Lets the copy delete the records that the source had deleted at the goal.
  public void raiseStart(Consumer<Append> sink) {
    raiseStart(goal.startOffset(), sink);
  }

  /// The same, but not beyond an offset.
  public void raiseStart(long limit, Consumer<Append> sink) {
    long next = Math.min(limit, endOffset);
    if (next > startOffset && fault == null) {
      startOffset = next;
      sink.accept(new Append(endOffset, startOffset, List.of()));
    }
  }

  boolean needsProof() {
    return fault == null && (proof.leaderEpoch != goal.leaderEpoch() || proof.end < endOffset);
  }

  Proof proof() {
    return proof;
  }

  void compared(Comparison comparison) {
    if (comparison.isEqual()) {
      proof = new Proof(goal.leaderEpoch(), endOffset);
    } else {
      fault = comparison;
    }
  }

  CopyAdmin.Position position() {
    Invariant.check(!needsProof(), "a copy continues without a comparison", partition);
    return new CopyAdmin.Position(
        sourceId, Math.max(endOffset, sourceStartOffset), hasRecords() ? lastEpoch : -1);
  }

  /// Continues with what needs no fetch.
  void begin(Consumer<Append> sink) {
    if (wantsRecords()) {
      add(surplus, sink);
    }
    if (wantsRecords() && sourceStartOffset >= goal.endOffset()) {
      skipTo(goal.endOffset(), goal.leaderEpoch(), sink);
    }
  }

  /// Takes the response to a fetch at [#position].
  ///
  /// @param purgedOffset the source's, from after the fetch; needed only if the batches have a gap
  void take(CheckedBatches fetched, long purgedOffset, Consumer<Append> sink) {
    if (fetched.response().hasDiverged()) {
      fault = Comparison.truncated(fetched.response().data().divergingEpoch().endOffset());
    }
    sourceStartOffset = Math.max(sourceStartOffset, fetched.response().data().logStartOffset());
    notePurged(purgedOffset);
    add(fetched.all(), sink);
  }

  /// Continues after the source has refused the position.
  void reposition(long sourceStart, Consumer<Append> sink) {
    if (sourceStart <= position().offset()) {
      fault = Comparison.different(sourceStart, "it has become shorter");
    }
    sourceStartOffset = sourceStart;
    begin(sink);
  }

  /// @return the bytes that it keeps
  long keepSurplus(long bytesMax) {
    long bytes = surplus.stream().mapToLong(RecordBatch::sizeInBytes).sum();
    if (bytes > bytesMax) {
      surplus = List.of();
    } else if (bytes > 0) {
      // The response's buffer may be far larger.
      surplus = Batches.in(Batches.joined(surplus));
    }
    return surplus.isEmpty() ? 0 : bytes;
  }

  private boolean hasRecords() {
    return endOffset > Math.max(startOffset, sourceStartOffset);
  }

  private void notePurged(long purgedOffset) {
    if (!hasRecords()) {
      harmlessPurgedOffset = Math.max(harmlessPurgedOffset, purgedOffset);
    } else if (fault == null && purgedOffset > Math.max(endOffset, harmlessPurgedOffset)) {
      fault =
          Comparison.unknown(
              endOffset, "compaction has removed tombstones or markers before they were copied");
    }
  }

  private void add(List<RecordBatch> batches, Consumer<Append> sink) {
    surplus = List.of();
    int next = 0;
    while (next < batches.size() && wantsRecords()) {
      RecordBatch batch = batches.get(next);
      if (batch.nextOffset() <= endOffset) {
        next++;
      } else if (batch.baseOffset() >= goal.endOffset()) {
        skipTo(goal.endOffset(), goal.leaderEpoch(), sink);
      } else if (batch.partitionLeaderEpoch() > goal.leaderEpoch()) {
        // A later leader has other records than the goal's.
        isOvertaken = true;
      } else if (!fits(batch) && batch.recordCount() == 0) {
        skipTo(Math.min(batch.nextOffset(), goal.endOffset()), batch.partitionLeaderEpoch(), sink);
      } else if (!fits(batch)) {
        fault =
            Comparison.different(
                startOffset, "it has other batches around offset " + batch.baseOffset());
      } else {
        skipTo(Math.min(batch.baseOffset(), sourceStartOffset), batch.partitionLeaderEpoch(), sink);
        // Placeholders stay in their run, since each run takes a synced append.
        int from = next;
        while (next < batches.size()
            && fits(batches.get(next))
            && batches.get(next).partitionLeaderEpoch() <= goal.leaderEpoch()) {
          next++;
        }
        emit(new Append(endOffset, 0, batches.subList(from, next)), sink);
      }
    }
    if (endOffset == goal.endOffset()) {
      // Only a continuation without a gap needs no question about purged tombstones.
      var rest = new Append(endOffset, 0, batches.subList(next, batches.size()));
      // Even an empty view would keep the whole response in memory.
      surplus = List.copyOf(rest.batches().subList(0, rest.gaplessCount()));
    }
  }

  private boolean fits(RecordBatch batch) {
    return batch.baseOffset() >= endOffset && batch.nextOffset() <= goal.endOffset();
  }

  /// Passes offsets whose records the source has deleted or compacted.
  private void skipTo(long offset, int leaderEpoch, Consumer<Append> sink) {
    long deletedEnd = Math.min(offset, sourceStartOffset);
    if (deletedEnd > endOffset) {
      missesGoal |= deletedEnd > goal.startOffset();
      startOffset = deletedEnd;
      emit(new Append(endOffset, startOffset, List.of()), sink);
    }
    while (endOffset < offset) {
      long end = Math.min(offset, endOffset + Integer.MAX_VALUE);
      emit(Append.ofGap(endOffset, end, leaderEpoch), sink);
      lastEpoch = -1;
    }
  }

  private void emit(Append append, Consumer<Append> sink) {
    boolean isEmpty = append.batches().isEmpty();
    missesGoal |= append.hasGap();
    lastEpoch = isEmpty ? -1 : append.batches().getLast().partitionLeaderEpoch();
    endOffset = isEmpty ? append.startOffset() : append.batches().getLast().nextOffset();
    Invariant.check(
        append.offset() < endOffset && endOffset <= goal.endOffset(),
        "an append must advance towards the goal",
        partition);
    proof = new Proof(goal.leaderEpoch(), endOffset);
    sink.accept(append);
  }
}
