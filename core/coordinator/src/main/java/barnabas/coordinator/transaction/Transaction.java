package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.wire.ErrorCode;
import barnabas.world.Invariant;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The stored state of a transactional id: its producer and its latest transaction.
///
/// @param producer the current id and epoch; while the transaction is prepared, those of its
///   markers
/// @param previous the same client's id and epoch before the last bump, so that it can retry its
///   request or recover from a timeout; NONE if another client has fenced it, and once the next
///   transaction begins
/// @param nextProducerId the id to use after the markers, if the id changes; otherwise -1
/// @param partitions sorted; empty unless the transaction is open
/// @param startMs when the transaction began, -1 if none has
/// @param raisesEpoch whether the client uses transaction.version 2
/// @param imported the id and epoch of its last commit in the cluster that this one has followed as
///   a standby, or NONE
record Transaction(
    ProducerIdentity producer,
    ProducerIdentity previous,
    long nextProducerId,
    int timeoutMs,
    TransactionState state,
    List<PartitionName> partitions,
    long startMs,
    long updatedMs,
    boolean raisesEpoch,
    ProducerIdentity imported) {
  /// The last epoch that a client gets. One more is left for the markers that fence it.
  static final short CLIENT_EPOCH_MAX = Short.MAX_VALUE - 1;

  static final long NO_ID = -1;

  /// An id that no producer has used in this cluster. Its epoch is exhausted, so that release 0.5
  /// also gives the first producer a new producer id.
  static final Transaction UNUSED =
      new Transaction(
          new ProducerIdentity(NO_ID, CLIENT_EPOCH_MAX),
          ProducerIdentity.NONE,
          NO_ID,
          0,
          TransactionState.EMPTY,
          List.of(),
          -1,
          0,
          false,
          ProducerIdentity.NONE);

  /// With a producer that has just got its identity.
  Transaction started(ProducerIdentity given, ProducerIdentity had, int newTimeoutMs, long nowMs) {
    return new Transaction(
        given,
        had,
        NO_ID,
        newTimeoutMs,
        TransactionState.EMPTY,
        List.of(),
        -1,
        nowMs,
        false,
        imported);
  }

  /// With another imported commit, which takes the place of a completed transaction.
  Transaction withImported(ProducerIdentity commit, long nowMs) {
    TransactionState kept = state.isOpen() ? state : TransactionState.EMPTY;
    return new Transaction(
        producer,
        previous,
        NO_ID,
        timeoutMs,
        kept,
        partitions,
        startMs,
        nowMs,
        raisesEpoch,
        commit);
  }

  /// False if the id has only an imported commit.
  boolean hasProducer() {
    return producer.id() != NO_ID;
  }

  /// Whether raising the epoch takes a new producer id.
  boolean isExhausted() {
    return producer.epoch() >= CLIENT_EPOCH_MAX;
  }

  /// The producer with its next epoch.
  ProducerIdentity raised() {
    Invariant.ordered(producer.epoch(), CLIENT_EPOCH_MAX, "an epoch must be left", this);
    return new ProducerIdentity(producer.id(), (short) (producer.epoch() + 1));
  }

  /// The id and epoch for the next transaction.
  ProducerIdentity successor() {
    return nextProducerId == NO_ID ? producer : new ProducerIdentity(nextProducerId, (short) 0);
  }

  /// Whether this was the client's id and epoch before the last bump.
  boolean wasRaisedFrom(ProducerIdentity claimed) {
    return claimed.id() >= 0 && claimed.equals(previous);
  }

  /// Why a client may not act for this id; NONE if it may.
  ErrorCode fencing(ProducerIdentity claimed) {
    if (!hasProducer()) {
      return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
    }
    if (claimed.equals(successor())) {
      return ErrorCode.NONE;
    }
    return claimed.id() == producer.id() || wasRaisedFrom(claimed)
        ? ErrorCode.PRODUCER_FENCED
        : ErrorCode.INVALID_PRODUCER_ID_MAPPING;
  }

  /// Whether it is ongoing and has all these partitions.
  boolean includes(List<PartitionName> wanted) {
    for (PartitionName partition : wanted) {
      if (Collections.binarySearch(partitions, partition) < 0) {
        return false;
      }
    }
    return state == TransactionState.ONGOING;
  }

  /// With more partitions. Begins a transaction if none is ongoing.
  Transaction with(List<PartitionName> added, boolean raising, long nowMs) {
    SortedSet<PartitionName> all = new TreeSet<>(partitions);
    all.addAll(added);
    long beganMs = state == TransactionState.ONGOING ? startMs : nowMs;
    return new Transaction(
        producer,
        ProducerIdentity.NONE,
        NO_ID,
        timeoutMs,
        TransactionState.ONGOING,
        List.copyOf(all),
        beganMs,
        nowMs,
        raising,
        imported);
  }

  /// With its outcome decided.
  Transaction prepared(boolean committed, boolean raising, long nowMs) {
    TransactionState decided =
        committed ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT;
    long beganMs = state == TransactionState.ONGOING ? startMs : nowMs;
    return new Transaction(
        producer,
        ProducerIdentity.NONE,
        NO_ID,
        timeoutMs,
        decided,
        partitions,
        beganMs,
        nowMs,
        raising,
        imported);
  }

  /// With the next epoch, so that the markers fence everything sent with the current one.
  ///
  /// @param client the client that may continue with the new epoch, or NONE
  /// @param spareId the producer id after the markers, or NO_ID to keep the id
  Transaction withRaisedEpoch(ProducerIdentity client, long spareId) {
    Invariant.check(state.isPrepared(), "the outcome must be decided", this);
    Invariant.check(spareId != NO_ID || !isExhausted(), "the last epoch must have a next id", this);
    return new Transaction(
        raised(),
        client,
        spareId,
        timeoutMs,
        state,
        partitions,
        startMs,
        updatedMs,
        raisesEpoch,
        imported);
  }

  /// Aborted by the coordinator. The parameters are those of [#withRaisedEpoch].
  Transaction fenced(ProducerIdentity client, long spareId, long nowMs) {
    return prepared(false, raisesEpoch, nowMs).withRaisedEpoch(client, spareId);
  }

  /// With all markers written.
  Transaction completed(long nowMs) {
    TransactionState complete =
        state.isDecided(true) ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT;
    return new Transaction(
        successor(),
        previous,
        NO_ID,
        timeoutMs,
        complete,
        List.of(),
        startMs,
        nowMs,
        raisesEpoch,
        imported);
  }
}
