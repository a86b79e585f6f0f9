package barnabas.replica.leader;

import barnabas.log.AppendResult;
import barnabas.log.PartitionLog;
import barnabas.log.producer.ProducerEntry;
import barnabas.metadata.image.StandbyState;
import barnabas.record.BatchFilter;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.model.AppendRequest;
import barnabas.replica.model.ImportAnswer;
import barnabas.replica.model.ImportRequest;
import barnabas.replica.model.LeaderSettings;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Appends batches of another log on a partition leader. They keep their offsets, and get this
/// leader's epoch. Gaps are filled with the placeholders of compaction (ADR 7). Owned by the
/// partition's loop.
record Importer(
    LocalReplica replica, PartitionLog log, CommitTracker commits, RecordDeletion deletion) {
  /// The error for all other writers.
  static final Refusal IMPORTING =
      new Refusal(
          ErrorCode.INVALID_REQUEST,
          "the topic is being imported or restored, and accepts no other records until that is finished");

  /// The error for producers on a standby.
  static final Refusal STANDBY =
      new Refusal(ErrorCode.POLICY_VIOLATION, StandbyState.refusal("producers"));

  /// A gap takes a segment for each 2^31 offsets.
  private static final long GAP_MAX = 1L << 41;

  private static final Refusal PAUSED =
      new Refusal(ErrorCode.LEADER_NOT_AVAILABLE, "the partition is moving");

  void append(ImportRequest request, Consumer<ImportAnswer> answer) {
    Refusal refusal = refusal(request);
    if (refusal == null) {
      refusal = appendAll(request.batches().bytes());
    }
    if (refusal == null) {
      refusal = abortDeleted(request.logStartOffset());
    }
    if (refusal == null) {
      refusal = fill(request.logStartOffset(), RecordBatch.NONE);
    }
    if (refusal != null) {
      answer.accept(ImportAnswer.refused(refusal));
      return;
    }
    var done = new ImportAnswer(ErrorCode.NONE, null, log.endOffset());
    commits.awaitCommit(
        done.endOffset(),
        error -> {
          if (error == ErrorCode.NONE) {
            raiseStart(request.logStartOffset(), done, answer);
          } else {
            answer.accept(ImportAnswer.refused(error));
          }
        });
  }

  private @Nullable Refusal refusal(ImportRequest request) {
    LeaderSettings settings = replica.settings().leader();
    if (isFenced(request)) {
      return new Refusal(
          ErrorCode.PRODUCER_FENCED, "another standby command has taken over this cluster");
    } else if (!settings.importing() && !(settings.standbyEpoch() >= 0 && request.isEmpty())) {
      return new Refusal(ErrorCode.INVALID_REQUEST, "the topic is not being imported");
    } else if (commits.isStopped() || commits.isDraining() || log.isSwitching()) {
      return PAUSED;
    } else if (!log.acceptsAppends()) {
      return log.refusal();
    } else if (request.offset() > log.endOffset()) {
      return new Refusal(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "the log ends at offset %d, before %d".formatted(log.endOffset(), request.offset()));
    }
    return commits.refusal(AppendRequest.ACKS_ALL);
  }

  /// The connection's loop has checked that too, but the request may have waited since then.
  private boolean isFenced(ImportRequest request) {
    return request.standbyEpoch() != replica.settings().leader().standbyEpoch();
  }

  /// The source has deleted the next records, and perhaps the markers of open transactions with
  /// them. Without a marker, `read_committed` consumers would wait at the log's start for ever. The
  /// abort affects only records that are deleted at once.
  private @Nullable Refusal abortDeleted(long logStartOffset) {
    for (ProducerEntry open : List.copyOf(log.producers().open())) {
      if (log.endOffset() >= logStartOffset) {
        break;
      }
      RecordBatch marker =
          new ControlMarker(false, RecordBatch.NONE)
              .batch(open.producerId, (short) RecordBatch.NONE, RecordBatch.NONE);
      marker.assign(log.endOffset(), leaderEpoch());
      if (appendRun(marker.bytes()) instanceof Refusal refusal) {
        return refusal;
      }
    }
    return null;
  }

  /// Appends each run of batches without a gap at once.
  private @Nullable Refusal appendAll(ByteBuffer bytes) {
    int from = bytes.position();
    int to = from;
    long nextOffset = log.endOffset();
    for (RecordBatch batch : RecordBatches.in(bytes)) {
      if (batch.nextOffset() <= nextOffset) {
        from += batch.sizeInBytes();
      } else if (batch.baseOffset() > nextOffset) {
        Refusal refusal = appendRun(bytes.slice(from, to - from));
        refusal = refusal == null ? fill(batch.baseOffset(), batch.maxTimestamp()) : refusal;
        if (refusal != null) {
          return refusal;
        }
        from = to;
      }
      adopt(batch);
      to += batch.sizeInBytes();
      nextOffset = Math.max(nextOffset, batch.nextOffset());
    }
    return appendRun(bytes.slice(from, to - from));
  }

  private void adopt(RecordBatch batch) {
    batch.assign(batch.baseOffset(), leaderEpoch());
    clearProducerState(batch);
  }

  /// A producer of this cluster may have the batch's producer id. The batch's epoch would fence
  /// that producer, and its sequence numbers would make new records duplicates.
  private static void clearProducerState(RecordBatch batch) {
    if (batch.hasProducerId()) {
      batch.stampProducer(batch.producerId(), (short) RecordBatch.NONE, RecordBatch.NONE);
    }
  }

  /// @param timestampMs for retention
  private @Nullable Refusal fill(long untilOffset, long timestampMs) {
    if (untilOffset > log.endOffset() + GAP_MAX) {
      return new Refusal(
          ErrorCode.INVALID_RECORD, "offset " + untilOffset + " is too far beyond the log's end");
    }
    Refusal refusal = null;
    while (refusal == null && log.endOffset() < untilOffset) {
      long end = Math.min(untilOffset, log.endOffset() + Integer.MAX_VALUE);
      refusal =
          appendRun(
              BatchFilter.placeholder(log.endOffset(), end - 1, leaderEpoch(), timestampMs)
                  .bytes());
    }
    return refusal;
  }

  private @Nullable Refusal appendRun(ByteBuffer run) {
    if (!run.hasRemaining()) {
      return null;
    }
    if (log.appendCopied(run, true, () -> {}) instanceof AppendResult.Refused(Refusal refusal)) {
      return refusal;
    }
    for (RecordBatch batch : RecordBatches.in(run)) {
      replica.counts().appended(batch.recordCount(), batch.sizeInBytes());
    }
    // A write that fails at once is already rolled back.
    return log.refusal();
  }

  private void raiseStart(long offset, ImportAnswer done, Consumer<ImportAnswer> answer) {
    if (offset <= replica.startOffset(log)) {
      answer.accept(done);
      return;
    }
    deletion.deleteBefore(
        offset,
        error -> answer.accept(error == ErrorCode.NONE ? done : ImportAnswer.refused(error)));
  }

  private int leaderEpoch() {
    return commits.leadership().leaderEpoch();
  }
}
