package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.records.CheckedBatches;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.metadata.image.StandbyState.Order;
import barnabas.record.BatchFilter;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.Reader;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import barnabas.wire.Uuid;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Follows one partition of the source from point to point, and decides for each batch whether it
/// may be appended at once. It does no I/O. Owned by the copier's thread.
///
/// A batch is appended at once unless a promotion at the previous point would have to take it back.
/// The first batch that must wait, and all later ones, are staged until the next point is stored.
final class PartitionFollower {

  /// Where a round's appends may go.
  enum Mode {
    /// There is no point to protect, so all are direct.
    DIRECT,
    STAGED,
    /// The round will store no point, so nothing is staged.
    UNSTAGED_ONLY
  }

  /// Which of a partition's batches wait for a point.
  enum Policy {
    /// Commit markers, and batches after a gap.
    USUAL,
    /// All: they are positions in other topics, or their topic does not exist yet.
    ALL_WAIT,
    /// None, and they are copied first: a promotion needs the schemas of all direct appends.
    SCHEMAS,
    /// None, since the copier keeps them in its memory.
    IN_MEMORY;

    static Policy of(String topic) {
      return switch (Order.of(topic)) {
        case POSITIONS -> ALL_WAIT;
        case RECORDS -> USUAL;
        case SCHEMAS -> SCHEMAS;
      };
    }
  }

  /// Receives a partition's appends in their order.
  interface Sink {
    void append(TopicPartition partition, CopyAdmin.Batches batches, boolean isStaged);
  }

  /// The partition's copy on the standby.
  ///
  /// @param last its last batch; null if it has none
  /// @param sourceEpoch a leader epoch in which the source's log began with the copy
  /// @param divergence what an earlier copier has found; empty for nothing
  record Copy(
      Uuid topicId,
      long startOffset,
      long endOffset,
      @Nullable Fingerprint last,
      int sourceEpoch,
      String divergence) {

    static Copy empty(Uuid topicId) {
      return new Copy(topicId, 0, 0, null, 0, "");
    }
  }

  private static final String PURGED =
      "compaction has removed tombstones or markers before they were copied";
  private static final String REPLACED = "an unclean election has replaced its last records";

  final TopicPartition partition;
  final Uuid copyId;
  final Policy policy;

  private final Uuid sourceId;
  private final Sink sink;
  private final long openedEndOffset;

  /// The copy's offsets and last batch after all appends so far, including staged ones.
  private long startOffset;

  private long endOffset;
  private @Nullable Fingerprint last;

  /// The source's leader epoch of the last batch; -1 if it is not known.
  private int lastEpoch = -1;

  /// Whether the source's present leader has shown the last batch.
  private boolean isVerified;

  /// A leader epoch in which the source's log began with the copy.
  private int verifiedEpoch;

  private long sourceStartOffset;

  /// The copy has no record whose tombstone the source had removed before this offset.
  private long harmlessPurgedOffset;

  private PointPartition goal = PointPartition.DEFAULT;
  private Mode mode = Mode.DIRECT;
  private boolean isStaging;
  private boolean isWaiting;
  private boolean missesPoint;
  private @Nullable String divergence;
  private boolean isByCompaction;

  /// Fetched batches beyond the goal, which save a fetch in the next round.
  private List<RecordBatch> surplus = List.of();

  PartitionFollower(TopicPartition partition, Uuid sourceId, Policy policy, Copy copy, Sink sink) {
    this.partition = partition;
    this.sourceId = sourceId;
    this.copyId = copy.topicId;
    this.policy = policy;
    this.sink = sink;
    this.startOffset = copy.startOffset;
    this.endOffset = copy.endOffset;
    this.openedEndOffset = copy.endOffset;
    this.last = copy.last;
    this.verifiedEpoch = copy.sourceEpoch;
    this.divergence = copy.divergence.isEmpty() ? null : copy.divergence;
  }

  /// Begins a round.
  ///
  /// @param hasRestarted whether a broker of the source has, perhaps on older files
  void aim(PointPartition next, boolean hasRestarted) {
    if (hasRestarted || next.leaderEpoch() != goal.leaderEpoch() || next.endOffset() < 0) {
      isVerified = false;
      surplus = List.of();
    }
    goal = next;
    isWaiting = false;
    missesPoint = false;
    sourceStartOffset = next.startOffset();
    if (!hasRecords()) {
      harmlessPurgedOffset = next.purgedOffset();
    }
    if (hasGoal() && next.endOffset() < endOffset) {
      divergence =
          "partition %d ends at offset %d there".formatted(partition.partition(), next.endOffset());
    } else if (hasGoal() && divergence == null && missesTombstones(next.purgedOffset())) {
      divergence = PURGED;
      isByCompaction = true;
    }
  }

  /// Begins a round whose point has lacked the partition for the second time.
  void vanish() {
    goal = PointPartition.DEFAULT;
    divergence = "it has no partition " + partition.partition() + " there";
  }

