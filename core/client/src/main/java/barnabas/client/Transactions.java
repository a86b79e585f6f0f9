package barnabas.client;

import barnabas.wire.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The transaction state machine of a producer with a `transactional.id` (KIP-98). Owned by the
/// producer's loop, where every method is called, one call at a time.
///
/// A request is retried until `max.block.ms` expires. After a failure, [#state] shows what to do. A
/// call that is invalid in the current state fails and changes nothing.
///
/// With `transaction.version` 2 (KIP-890), writing to a partition adds it, and each commit or abort
/// bumps the epoch. With the older protocol this class adds the partitions, and requests an epoch
/// bump (KIP-360) after an abort or a retry, so that a delayed duplicate cannot affect the next
/// transaction.
public final class Transactions {

  private final TransactionCalls calls;
  private final Producer producer;

  /// The partitions that may be written to in this transaction.
  private final TreeSet<TopicPartition> added = new TreeSet<>();

  /// The partitions that have acknowledged a batch in the transaction.
  private final TreeSet<TopicPartition> written = new TreeSet<>();

  /// Saves a lookup for each record of a batch.
  private @Nullable TopicPartition lastWritten;

  private @Nullable Watched lastWatched;

  private State state = State.READY;
  private Identity identity = Identity.NONE;
  private @Nullable Reply<Identity> caller;

  /// Why this transaction can't commit, or why the producer has failed.
  private @Nullable Problem problem;

  private boolean epochDue = true;

  /// Whether a broker may know of this transaction.
  private boolean announced;

  private boolean adding;
  private boolean committing;
  private boolean abortDue;
  private boolean inDoubt;

  Transactions(TransactionCalls calls, Producer producer) {
    this.calls = calls;
    this.producer = producer;
  }

  /// The current state, which determines the valid calls.
  public State state() {
    return caller == null ? state : State.BUSY;
  }

  /// Whether the last commit may have happened although it was not confirmed.
  public boolean inDoubt() {
    return inDoubt;
  }

  /// Acquires the transactional id: fences earlier producers and ends their transaction. The first
  /// [#begin] does that too.
  public void init(Reply<Identity> outcome) {
    if (accepts(outcome, State.READY)) {
      identify(State.READY);
    }
  }

  /// Begins a transaction. Records can be sent once the call has completed.
  public void begin(Reply<Identity> outcome) {
    if (accepts(outcome, State.READY)) {
      identify(State.OPEN);
    }
  }

  /// Adds offsets to the transaction: they are committed if it commits.
  ///
  /// @param member [Consumer#groupMember] while the consumer had these partitions
  public void sendOffsets(
      GroupMember member, Map<TopicPartition, CommittedOffset> offsets, Reply<Identity> outcome) {
    if (!accepts(outcome, State.OPEN)) {
      return;
    }
    if (offsets.isEmpty()) {
      answer();
    } else if (member.generation() == GroupMember.NOT_JOINED) {
      refuse(ErrorCode.UNKNOWN_MEMBER_ID, "the consumer is not in group " + member.groupId());
    } else {
      announced = true;
      calls.commitOffsets(identity, member, offsets, Reply.of(_ -> answer(), this::refuse));
    }
  }

  /// Waits for the transaction's records, and commits if all were delivered.
  public void commit(Reply<Identity> outcome) {
    if (accepts(outcome, State.OPEN, State.IN_DOUBT)) {
      committing = true;
      producer.flush(this::commitFlushed);
    }
  }

  /// Aborts the transaction, if there is one. Its records that are not delivered yet fail.
  public void abort(Reply<Identity> outcome) {
    if (!accepts(outcome, State.READY, State.OPEN, State.ABORT_NEEDED)) {
      return;
    }
    if (state == State.READY) {
      answer();
    } else {
      requireAbort(ErrorCode.TRANSACTION_ABORTABLE, "the transaction is aborted");
      abortDue = true;
      producer.drainSoon();
    }
  }

  /// Marks the open transaction as abort-only, unless [#commit] was already called.
  public void requireAbort(ErrorCode code, String message) {
    if (state == State.OPEN && !committing) {
      note(code, message);
    }
  }

