package barnabas.sim.workload;

import barnabas.client.TopicPartition;
import barnabas.sim.check.SentRecord;
import barnabas.sim.check.TransactionModel;
import barnabas.sim.check.Violation;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Scenario;
import barnabas.sim.workload.TransactionRequests.Call;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import barnabas.wire.ResponseMessage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A producer that runs transactions request by request, and ends them in each of the ways in
/// [Event.Finish]. Owned by the simulation.
final class TransactorClient extends Client {
  private static final String FENCED = "a fenced producer changes nothing";
  private static final String TRUTH = "a commit's response matches its outcome";
  private static final int LATE_PERCENT = 20;
  private static final int RACE_MS = 30;

  private final Scenario.Transactor shape;
  private final SimRandomness random;
  private final RawProducer producer;
  private final ArrayDeque<Event.Transact> waiting = new ArrayDeque<>();

  /// The remaining steps of the current transaction. Each step calls [#next] when it is over.
  private final ArrayDeque<Runnable> steps = new ArrayDeque<>();

  private TransactionModel transaction = new TransactionModel("none", "");
  private Event.@Nullable Transact underWay;
  private long count;
  private long beganNanos;

  /// When the InitProducerId that fenced the last zombie was first sent, and when it succeeded.
  private long fencingNanos;

  private long fencedNanos;

  TransactorClient(WorkloadContext stage, int number, Scenario.Transactor shape) {
    super(stage, "x" + number, shape.broker());
    this.shape = shape;
    this.random = stage.world().random();
    this.producer = new RawProducer(this, TransactionRequests.fresh(node.name(), raisesEpoch()));
  }

  /// Whether nothing is in flight.
  boolean idle() {
    return underWay == null && waiting.isEmpty();
  }

  void transact(Event.Transact action) {
    loop()
        .post(
            () -> {
              waiting.add(action);
              if (underWay == null) {
                next();
              }
            });
  }

  private void next() {
    if (steps.isEmpty()) {
      Event.Transact last = underWay;
      boolean again =
          last != null
              && last.finish() == Event.Finish.COMMIT_AT_LAST
              && transaction.state() != TransactionModel.State.COMMITTED;
      underWay = again ? last : waiting.poll();
      if (underWay == null) {
        return;
      }
      plan(underWay);
    }
    steps.remove().run();
  }

  private void plan(Event.Transact action) {
    transaction =
        new TransactionModel(
            "transaction " + ++count + " of " + node.name(), producer.requests().id());
    stage.chronicle().log(() -> transaction + " begins: " + action);
    if (count == 1) {
      ask(TransactionRequests::findCoordinator);
      ask(TransactionRequests::findGroup);
    }
    if (producer.needsEpoch()) {
      steps.add(() -> producer.init(shape.timeoutMs(), this::next));
    }
    steps.add(
        () -> {
          beganNanos = loop().nanos();
          next();
        });
    for (TopicPartition partition : action.partitions()) {
      // An added partition gets a marker, even if the transaction ends before its first record.
      stage.history().topics().of(partition.topic()).takeTransactions();
      announce(requests -> requests.addPartition(partition));
      steps.add(() -> write(partition));
      if (random.chance(LATE_PERCENT)) {
        steps.add(() -> producer.sendFormer(this::next));
      }
    }
    if (action.offset()) {
      announce(TransactionRequests::addOffsets);
      steps.add(this::commitOffset);
      fetchOffset();
    }
    steps.add(() -> loop().after(action.openMs(), this::next));
    planFinish(action.finish());
    if (action.offset()) {
      fetchOffset();
    }
  }

  private void planFinish(Event.Finish finish) {
    switch (finish) {
      case COMMIT, COMMIT_AT_LAST -> steps.add(() -> commit(false));
      case COMMIT_TWICE -> steps.add(() -> commit(true));
      case COMMIT_AT_TIMEOUT -> {
        steps.add(this::awaitTimeout);
        steps.add(() -> commit(false));
      }
      case ABORT -> steps.add(() -> abort(this::next));
      case ABORT_DURING_WRITE -> race(this::abort);
      case FENCE_DURING_WRITE -> race(this::fence);
      case ZOMBIE -> steps.add(this::becomeZombie);
      case ABANDON -> steps.add(this::abandon);
    }
  }

  private void ask(Function<TransactionRequests, Call> request) {
    steps.add(() -> require(request.apply(producer.requests()), _ -> {}));
  }

  /// A step that only the older protocol has.
  private void announce(Function<TransactionRequests, Call> request) {
    if (!producer.requests().raisesEpoch()) {
      ask(request);
    }
  }

  private void fetchOffset() {
    ask(requests -> requests.fetchOffset(shape.partitions().getFirst(), random.chance(50)));
  }

  /// Goes on if a request succeeds, and gives the transaction up if not.
  private void require(Call call, Consumer<ResponseMessage> done) {
    producer.insist(
        call,
        answer -> {
          if (answer.error() == ErrorCode.NONE) {
            done.accept(answer.response());
          } else {
            steps.clear();
          }
          next();
        });
  }

  private void write(TopicPartition partition) {
    SentRecord record = record(partition);
    require(
        producer.produce(partition, record),
        response ->
            transaction.add(
                new TransactionModel.Written(
                    record,
                    partition,
                    TransactionRequests.only((ProduceResponse) response).baseOffset())));
  }

  private SentRecord record(TopicPartition partition) {
    return stage.history().send(session(), transaction, partition.topic());
  }

  private void commitOffset() {
    TopicPartition partition = shape.partitions().getFirst();
    TransactionRequests requests = producer.requests();
    require(
        requests.commitOffset(partition, count),
        _ ->
            transaction.add(
                new TransactionModel.Offset(requests.id(), partition, count, loop().nanos())));
  }