  /// Continues with the batches that the previous round has fetched.
  void begin(Mode roundMode, EpochEnds epochs) {
    mode = policy == Policy.SCHEMAS || policy == Policy.IN_MEMORY ? Mode.DIRECT : roundMode;
    if (hasGoal()
        && divergence == null
        && (!hasRecords() || epochs.of(this, verifiedEpoch).endOffset() >= endOffset)) {
      verifiedEpoch = goal.leaderEpoch();
    } else if (hasGoal() && divergence == null && last == null) {
      divergence = REPLACED;
    }
    isWaiting = isStaging && mode == Mode.UNSTAGED_ONLY;
    List<RecordBatch> fetched = surplus;
    surplus = List.of();
    if (wantsRecords()) {
      add(fetched);
      skipDeleted();
    }
  }

  boolean hasGoal() {
    return goal.endOffset() >= 0;
  }

  boolean wantsRecords() {
    return hasGoal() && divergence == null && !isWaiting && !hasReachedGoal();
  }

  boolean hasReachedGoal() {
    return hasGoal() && divergence == null && endOffset == goal.endOffset() && !needsCheck();
  }

  /// Whether the source has removed records that the round's point needs. A later record has
  /// replaced them, or a later commit has made them dispensable, so the next point will do.
  boolean missesPoint() {
    return missesPoint;
  }

  /// Why the source's log no longer continues the copy; null if it does.
  @Nullable String divergence() {
    return divergence;
  }

  /// Whether the source has lost nothing, although it has diverged.
  boolean hasDivergedByCompaction() {
    return isByCompaction;
  }

  /// Whether the copy's end was reached by this follower, perhaps with staged batches.
  boolean hasAdvanced() {
    return endOffset > openedEndOffset;
  }

  PointPartition goal() {
    return goal;
  }

  CopyAdmin.Position position() {
    return needsCheck()
        ? new CopyAdmin.Position(sourceId, endOffset - 1, -1)
        : new CopyAdmin.Position(
            sourceId, Math.max(endOffset, sourceStartOffset), hasRecords() ? lastEpoch : -1);
  }

  /// Takes the response to a fetch at [#position].
  ///
  /// @param purgedOffset the source's, from after the fetch; needed only if the batches have a gap
  void take(CheckedBatches fetched, long purgedOffset) {
    if (fetched.response().hasDiverged()) {
      divergence = REPLACED;
    } else if (missesTombstones(purgedOffset)) {
      divergence = PURGED;
      isByCompaction = true;
    } else if (needsCheck() && !fetched.all().isEmpty() && differs(fetched.all().getFirst())) {
      divergence =
          "partition %d has other records before offset %d"
              .formatted(partition.partition(), endOffset);
    } else {
      if (!fetched.all().isEmpty()) {
        isVerified = true;
        verifiedEpoch = goal.leaderEpoch();
      }
      sourceStartOffset = Math.max(sourceStartOffset, fetched.response().data().logStartOffset());
      add(fetched.all());
    }
  }

  /// Continues after the source has refused the position.
  void reposition(long sourceStart) {
    if (sourceStart <= position().offset()) {
      divergence = "partition %d has become shorter".formatted(partition.partition());
    }
    sourceStartOffset = sourceStart;
    skipDeleted();
  }

  /// Ends a round whose point will be stored.
  void finishPoint() {
    Invariant.check(hasReachedGoal() && !missesPoint, "a point needs all its records", partition);
    if (goal.startOffset() > startOffset) {
      startOffset = goal.startOffset();
      sink.append(
          partition, new CopyAdmin.Batches(copyId, endOffset, startOffset, Reader.NO_BYTES), true);
    }
    isStaging = false;
  }

  /// @return the bytes that it keeps
  long keepSurplus(long bytesMax) {
    long bytes = surplus.stream().mapToLong(RecordBatch::sizeInBytes).sum();
    if (bytes > bytesMax) {
      surplus = List.of();
    } else if (bytes > 0) {
      // The response's buffer may be far larger.
      ByteBuffer own = ByteBuffer.allocate((int) bytes);
      surplus.forEach(batch -> own.put(batch.bytes()));
      surplus = new ArrayList<>();
      RecordBatches.in(own.flip()).forEach(surplus::add);
    }
    return surplus.isEmpty() ? 0 : bytes;
  }

  private boolean hasRecords() {
    return endOffset > Math.max(startOffset, sourceStartOffset);
  }

  private boolean needsCheck() {
    return !isVerified && last != null && hasRecords();
  }

  /// After an election that may have replaced records, only an equal batch shows that it has not.
  private boolean differs(RecordBatch atSource) {
    Fingerprint own = requireNonNull(last);
    Fingerprint other = Fingerprint.of(atSource);
    return verifiedEpoch < goal.replacedBeforeEpoch()
        ? !own.matches(other)
        : own.contradicts(other);
  }

  private boolean missesTombstones(long purgedOffset) {
    return hasRecords() && purgedOffset > Math.max(endOffset, harmlessPurgedOffset);
  }

