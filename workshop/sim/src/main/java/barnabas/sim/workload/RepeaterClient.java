package barnabas.sim.workload;

import barnabas.client.TopicPartition;
import barnabas.record.BatchBuilder;
import barnabas.record.RecordBatch;
import barnabas.sim.check.SentRecord;
import barnabas.sim.check.TopicModel;
import barnabas.sim.check.Violation;
import barnabas.sim.history.Values;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Scenario;
import barnabas.wire.ErrorCode;
import barnabas.wire.InitProducerIdRequest;
import barnabas.wire.InitProducerIdResponse;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceResponse;
import barnabas.wire.ResponseMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A producer that resends acknowledged batches, like a retry after a lost response, and compares
/// the responses. It writes to partition 0 of a topic with its own producer id, and often starts
/// near the maximum epoch and sequence number. After each epoch bump, batches with the previous
/// epoch must be rejected. Owned by the simulation.
final class RepeaterClient extends Client {
  /// Brokers remember this many batches of a producer.
  private static final int REMEMBERED = 5;

  private static final short INIT_VERSION = 4;
  private static final short PRODUCE_VERSION = 9;

  private static final int VALUE_BYTES = 40;
  private static final long PAUSE_MS = 300;
  private static final short NO_EPOCH = -1;
  private static final int EPOCHS_LEFT = 8;
  private static final int SEQUENCES_LEFT = 20;
  private static final int RAISES_PERCENT = 6;
  private static final int FENCED_PERCENT = 30;

  private final int broker;
  private final TopicPartition partition;
  private final RawClient raw;
  private final ArrayDeque<Batch> answered = new ArrayDeque<>();
  private final ArrayDeque<Boolean> waiting = new ArrayDeque<>();
  private long producerId = -1;
  private short producerEpoch = NO_EPOCH;
  private @Nullable Batch fenced;
  private int nextSequence;
  private boolean busy;
  private boolean gone;

  RepeaterClient(WorkloadContext stage, int number, Scenario.Repeater shape) {
    super(stage, "d" + number, shape.broker());
    this.broker = shape.broker();
    this.partition = new TopicPartition(shape.topic(), 0);
    this.raw = rawClient();
  }

  /// Whether nothing is in flight.
  boolean idle() {
    return !busy && (gone || waiting.isEmpty());
  }

  /// Sends the next batch, or one of the last again.
  void send(boolean again) {
    loop()
        .post(
            () -> {
              waiting.add(again);
              next();
            });
  }

  private void next() {
    Boolean again = (busy || gone) ? null : waiting.poll();
    if (again == null) {
      return;
    }
    busy = true;
    SimRandomness random = stage.world().random();
    Batch stale = fenced;
    if (!again && !answered.isEmpty() && random.chance(RAISES_PERCENT)) {
      raiseEpoch();
    }
    if (producerId < 0) {
      begin(again);
    } else if (again && !answered.isEmpty()) {
      if (stale != null && random.chance(FENCED_PERCENT)) {
        sendFenced(stale);
      } else {
        repeat(List.copyOf(answered).get(random.nextInt(answered.size())));
      }
    } else {
      first(batch());
    }
  }

  /// Goes on under the next epoch, or under another id where there is none.
  private void raiseEpoch() {
    if (producerEpoch == Short.MAX_VALUE) {
      stage.world().count("a producer's epochs are exhausted");
      fenced = null;
      producerId = -1;
    } else {
      fenced = answered.peekLast();
      producerEpoch++;
      nextSequence = 0;
    }
    answered.clear();
  }

  private void sendFenced(Batch stale) {
    raw.call(
        stale.request(partition),
        PRODUCE_VERSION,
        answer -> {
          ProduceResponse.PartitionProduceResponse said = only(answer);
          if (said != null && said.errorCode() == ErrorCode.INVALID_PRODUCER_EPOCH.code()) {
            stage.world().count("a batch with a stale epoch is refused");
          } else if (said != null && said.errorCode() == 0 && !mayForget()) {
            throw new Violation(
                "a fenced producer changes nothing",
                "%s was accepted with a stale epoch".formatted(stale.record));
          }
          done();
        });
  }

  private void begin(boolean again) {
    InitProducerIdRequest request =
        InitProducerIdRequest.DEFAULT.withTransactionalId(null).withTransactionTimeoutMs(60_000);
    raw.call(
        request,
        INIT_VERSION,
        answer -> {
          if (answer instanceof InitProducerIdResponse given && given.errorCode() == 0) {
            producerId = given.producerId();
            SimRandomness random = stage.world().random();
            boolean last = random.chance(50);
            producerEpoch =
                last
                    ? (short) (Short.MAX_VALUE - random.nextInt(EPOCHS_LEFT))
                    : given.producerEpoch();
            nextSequence =
                random.chance(50) ? Integer.MAX_VALUE - random.nextInt(SEQUENCES_LEFT) : 0;
            waiting.addFirst(again);
            done();
          } else {
            later(() -> begin(again));
          }
        });
  }