  private void awaitTimeout() {
    long leftMs = shape.timeoutMs() - (loop().nanos() - beganNanos) / 1_000_000;
    loop().after(Math.max(0, leftMs + random.nextInt(RACE_MS) - RACE_MS / 2), this::next);
  }

  private void commit(boolean twice) {
    transaction.become(TransactionModel.State.COMMIT_ASKED);
    Call call = producer.requests().end(true);
    producer.insist(
        call,
        answer -> {
          requireOutcome(answer);
          if (answer.error() == ErrorCode.NONE) {
            stage.history().committed(transaction);
            stage
                .world()
                .count(
                    (call.sender().raisesEpoch()
                            ? CoveragePoint.COMMITTED_IN_VERSION_2
                            : CoveragePoint.COMMITTED_IN_OLDER_PROTOCOL)
                        .description());
            if (twice) {
              steps.addFirst(() -> commitAgain(call));
            }
          } else if (!answer.repeated()) {
            stage.world().count(CoveragePoint.COMMIT_TOO_LATE.description());
            transaction.become(TransactionModel.State.ABORTED);
          }
          next();
        });
  }

  private void commitAgain(Call call) {
    producer.insist(
        call,
        answer -> {
          requireOutcome(answer);
          if (answer.error() == ErrorCode.NONE) {
            stage.world().count(CoveragePoint.COMMIT_REPEATED.description());
          }
          next();
        });
  }

  /// A producer that has kept to the protocol may be fenced or expired, and nothing else
  /// (KAFKA-20785).
  private void requireOutcome(RawProducer.Answer answer) {
    if (answer.error() == ErrorCode.INVALID_TXN_STATE
        && isLostByCoordinator(beganNanos, loop().nanos())) {
      return;
    }
    switch (answer.error()) {
      case NONE, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_ID_MAPPING -> {}
      default -> throw new Violation(TRUTH, transaction + " gets " + answer.error());
    }
  }

  private boolean isLostByCoordinator(long fromNanos, long toNanos) {
    return stage.history().losses().ofTransactionalId(transaction.transactionalId()).stream()
        .anyMatch(loss -> loss.overlaps(fromNanos, toNanos));
  }

  private void abort(Runnable then) {
    transaction.become(TransactionModel.State.ABORTED);
    producer.insist(producer.requests().end(false), _ -> then.run());
  }

  /// Another producer starts with the same transactional id.
  private void fence(Runnable then) {
    transaction.become(TransactionModel.State.ABORTED);
    producer.restart(producer.requests().id(), raisesEpoch());
    producer.init(shape.timeoutMs(), then);
  }

  /// One more batch arrives shortly before, during or after the transaction's end.
  private void race(Consumer<Runnable> end) {
    TopicPartition partition = anyPartition();
    announce(requests -> requests.addPartition(partition));
    steps.add(
        () -> {
          Call late = producer.produce(partition, record(partition));
          if (!late.sender().raisesEpoch()) {
            // If the batch is left hanging, this commit brings it to light.
            waiting.addFirst(
                new Event.Transact(0, List.of(partition), false, 0, Event.Finish.COMMIT));
          }
          loop().after(random.nextInt(RACE_MS), () -> end.accept(this::next));
          loop()
              .after(
                  random.nextInt(RACE_MS),
                  () ->
                      producer.sendAside(
                          late,
                          error -> {
                            if (error != ErrorCode.NONE && !error.retriable()) {
                              stage.world().count(CoveragePoint.LATE_BATCH_REFUSED.description());
                            }
                            next();
                          }));
        });
    // The first of the two to be over takes this step, the second goes on.
    steps.add(() -> {});
  }

  private void becomeZombie() {
    TransactionRequests zombie = producer.requests();
    TopicPartition partition = anyPartition();
    List<Call> calls =
        List.of(
            zombie.addPartition(partition),
            producer.produce(partition, record(partition)),
            zombie.commitOffset(shape.partitions().getFirst(), count),
            zombie.end(true));
    calls.forEach(call -> steps.add(() -> sendFenced(call)));
    fencingNanos = loop().nanos();
    fence(
        () -> {
          fencedNanos = loop().nanos();
          next();
        });
  }

  /// A coordinator accepts a fenced producer only if it has lost the InitProducerId. A partition
  /// also does if the transaction was lost, because it then gets no marker.
  private boolean mayBeUnfenced(Call call) {
    return switch (call.request().apiKey()) {
      case ADD_PARTITIONS_TO_TXN, END_TXN -> isLostByCoordinator(fencingNanos, fencedNanos);
      default -> isLostByCoordinator(beganNanos, loop().nanos());
    };
  }

  private void sendFenced(Call call) {
    producer.sendAside(
        call,
        error -> {
          if (error == ErrorCode.NONE && !mayBeUnfenced(call)) {
            throw new Violation(
                FENCED, "%s of %s succeeds".formatted(call.request().apiKey(), call.sender()));
          }
          if (!error.retriable()) {
            stage.world().count(CoveragePoint.ZOMBIE_REFUSED.description());
          }
          next();
        });
  }

  private void abandon() {
    stage.world().count(CoveragePoint.TRANSACTION_ABANDONED.description());
    producer.restart(node.name() + "-" + count, raisesEpoch());
    next();
  }

  private boolean raisesEpoch() {
    return random.chance(shape.version2Percent());
  }

  private TopicPartition anyPartition() {
    return shape.partitions().get(random.nextInt(shape.partitions().size()));
  }
}