  private void add(List<RecordBatch> batches) {
    var run = new Run();
    for (int i = 0; i < batches.size() && !isWaiting && divergence == null; i++) {
      RecordBatch batch = batches.get(i);
      if (batch.baseOffset() >= goal.endOffset()) {
        run.end();
        skipTo(goal.endOffset());
        // Only a whole continuation needs no question about purged tombstones.
        surplus = isWaiting ? List.of() : wholeFrom(batches.subList(i, batches.size()));
        break;
      } else if (batch.nextOffset() > endOffset) {
        add(batch, run);
      }
    }
    run.end();
  }

  private void add(RecordBatch batch, Run run) {
    boolean straddles = batch.baseOffset() < endOffset || batch.nextOffset() > goal.endOffset();
    if (batch.partitionLeaderEpoch() > goal.leaderEpoch()) {
      // A later leader has other records than the point's.
      isWaiting = true;
    } else if (straddles && batch.recordCount() == 0) {
      // Other placeholders stay in their run, since each run takes a synced append.
      run.end();
      skipTo(Math.min(batch.nextOffset(), goal.endOffset()));
    } else if (straddles) {
      divergence =
          "partition %d has other batches around offset %d"
              .formatted(partition.partition(), batch.baseOffset());
    } else {
      if (Math.min(batch.baseOffset(), sourceStartOffset) > endOffset) {
        run.end();
        skipTo(Math.min(batch.baseOffset(), sourceStartOffset));
      }
      boolean isCompacted = batch.baseOffset() > endOffset || !Fingerprint.isWhole(batch);
      if (!isStaging && (isCompacted || needsPoint(batch))) {
        if (mode != Mode.DIRECT) {
          run.end();
        }
        awaitPoint();
      }
      if (!isWaiting) {
        missesPoint |= isLacking(isCompacted);
        run.add(batch);
      }
    }
  }

  /// A commit could tear its transaction, and a position could be ahead of its records.
  private boolean needsPoint(RecordBatch batch) {
    return ControlMarker.isCommit(batch) || policy == Policy.ALL_WAIT;
  }

  /// A schema is never removed in favour of a later one that the copy could lack.
  private boolean isLacking(boolean hasGap) {
    return hasGap && policy != Policy.SCHEMAS;
  }

  private void awaitPoint() {
    isStaging = mode == Mode.STAGED;
    isWaiting = mode == Mode.UNSTAGED_ONLY;
  }

  private void skipDeleted() {
    if (wantsRecords() && sourceStartOffset >= goal.endOffset()) {
      skipTo(goal.endOffset());
    }
  }

  /// Passes offsets whose records the source has deleted or compacted.
  private void skipTo(long offset) {
    if (endOffset < sourceStartOffset && sourceStartOffset < offset) {
      skipTo(sourceStartOffset);
    }
    if (offset <= endOffset) {
      return;
    } else if (!isStaging) {
      awaitPoint();
    }
    if (isWaiting) {
      return;
    }
    missesPoint |= isLacking(offset > goal.startOffset());
    long before = endOffset;
    ByteBuffer placeholder = Reader.NO_BYTES;
    if (offset <= sourceStartOffset) {
      startOffset = offset;
      endOffset = offset;
    } else {
      endOffset = Math.min(offset, before + Integer.MAX_VALUE);
      placeholder = BatchFilter.placeholder(before, endOffset - 1, 0, RecordBatch.NONE).bytes();
    }
    last = null;
    lastEpoch = -1;
    long start = placeholder.hasRemaining() ? 0 : startOffset;
    sink.append(partition, new CopyAdmin.Batches(copyId, before, start, placeholder), isStaging);
  }

  private List<RecordBatch> wholeFrom(List<RecordBatch> batches) {
    int count = 0;
    for (long next = endOffset;
        count < batches.size()
            && batches.get(count).baseOffset() == next
            && Fingerprint.isWhole(batches.get(count));
        count++) {
      next = batches.get(count).nextOffset();
    }
    return batches.subList(0, count);
  }

  /// Consecutive batches of one buffer that go the same way.
  private final class Run {
    private final List<RecordBatch> batches = new ArrayList<>();
    private long fromOffset;

    void add(RecordBatch batch) {
      fromOffset = batches.isEmpty() ? endOffset : fromOffset;
      batches.add(batch);
      endOffset = batch.nextOffset();
    }

    void end() {
      if (!batches.isEmpty()) {
        Invariant.check(
            isStaging || mode == Mode.DIRECT || batches.stream().noneMatch(ControlMarker::isCommit),
            "a commit must wait for its point",
            partition);
        last = Fingerprint.of(batches.getLast());
        lastEpoch = batches.getLast().partitionLeaderEpoch();
        isVerified = true;
        ByteBuffer bytes = batches.getFirst().bytesThrough(batches.getLast());
        sink.append(partition, new CopyAdmin.Batches(copyId, fromOffset, 0, bytes), isStaging);
        batches.clear();
      }
    }
  }
}