  private Batch batch() {
    stage.history().topics().mayExpire(session());
    SentRecord record = stage.history().send(session(), true, partition.topic());
    BatchBuilder builder = new BatchBuilder().producer(producerId, producerEpoch, nextSequence);
    nextSequence = (nextSequence + 1) & Integer.MAX_VALUE;
    if (nextSequence == 0) {
      stage.world().count("sequence numbers wrap around");
    }

    builder.append(
        node.wallMs(), Values.key(record), Values.of(record, VALUE_BYTES), Values.headers(record));
    RecordBatch built = builder.build();
    return new Batch(record, built.bytes().slice(), -1, brokerStarts());
  }

  /// Retries until the batch is acknowledged, since the outcome of a failed attempt is unknown.
  private void first(Batch batch) {
    // Any broker may be a deposed leader, which lacks the later batches. Real clients don't return
    // to an earlier leader epoch.
    boolean toAnyBroker = !raw.routes().knows(batch.request(partition));
    raw.call(
        batch.request(partition),
        PRODUCE_VERSION,
        answer -> {
          ProduceResponse.PartitionProduceResponse said = only(answer);
          ErrorCode code =
              said == null ? ErrorCode.NETWORK_EXCEPTION : ErrorCode.of(said.errorCode());
          if (said != null && code == ErrorCode.NONE) {
            stage.history().acknowledged(batch.record, partition, said.baseOffset());
            answered.addLast(
                new Batch(batch.record, batch.bytes, said.baseOffset(), brokerStarts()));
            if (answered.size() > REMEMBERED) {
              answered.removeFirst();
            }
            done();
          } else if (code.retriable()
              || (toAnyBroker && code == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)) {
            later(() -> first(batch));
          } else {
            giveUp(code);
          }
        });
  }

  private void repeat(Batch batch) {
    TopicModel topic = stage.history().topics().of(partition.topic());
    if (topic.wasElectedUncleanly(partition.partition())) {
      stage.history().topics().mayRepeat(session());
    }
    raw.call(
        batch.request(partition),
        PRODUCE_VERSION,
        answer -> {
          ProduceResponse.PartitionProduceResponse said = only(answer);
          if (said != null && said.errorCode() == 0) {
            count(batch);
            if (said.baseOffset() != batch.offset && !mayForget()) {
              throw new Violation(
                  "no duplicate with idempotence",
                  "%s was at offset %d, but its retry was acknowledged at %d"
                      .formatted(batch.record, batch.offset, said.baseOffset()));
            }
          } else if (said != null && !ErrorCode.of(said.errorCode()).retriable() && !mayForget()) {
            throw new Violation(
                "no duplicate with idempotence",
                "a retry of %s failed with %s"
                    .formatted(batch.record, ErrorCode.of(said.errorCode())));
          }
          done();
        });
  }

  private void count(Batch batch) {
    stage.world().count(CoveragePoint.DUPLICATE_ANSWERED.description());
    if (batch.brokerStarts < brokerStarts()) {
      stage.world().count(CoveragePoint.DUPLICATE_ANSWERED_AFTER_RESTART.description());
    }
  }

  private int brokerStarts() {
    return stage.cluster().broker(broker).starts();
  }

  private static ProduceResponse.@Nullable PartitionProduceResponse only(
      @Nullable ResponseMessage answer) {
    return answer instanceof ProduceResponse produced
        ? produced.responses().getFirst().partitionResponses().getFirst()
        : null;
  }

  /// Its topic was deleted, or its records were, so that the broker forgot it.
  private void giveUp(ErrorCode code) {
    if (stage.history().topics().keeps(partition.topic()) && !mayForget()) {
      throw new Violation(
          "no duplicate with idempotence", "the next batch of " + session() + " gets " + code);
    }
    gone = true;
    waiting.clear();
    done();
  }

  private boolean mayForget() {
    return stage.history().topics().mayForgetProducers(partition);
  }

  private void later(Runnable action) {
    loop().after(PAUSE_MS, action);
  }

  private void done() {
    busy = false;
    next();
  }

  /// A batch, its acknowledged offset or -1, and the broker's start count at that time.
  private record Batch(SentRecord record, ByteBuffer bytes, long offset, int brokerStarts) {
    ProduceRequest request(TopicPartition to) {
      return new OnePartition(to.topic(), to.partition()).produce(bytes);
    }
  }
}