  /// Why no record is taken now, or null.
  @Nullable Problem refusal() {
    return state == State.OPEN && !committing ? null : misfit();
  }

  /// Why records that were taken are not to be sent any more, or null.
  @Nullable Problem problem() {
    return problem;
  }

  /// The same delivery, whose failure keeps the transaction from committing.
  Delivery watching(Delivery delivery) {
    // The records of a bulk send share their callback.
    if (lastWatched == null || lastWatched.delivery != delivery) {
      lastWatched = new Watched(delivery);
    }
    return lastWatched;
  }

  /// Adds the partitions that have records to send to the transaction.
  void add(Collection<ProducerPartition> partitions) {
    if (adding || state != State.OPEN) {
      return;
    }
    List<ProducerPartition> fresh =
        partitions.stream().filter(one -> one.hasWaiting() && !added.contains(one.name)).toList();
    if (fresh.isEmpty()) {
      return;
    }
    announced = true;
    fresh.forEach(one -> one.writeAs(identity.producerId(), identity.producerEpoch()));
    List<TopicPartition> names = fresh.stream().map(one -> one.name).toList();
    if (calls.raisesEpochs()) {
      added.addAll(names);
      return;
    }
    adding = true;
    calls.addPartitions(
        identity,
        names,
        Reply.of(
            _ -> {
              adding = false;
              added.addAll(names);
              producer.drainSoon();
            },
            (code, message) -> {
              adding = false;
              note(code, message);
            }));
  }

  /// How many batches of a partition may be in flight. The first travels alone: a broker may refuse
  /// it while it ends the transaction before, and then take the second.
  int inFlightMax(TopicPartition partition, int usual) {
    if (problem != null || !added.contains(partition)) {
      return 0;
    }
    return written.contains(partition) ? usual : 1;
  }

  /// Whether this transaction has the protocol of `transaction.version` 2.
  boolean raisesEpochs() {
    return calls.raisesEpochs();
  }

  /// Called when the producer has failed its records because of [#problem], and none is in flight.
  void emptied() {
    if (!abortDue || adding) {
      return;
    }
    abortDue = false;
    if (announced && state != State.FAILED) {
      epochDue |= !calls.raisesEpochs();
      calls.end(identity, false, () -> {}, Reply.of(this::ended, this::notAborted));
    } else {
      ended(identity);
    }
  }

  /// The producer's connections are about to end.
  void close() {
    calls.close();
    fail(ErrorCode.NETWORK_EXCEPTION, "the producer is closed");
    answer();
  }

  private boolean accepts(Reply<Identity> outcome, State... fitting) {
    if (List.of(fitting).contains(state())) {
      caller = outcome;
      return true;
    }
    Problem why = misfit();
    outcome.failed(why.code(), why.message());
    return false;
  }

  private Problem misfit() {
    if (problem != null) {
      return problem;
    }
    return new Problem(
        ErrorCode.INVALID_TXN_STATE,
        switch (state()) {
          case READY -> "no transaction is open: begin one first";
          case OPEN -> "a transaction is open: commit or abort it first";
          case IN_DOUBT -> "the transaction may have committed: commit again to find out";
          case BUSY, ABORT_NEEDED, FAILED -> "the previous call has not completed yet";
        });
  }

  private void identify(State next) {
    if (!epochDue && !calls.needsEpoch()) {
      state = next;
      answer();
      return;
    }
    epochDue = true;
    calls.init(
        identity,
        Reply.of(
            given -> {
              identity = given;
              epochDue = false;
              state = next;
              answer();
            },
            (code, message) -> {
              if (!leavesOpen(code)) {
                fail(code, message);
              }
              report(code, message);
            }));
  }

  private void commitFlushed() {
    if (problem != null) {
      answer();
    } else if (!announced) {
      ended(identity);
    } else {
      inDoubt = true;
      Runnable repeated = () -> state = State.IN_DOUBT;
      calls.end(identity, true, repeated, Reply.of(this::ended, this::notCommitted));
    }
  }

