package barnabas.replica.leader;

import barnabas.log.AppendResult;
import barnabas.log.PartitionLog;
import barnabas.log.producer.ProducerEntry;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.MissedProducers;
import barnabas.replica.model.Marker;
import barnabas.replica.model.OpenTransaction;
import barnabas.replica.model.Verifier;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Writes transaction markers on a partition leader, and admits the coordinators' own transactional
/// appends. Owned by the partition's loop.
///
/// Markers may arrive late or twice. A duplicate is written but has no effect. A marker that would
/// end a later transaction than its own is rejected.
public final class Transactions {

  private static final long NANOS_PER_MS = 1_000_000;
  private static final Refusal AWAITS_REPAIR =
      new Refusal(ErrorCode.NOT_ENOUGH_REPLICAS, "the producer state is being repaired");

  private final Loop loop;
  private final PartitionLog log;
  private final CommitTracker commits;
  private final Function<RecordBatch, AppendResult> appendOwn;
  private final Verifications verifications;
  private final LocalReplica replica;

  Transactions(
      Loop loop,
      PartitionLog log,
      CommitTracker commits,
      Function<RecordBatch, AppendResult> appendOwn,
      Verifications verifications,
      LocalReplica replica) {
    this.loop = loop;
    this.log = log;
    this.commits = commits;
    this.appendOwn = appendOwn;
    this.verifications = verifications;
    this.replica = replica;
  }

  /// See `Partition.appendMarker`.
  public void appendMarker(Marker marker, Consumer<ErrorCode> answer) {
    if (refusal() instanceof Refusal refusal) {
      answer.accept(refusal.code());
      return;
    }
    ErrorCode error = decide(marker);
    if (error == ErrorCode.NONE) {
      write(marker, answer);
    } else {
      // The sender gives up permanently, so the reason must not be undone.
      answerAt(log.endOffset(), error, answer);
    }
  }

  /// See `Partition.inTransaction`.
  public void enter(
      long producerId, short epoch, Verifier verifier, Consumer<@Nullable Refusal> then) {
    verifications.add(
        producerId,
        new Verifications.Waiting(
            epoch,
            verifier,
            () -> true,
            refusal -> then.accept(refusal != null ? refusal : decideOwn(producerId, epoch))));
  }

  /// The oldest first.
  public List<OpenTransaction> open() {
    List<OpenTransaction> open = new ArrayList<>();
    for (ProducerEntry entry : log.producers().open()) {
      long openMs = (loop.nanos() - entry.openedNanos()) / NANOS_PER_MS;
      open.add(
          new OpenTransaction(entry.producerId, entry.epoch(), entry.transactionOffset(), openMs));
    }
    return open;
  }

  private @Nullable Refusal decideOwn(long producerId, short epoch) {
    return refusal() instanceof Refusal refusal
        ? refusal
        : log.producers().decideOwn(producerId, epoch);
  }

  private @Nullable Refusal refusal() {
    return log.acceptsAppends() && new MissedProducers(replica, log).areAwaited()
        ? AWAITS_REPAIR
        : log.refusal();
  }

  private ErrorCode decide(Marker marker) {
    ProducerEntry entry = log.producers().find(marker.producerId());
    if (verifications.isLate(marker)
        || (entry != null && (hasOldEpoch(marker, entry) || beganThisEpoch(marker, entry)))) {
      return ErrorCode.INVALID_PRODUCER_EPOCH;
    }
    return entry != null && hasOldCoordinator(marker, entry)
        ? ErrorCode.TRANSACTION_COORDINATOR_FENCED
        : ErrorCode.NONE;
  }

  private static boolean hasOldEpoch(Marker marker, ProducerEntry entry) {
    return marker.producerEpoch() < entry.epoch();
  }

  /// Whether it ended the transaction before the one that is open (KIP-1228).
  private static boolean beganThisEpoch(Marker marker, ProducerEntry entry) {
    return marker.raisesEpoch()
        && entry.hasOpenTransaction()
        && marker.producerEpoch() == entry.epoch();
  }

  /// A marker that raises the producer's epoch, or follows the verification, can't be late. The
  /// stored coordinator epoch may then be another cluster's, in a topic that release 0.3 imported.
  private boolean hasOldCoordinator(Marker marker, ProducerEntry entry) {
    return marker.coordinatorEpoch() < entry.coordinatorEpoch()
        && marker.producerEpoch() <= entry.epoch()
        && !verifications.isCurrent(marker);
  }

  private void write(Marker marker, Consumer<ErrorCode> answer) {
    long producerId = marker.producerId();
    long timestampMs = marker.decidedMs() < 0 ? loop.wallMs() : marker.decidedMs();
    RecordBatch batch =
        new ControlMarker(marker.committed(), marker.coordinatorEpoch())
            .batch(producerId, marker.producerEpoch(), timestampMs);
    verifications.marked(producerId);
    switch (appendOwn.apply(batch)) {
      case AppendResult.Refused(Refusal refusal) -> answer.accept(refusal.code());
      case AppendResult.Appended(long _, long endOffset) -> {
        replica
            .listeners()
            .forEach(listener -> listener.marked(producerId, marker.committed(), endOffset));
        answerAt(
            endOffset,
            ErrorCode.NONE,
            error -> {
              if (error == ErrorCode.NONE) {
                verifications.ended(producerId, commits.highWatermark());
              }
              answer.accept(error);
            });
      }
    }
  }

  /// Calls `answer` with `error` once the high watermark has reached `end`, or with the reason why
  /// it has not.
  private void answerAt(long end, ErrorCode error, Consumer<ErrorCode> answer) {
    commits.awaitCommit(end, waited -> answer.accept(waited == ErrorCode.NONE ? error : waited));
  }
}
