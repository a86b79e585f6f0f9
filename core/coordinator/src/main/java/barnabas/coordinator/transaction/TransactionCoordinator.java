package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.Coordinator;
import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.engine.Engine;
import barnabas.coordinator.engine.EventLog;
import barnabas.coordinator.engine.MachineCommand;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.membership.Timers;
import barnabas.log.retention.TrustedClock;
import barnabas.replica.model.Verified;
import barnabas.wire.ErrorCode;
import barnabas.wire.ImportCommitsRequest.ImportedCommit;
import barnabas.wire.Refusal;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The transaction coordinator of one `__transaction_state` partition. Owned by that partition's
/// loop; every method is called there.
///
/// Every response is delivered once, on the loop, possibly before the call returns. A request that
/// arrives while markers are in flight waits for them, which is faster than a client retry. The
/// caller checks authorization and that partitions exist.
public final class TransactionCoordinator implements Coordinator {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionCoordinator.class);

  /// The limit on responses that wait for a commit; further requests are rejected.
  private static final int HELD_MAX = 100_000;

  private static final long ABORT_AGAIN_MS = 1_000;

  private final Loop loop;
  private final Shared shared;
  private final EventLog<TransactionEvent> log;
  private final Engine<StoredTransactions, TransactionEvent> engine;
  private final TransactionContext context;
  private final MarkerWrites markers;
  private final DecisionPause pause;
  private final IdExpiry expiry;
  private final CommitImports imports;
  private final TransactionDescriptions descriptions;

  /// One for each ongoing transaction.
  private final Map<String, Loop.Timer> timeouts = new LinkedHashMap<>();

  /// The loaded producer ids, if their later epochs may be lost. Partitions would take the batches
  /// of a reused epoch for duplicates, so the next epoch bump replaces such an id.
  private Set<Long> outdatedProducerIds = Set.of();

  private long timedOut;

  /// Whether the last abort has not been committed. A full disk undoes it and has the state loaded
  /// again, so the next must not follow at once.
  private boolean abortUnconfirmed;

  /// The dependencies shared by all transaction coordinators of a loop.
  public record Shared(
      TransactionSettings settings,
      TransactionMemory memory,
      TrustedClock clock,
      ProducerIds producerIds,
      MarkerDestination.Finder destinations,
      TransactionLink link) {}

  /// @param name names it in logs
  /// @param coordinatorEpoch the leader epoch of its partition
  public TransactionCoordinator(
      String name,
      Loop loop,
      Shared shared,
      IntSupplier coordinatorEpoch,
      EventLog<TransactionEvent> log) {
    this.loop = loop;
    this.shared = shared;
    this.log = log;
    engine = new Engine<>(new StoredTransactions(shared.memory()), log, HELD_MAX);
    context = new TransactionContext(name, loop, engine);
    markers = new MarkerWrites(context, shared.destinations(), shared.link(), coordinatorEpoch);
    pause = new DecisionPause(context, markers);
    expiry = new IdExpiry(context, shared.settings(), shared.clock());
    imports = new CommitImports(context, expiry);
    descriptions = new TransactionDescriptions(context, markers);
  }

  @Override
  public void load(Consumer<@Nullable Refusal> loaded) {
    lost(new Refusal(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "the state is being loaded"));
    engine.load(
        refusal -> {
          if (refusal == null) {
            resume();
          } else {
            LOG.warn("{}: failed to load transactions: {}", context.name(), refusal.reason());
          }
          loaded.accept(refusal);
        });
  }

  /// Resumes the transactions that were open.
  private void resume() {
    expiry.begin();
    Map<String, Transaction> all = context.stored().all();
    List<String> open =
        all.entrySet().stream()
            .filter(each -> each.getValue().state().isOpen())
            .map(Map.Entry::getKey)
            .toList();
    if (!all.isEmpty()) {
      LOG.info(
          "{}: transactional ids loaded: {} ({} with an open transaction)",
          context.name(),
          all.size(),
          open.size());
    }
    outdatedProducerIds =
        log.mayHaveLostEvents()
            ? all.values().stream().map(each -> each.successor().id()).collect(Collectors.toSet())
            : Set.of();
    // An ongoing transaction may have lost records or partitions, so it must not commit.
    boolean mayLackRecords = log.predatesLoss();
    for (String id : open) {
      if (mayLackRecords
          && find(id) instanceof Transaction known
          && known.state() == TransactionState.ONGOING) {
        abort(id, known, true, "an unclean election or a recovery may have lost a part of it");
      } else {
        follow(id);
      }
    }
  }

  @Override
  public boolean isOpen() {
    loop.requireCurrent();
    return engine.isOpen();
  }

  @Override
  public void committed(long offset) {
    loop.requireCurrent();
    engine.committed(offset);
  }

  @Override
  public void marked(long producerId, boolean committed, long endOffset) {
    loop.requireCurrent();
    engine.marked(producerId, committed, endOffset);
  }

  @Override
  public void lost(Refusal refusal) {
    loop.requireCurrent();
    expiry.end();
    timeouts.values().forEach(Loop.Timer::cancel);
    timeouts.clear();
    markers.drop();
    engine.lost(refusal);
    pause.release();
  }

  /// Reports that partitions have new leaders, or were deleted.
  public void followLeaders() {
    loop.requireCurrent();
    markers.followLeaders();
  }

  /// Gives a producer its id and epoch, fences all earlier producers, and aborts their open
  /// transaction.
  ///
  /// @param claimed the producer's current id and epoch; NONE if it has just started
  public void initProducer(
      String id, ProducerIdentity claimed, int timeoutMs, Consumer<ProducerResult> answer) {
    if (timeoutMs <= 0 || timeoutMs > shared.settings().timeoutMaxMs()) {
      answer.accept(ProducerResult.refused(ErrorCode.INVALID_TRANSACTION_TIMEOUT));
      return;
    }
    if (isOpen() && find(id) == null && context.stored().isFullOfIds()) {
      expiry.makeSpace();
    }
    Transaction before = find(id);
    init(
        id,
        claimed,
        timeoutMs,
        first -> {
          if (before != null
              && before.state() == TransactionState.ONGOING
              && first.error() == ErrorCode.CONCURRENT_TRANSACTIONS) {
            LOG.info(
                "{}: aborting the open transaction of {}, since a new producer has taken over that id",
                context.nameOf(id),
                before.producer());
            loop.atTurnEnd(() -> init(id, claimed, timeoutMs, answer));
          } else {
            answer.accept(first);
          }
        });
  }

  private void init(
      String id, ProducerIdentity claimed, int timeoutMs, Consumer<ProducerResult> answer) {
    afterCompletion(
        id,
        () -> {
          boolean renewsId = (claimed.id() < 0 && isRetired(id)) || needsNewId(id);
          submitWithSpareId(
              id,
              renewsId || (isOpen() && find(id) == null && context.stored().hasSpaceForId()),
              spareId -> new InitProducer(id, claimed, timeoutMs, spareId, renewsId, loop.wallMs()),
              answer);
        });
  }

  /// Confirms that partitions belong to a transaction, or adds them.
  public void verify(Verification wanted, Consumer<Verified> answer) {
    String id = wanted.transactionalId();
    afterCompletion(
        id,
        () -> {
          // Not before the offset that earlier markers carry, and before that of this
          // transaction's.
          long at = engine.endOffset();
          AddPartitions add = new AddPartitions(wanted, loop.wallMs());
          submit(
              id,
              stored -> confirmedIfRefused(add.decide(stored)),
              error -> error,
              error ->
                  answer.accept(error == ErrorCode.NONE ? new Verified(null, at) : refused(error)));
        });
  }

  /// The answer to a verification that fails.
  public static Verified refused(ErrorCode error) {
    String reason =
        Objects.requireNonNullElse(fault(error), "the transaction can't be verified now: " + error);
    return new Verified(new Refusal(error, reason), -1);
  }

  /// The message for an error that retrying cannot fix; null for a retriable one.
  public static @Nullable String fault(ErrorCode error) {
    return switch (error) {
      case PRODUCER_FENCED ->
          "the transaction has ended or timed out, or a newer producer has its transactional id";
      case INVALID_PRODUCER_ID_MAPPING ->
          "the transactional id has expired, or belongs to another producer";
      case TRANSACTION_ABORTABLE -> "the partition was not added to the transaction";
      case INVALID_TXN_STATE ->
          "there is no open transaction, or it has already ended with the opposite result";
      case INVALID_TRANSACTION_TIMEOUT ->
          "transaction.timeout.ms is not between 1 and transaction.max.timeout.ms";
      default -> null;
    };
  }

  /// Commits or aborts a transaction. The response waits for the markers too, so that the producer
  /// can read what it has committed.
  ///
  /// @param raisesEpoch whether the client uses transaction.version 2
  public void end(
      String id,
      ProducerIdentity claimed,
      boolean committed,
      boolean raisesEpoch,
      Consumer<ProducerResult> answer) {
    afterCompletion(
        id,
        () ->
            submitWithSpareId(
                id,
                raisesEpoch && needsNewId(id),
                spareId ->
                    new EndTransaction(id, claimed, committed, raisesEpoch, spareId, loop.wallMs()),
                decided -> markers.afterMarkers(id, () -> answer.accept(decided))));
  }

  /// Stores the last commits of a standby's source.
  ///
  /// @param forgetsAll whether all ids are removed first. Ongoing transactions are aborted, and the
  ///   answer is a retriable error until they are complete
  public void importCommits(
      boolean forgetsAll, List<ImportedCommit> commits, Consumer<ErrorCode> answer) {
    ErrorCode error = isOpen() ? ErrorCode.NONE : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    if (error == ErrorCode.NONE && forgetsAll) {
      abortOngoing("the cluster becomes a standby");
      error = imports.forgetAll();
    }
    ErrorCode result = error == ErrorCode.NONE ? imports.store(commits) : error;
    context.submit(_ -> confirmed(Decision.answer(result)), refusal -> refusal, answer);
  }

  private void abortOngoing(String reason) {
    for (String id : List.copyOf(timeouts.keySet())) {
      if (find(id) instanceof Transaction known && known.state() == TransactionState.ONGOING) {
        Timers.cancel(timeouts.get(id));
        abort(id, known, true, reason);
      }
    }
  }

  public DecisionPause pause() {
    loop.requireCurrent();
    return pause;
  }

  /// Answers administrators.
  public TransactionDescriptions descriptions() {
    loop.requireCurrent();
    return descriptions;
  }

  /// A snapshot of the transactions, including uncommitted changes.
  public TransactionSnapshot snapshot() {
    List<String> ids = new ArrayList<>(timeouts.keySet());
    ids.addAll(markers.ids());
    List<TransactionSnapshot.Open> open = new ArrayList<>();
    for (String id : ids) {
      Transaction known = Objects.requireNonNull(find(id));
      open.add(
          new TransactionSnapshot.Open(
              id,
              known.producer().id(),
              known.state().kafkaName,
              known.startMs(),
              known.timeoutMs()));
    }
    return new TransactionSnapshot(
        context.stored().all().size(),
        markers.committedCount(),
        markers.abortedCount(),
        timedOut,
        open);
  }

  /// The state of an id; none while the state is being loaded.
  private @Nullable Transaction find(String id) {
    return isOpen() ? context.stored().find(id) : null;
  }

  /// Topics that release 0.3 imported may have another cluster's epochs for such a producer id.
  private boolean isRetired(String id) {
    Transaction known = find(id);
    return known != null
        && !known.state().isOpen()
        && shared.producerIds().isRetired(known.producer().id());
  }

  private boolean needsNewId(String id) {
    return find(id) instanceof Transaction known
        && (known.isExhausted() || outdatedProducerIds.contains(known.successor().id()));
  }

  /// Runs a task once the id's last transaction is complete, or when that takes too long.
  private void afterCompletion(String id, Runnable task) {
    loop.requireCurrent();
    markers.afterMarkers(
        id,
        () -> {
          markers.complete(id);
          task.run();
        });
  }

  /// Submits a command that may hand out a new producer id.
  ///
  /// @param needed whether it would on the state as it is now
  private void submitWithSpareId(
      String id,
      boolean needed,
      LongFunction<MachineCommand<StoredTransactions, TransactionEvent, ProducerResult>> command,
      Consumer<ProducerResult> answer) {
    if (!needed) {
      submit(
          id,
          stored -> confirmed(command.apply(Transaction.NO_ID).decide(stored)),
          ProducerResult::refused,
          answer);
      return;
    }
    shared
        .producerIds()
        .take(
            spare -> {
              if (spare.error() == ErrorCode.NONE) {
                loop.atTurnEnd(
                    () ->
                        submit(
                            id,
                            stored ->
                                confirmed(command.apply(spare.producer().id()).decide(stored)),
                            ProducerResult::refused,
                            answer));
              } else {
                answer.accept(spare);
              }
            });
  }

  /// A partition that is verified needs no confirmation: its marker will come, from whichever
  /// coordinator.
  private Decision<TransactionEvent, ErrorCode> confirmedIfRefused(
      Decision<TransactionEvent, ErrorCode> decision) {
    return decision.answer() == ErrorCode.NONE ? decision : confirmed(decision);
  }

  /// Makes a response wait for a commit even if nothing changes. Otherwise a deposed coordinator
  /// that does not know it yet could fence the valid producer, or mistake a new commit for a retry.
  private <A> Decision<TransactionEvent, A> confirmed(Decision<TransactionEvent, A> decision) {
    return decision.events().isEmpty() && log.isReplicated()
        ? Decision.of(List.of(TransactionEvent.NOTHING), decision.answer())
        : decision;
  }

  /// The answer may come inside the call or after it: timers and markers follow in both cases.
  private <A> void submit(
      String id,
      MachineCommand<StoredTransactions, TransactionEvent, A> command,
      Function<ErrorCode, A> refused,
      Consumer<A> answer) {
    if (pause.holds(() -> submit(id, command, refused, answer))) {
      return;
    }
    context.submit(
        command,
        refused,
        given -> {
          follow(id);
          answer.accept(given);
        });
    follow(id);
  }

  /// Ensures that an ongoing transaction has a timer, and that a prepared one gets its markers.
  private void follow(String id) {
    Transaction known = find(id);
    if (known != null && known.state().isPrepared()) {
      Timers.cancel(timeouts.remove(id));
      markers.begin(id, known);
    } else if (known != null
        && known.state() == TransactionState.ONGOING
        && !timeouts.containsKey(id)) {
      long leftMs = known.startMs() + known.timeoutMs() - loop.wallMs();
      long delayMs = Math.clamp(leftMs, 0, known.timeoutMs());
      abortAfter(abortUnconfirmed ? Math.max(delayMs, ABORT_AGAIN_MS) : delayMs, id, known);
    }
  }

  private void abortAfter(long delayMs, String id, Transaction begun) {
    timeouts.put(id, loop.after(delayMs, () -> timeOut(id, begun)));
  }

  private void timeOut(String id, Transaction begun) {
    abort(id, begun, false, "it exceeded its transaction.timeout.ms of " + begun.timeoutMs());
  }

  /// @param fences whether the producer may not continue. The abort then waits for no new id, so
  ///   that no commit overtakes it
  private void abort(String id, Transaction begun, boolean fences, String reason) {
    timeouts.put(id, loop.after(ABORT_AGAIN_MS, () -> abort(id, begun, fences, reason)));
    abortUnconfirmed = true;
    submitWithSpareId(
        id,
        fences ? begun.isExhausted() : needsNewId(id),
        spareId -> new AbortOnTimeout(id, begun, fences, spareId, loop.wallMs()),
        answer -> {
          if (answer.error() == ErrorCode.NONE) {
            abortUnconfirmed = false;
            timedOut++;
            LOG.warn(
                "{}: aborted the transaction of {}: {}",
                context.nameOf(id),
                begun.producer(),
                reason);
          }
        });
  }
}