  /// An error proves that there was no commit only if this was the first attempt.
  private void notCommitted(ErrorCode code, String message) {
    if (leavesOpen(code)) {
      state = State.IN_DOUBT;
      report(code, message + "; the transaction may have committed: commit again to find out");
    } else if (state == State.IN_DOUBT) {
      fail(code, message + "; an earlier attempt may have committed the transaction");
      answer();
    } else {
      inDoubt = false;
      refuse(code, message);
    }
  }

  private void notAborted(ErrorCode code, String message) {
    if (code == ErrorCode.INVALID_TXN_STATE || code == ErrorCode.INVALID_PRODUCER_EPOCH) {
      // The coordinator does not know the transaction, or has aborted it. The request for the next
      // epoch shows whether this producer may continue.
      epochDue = true;
      ended(identity);
      return;
    }
    if (!leavesOpen(code)) {
      fail(code, message);
    }
    report(code, message);
  }

  private void ended(Identity next) {
    if (state != State.FAILED) {
      identity = next;
      state = State.READY;
      problem = null;
      announced = false;
      committing = false;
      inDoubt = false;
      added.clear();
      written.clear();
      lastWritten = null;
    }
    answer();
  }

  private void refuse(ErrorCode code, String message) {
    note(code, message);
    answer();
  }

  /// Records a failure in the transaction. Only the first one is reported.
  private void note(ErrorCode code, String message) {
    if (isFatal(code)) {
      fail(code, message);
    } else if (problem == null) {
      problem = new Problem(code, message);
      state = State.ABORT_NEEDED;
    }
    producer.drainSoon();
  }

  private void fail(ErrorCode code, String message) {
    if (state != State.FAILED) {
      state = State.FAILED;
      problem = new Problem(code, message);
    }
  }

  /// Completes the current call, with the stored error if there is one.
  private void answer() {
    if (problem != null) {
      report(problem.code(), problem.message());
    } else if (caller != null) {
      Reply<Identity> reported = caller;
      caller = null;
      reported.answered(identity);
    }
  }

  private void report(ErrorCode code, String message) {
    Reply<Identity> reported = caller;
    caller = null;
    if (reported != null) {
      reported.failed(code, message);
    }
  }

  /// Whether the request may have taken effect, and can be retried.
  private static boolean leavesOpen(ErrorCode code) {
    return Retrying.isRetriable(code) || code == ErrorCode.UNKNOWN_SERVER_ERROR;
  }

  private static boolean isFatal(ErrorCode code) {
    return code == ErrorCode.PRODUCER_FENCED
        || code == ErrorCode.INVALID_PRODUCER_ID_MAPPING
        || code == ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
        || code == ErrorCode.CLUSTER_AUTHORIZATION_FAILED
        || code == ErrorCode.UNSUPPORTED_VERSION;
  }

  /// The transaction state of a producer.
  public enum State {
    /// No transaction is open.
    READY,
    /// Records and offsets can be sent.
    OPEN,
    /// A call has not completed yet.
    BUSY,
    /// The transaction will never commit. Abort it, again if that fails.
    ABORT_NEEDED,
    /// A commit was not confirmed and may have happened. Commit again.
    IN_DOUBT,
    /// The producer is fenced, closed or has had a fatal error. Only a new producer can continue.
    FAILED
  }

  /// A producer id and epoch. The result of a call is the identity that is valid after it.
  public record Identity(long producerId, short producerEpoch) {
    static final Identity NONE = new Identity(-1, (short) -1);
  }

  /// A stored error.
  record Problem(ErrorCode code, String message) {}

  /// A callback that also notes the outcome for the transaction.
  private final class Watched implements Delivery {
    private final Delivery delivery;

    Watched(Delivery delivery) {
      this.delivery = delivery;
    }

    @Override
    public void delivered(TopicPartition partition, long offset) {
      if (!partition.equals(lastWritten)) {
        lastWritten = partition;
        written.add(partition);
      }
      delivery.delivered(partition, offset);
    }

    @Override
    public void failed(ErrorCode code, String message) {
      note(code, message);
      delivery.failed(code, message);
    }
  }
}
