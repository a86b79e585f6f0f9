package barnabas.client;

import barnabas.client.ProduceCall.BatchResult;
import barnabas.record.BatchBuilder;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import barnabas.world.Invariant;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The producer: writes records to topics. Owned by its loop, where every method is called.
///
/// Records accumulate in a batch per partition, which is sent when it is full or `linger.ms` has
/// passed. A batch is retried on retriable errors until `delivery.timeout.ms` expires. With
/// idempotence, the default, retries neither duplicate nor reorder records.
public final class Producer {

  private static final Logger log = LoggerFactory.getLogger(Producer.class);
  private static final long NANOS_PER_MS = 1_000_000;

  private final Loop loop;
  private final ProducerSettings settings;
  private final Cluster cluster;
  private final PartitionChooser chooser;
  private final UnroutedRecords unrouted;
  private final ProducerIds ids;
  private final @Nullable Transactions transactions;
  private final TreeMap<TopicPartition, ProducerPartition> partitions = new TreeMap<>();
  private final TreeMap<Integer, Integer> requestsInFlight = new TreeMap<>();
  private final List<Runnable> spaceWaiters = new ArrayList<>();
  private final List<Flush> flushes = new ArrayList<>();
  private long round;
  private TopicPartition lastServed = new TopicPartition("", 0);
  private long heldBytes;
  private long refusedBytes;
  private boolean drainDue;

  /// When `drainDue` was set. Reading the clock for each record costs as much as copying it.
  private long turnNanos;

  private boolean closing;
  private Loop.Timer timer = Loop.Timer.NONE;
  private @Nullable String trouble;

  /// For plaintext connections without authentication.
  public Producer(Loop loop, Network network, Randomness randomness, ProducerSettings settings) {
    this(loop, Connector.plain(network), randomness, settings);
  }

  public Producer(
      Loop loop, Connector connector, Randomness randomness, ProducerSettings settings) {
    this.loop = loop;
    this.settings = settings;
    this.cluster = new Cluster(loop, connector, settings.client());
    this.chooser = new PartitionChooser(randomness, settings.batchBytes());
    this.unrouted = new UnroutedRecords(cluster, settings);
    this.ids = new ProducerIds(cluster, this::drainSoon, this::unidentified);
    ProducerSettings.Transactional wanted = settings.transactional();
    this.transactions =
        wanted == null
            ? null
            : new Transactions(new TransactionCalls(cluster, wanted, settings.maxBlockMs()), this);
    if (settings.createsTopics()) {
      cluster.createTopics();
    }
    cluster.onUpdate(this::topologyChanged);
    cluster.onDenial(this::denied);
  }

  /// The cluster metadata and broker connections.
  public Cluster cluster() {
    return cluster;
  }

  /// Its transactions. A transactional producer accepts records only inside one.
  ///
  /// @throws IllegalStateException if it has no `transactional.id`
  public Transactions transactions() {
    if (transactions == null) {
      throw new IllegalStateException("transactional.id: required for transactions");
    }
    return transactions;
  }

  /// The error that caused the latest retry, or null if a batch has succeeded since.
  public @Nullable String trouble() {
    return trouble;
  }

  /// Sends a record, whose buffers must not change until it is delivered or has failed. Returns
  /// false, without accepting it, if `buffer.memory` is exhausted; [#onRoom] signals when to try
  /// again.
  public boolean send(ProducerRecord record, Delivery delivery) {
    if (transactions == null) {
      return take(record, delivery);
    }
    Transactions.Problem refusal = transactions.refusal();
    if (refusal == null) {
      return take(record, transactions.watching(delivery));
    }
    delivery.failed(refusal.code(), refusal.message());
    return true;
  }

  /// Sends a batch that the caller has built, in the open transaction. The batch is never split,
  /// and `delivery` gets its first offset. The caller bounds the memory of such batches.
  public void send(TopicPartition partition, RecordBatch batch, Delivery delivery) {
    Invariant.check(batch.isTransactional(), "a caller's batch must be transactional", partition);
    if (transactions().refusal() instanceof Transactions.Problem refusal) {
      delivery.failed(refusal.code(), refusal.message());
      return;
    }
    drainSoon();
    cluster.want(partition.topic());
    var whole = new ProducerBatch(partition, turnNanos, round, settings);
    whole.adopt(batch, transactions().watching(delivery));
    partitions.computeIfAbsent(partition, ProducerPartition::new).add(whole);
  }

  private boolean take(ProducerRecord record, Delivery delivery) {
    int bytes = BatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
    if (closing) {
      delivery.failed(ErrorCode.INVALID_REQUEST, "the producer is closed");
      return true;
    }
    if (bytes > settings.recordBytesMax()) {
      delivery.failed(
          ErrorCode.MESSAGE_TOO_LARGE,
          "the record exceeds max.request.size, buffer.memory or max.record.size: it has "
              + bytes
              + " bytes");
      return true;
    }
    if (!hasRoomFor(bytes)) {
      refusedBytes = bytes;
      drainSoon();
      return false;
    }
    heldBytes += bytes;
    long timestampMs =
        record.timestampMs() == ProducerRecord.NOW ? loop.wallMs() : record.timestampMs();
    drainSoon();
    UnroutedRecords.Entry entry =
        new UnroutedRecords.Entry(record, timestampMs, bytes, turnNanos, round, delivery);
    if (!unrouted.holds(record.topic())) {
      route(entry);
    } else {
      unrouted.add(entry);
    }
    return true;
  }

  private boolean hasRoomFor(long bytes) {
    return heldBytes == 0 || heldBytes + bytes <= settings.bufferBytes();
  }

  /// Calls `waiter` once, when buffer memory is available again.
  public void onRoom(Runnable waiter) {
    spaceWaiters.add(waiter);
    drainSoon();
  }

  /// Sends all accepted records without lingering. `done` runs when all of them have succeeded or
  /// failed, regardless of records sent later.
  public void flush(Runnable done) {
    flushes.add(new Flush(round, done));
    round++;
    drainSoon();
  }

  /// Flushes, or aborts an open transaction, then closes the connections.
  public void close(Runnable done) {
    closing = true;
    Runnable end =
        () -> {
          abandon();
          done.run();
        };
    if (transactions == null) {
      flush(end);
      return;
    }
    transactions.abort(
        Reply.of(
            _ -> flush(end),
            (code, message) -> {
              log.debug("failed to abort the transaction while closing: {} ({})", code, message);
              flush(end);
            }));
  }

  /// Closes the connections immediately; undelivered records fail.
  public void abandon() {
    closing = true;
    timer.cancel();
    if (transactions != null) {
      transactions.close();
    }
    cluster.close();
    failAll(ErrorCode.NETWORK_EXCEPTION, "the producer is closed");
    drainSoon();
  }

  private void failAll(ErrorCode code, String message) {
    Consumer<ProducerBatch> fail = batch -> fail(batch, code, message);
    failUnrouted(code, message);
    List.copyOf(partitions.values()).forEach(p -> p.expire(loop.nanos() + 1, fail));
  }

  private void denied(ErrorCode code, String message) {
    failUnrouted(code, message);
    drainSoon();
  }

  private void failUnrouted(ErrorCode code, String message) {
    unrouted.clear(
        entry -> {
          heldBytes -= entry.bytes();
          entry.delivery().failed(code, message);
        });
  }

  private void route(UnroutedRecords.Entry entry) {
    ProducerRecord record = entry.record();
    Topology.Topic topic = cluster.topology().topic(record.topic());
    if (topic == null || topic.partitions().isEmpty()) {
      unrouted.add(entry);
      return;
    }
    IntPredicate lacking = index -> lacksRecords(record.topic(), index);
    int index = chooser.choose(record, topic, lacking);
    if (index < 0 || index >= topic.partitions().size()) {
      heldBytes -= entry.bytes();
      String message = "%s has no partition %d".formatted(record.topic(), index);
      entry.delivery().failed(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
      return;
    }
    TopicPartition name = new TopicPartition(record.topic(), index);
    ProducerPartition partition = partitions.computeIfAbsent(name, ProducerPartition::new);
    ProducerBatch batch = partition.open(entry.bytes(), settings.batchBytes());
    if (batch == null) {
      batch = new ProducerBatch(name, entry.takenNanos(), entry.round(), settings);
      batch.reserve(Math.min(partition.openBatchBytes(), settings.batchBytes()));
      partition.add(batch);
    }
    int grown = batch.append(record, entry.timestampMs(), entry.bytes(), entry.delivery());
    chooser.taken(record, topic, grown, lacking);
  }

  private boolean lacksRecords(String topic, int index) {
    ProducerPartition partition = partitions.get(new TopicPartition(topic, index));
    return partition != null && partition.lacksRecords(settings.batchBytes());
  }

  private void topologyChanged() {
    unrouted.release(this::route, this::refused);
    drainSoon();
  }

  private void refused(UnroutedRecords.Entry entry, ErrorCode code) {
    heldBytes -= entry.bytes();
    String why = code == ErrorCode.REQUEST_TIMED_OUT ? cluster.trouble() : null;
    String message = "topic " + entry.record().topic() + " is not available";
    entry.delivery().failed(code, why == null ? message : message + ": " + why);
  }

  /// Runs at the end of the loop iteration, so that the records of one iteration are sent together.
  void drainSoon() {
    if (!drainDue) {
      drainDue = true;
      turnNanos = loop.nanos();
      loop.atTurnEnd(this::drain);
    }
  }

  private void drain() {
    drainDue = false;
    long now = loop.nanos();
    unrouted.expire(now, this::refused);
    long createdBefore = now - settings.deliveryTimeoutMs() * NANOS_PER_MS;
    for (ProducerPartition partition : List.copyOf(partitions.values())) {
      partition.expire(
          createdBefore, late -> fail(late, ErrorCode.REQUEST_TIMED_OUT, late.lateness()));
    }
    if (transactions != null) {
      drainTransaction(transactions, now);
    } else if (!settings.idempotent() || ids.given(partitions.values())) {
      while (sendRound(now)) {}
    }
    notifyWaiters();
    setTimer(now);
  }

  private void drainTransaction(Transactions current, long now) {
    Transactions.Problem problem = current.problem();
    if (problem == null) {
      current.add(partitions.values());
      while (sendRound(now)) {}
      return;
    }
    failAll(problem.code(), problem.message());
    if (requestsInFlight.values().stream().allMatch(count -> count == 0)) {
      current.emptied();
    }
  }

  private int inFlightMax(TopicPartition partition) {
    int usual = settings.inFlightMax();
    return transactions == null ? usual : transactions.inFlightMax(partition, usual);
  }

  /// Sends at most one request to each broker, and returns whether it sent any. It starts after the
  /// partition that was served last, so that busy partitions cannot starve others.
  private boolean sendRound(long now) {
    TreeMap<Integer, List<ProducerBatch>> rounds = new TreeMap<>();
    TreeMap<Integer, Long> bytes = new TreeMap<>();
    List<ProducerPartition> turn = new ArrayList<>(partitions.tailMap(lastServed, false).values());
    turn.addAll(partitions.headMap(lastServed, true).values());
    for (ProducerPartition partition : turn) {
      if (!partition.hasWaiting()) {
        continue;
      }
      int leader = cluster.topology().leader(partition.name);
      if (leader == Topology.NO_LEADER && cluster.topology().lacks(partition.name)) {
        cluster.refreshLater();
      } else if (leader == Topology.NO_LEADER) {
        cluster.refresh();
      } else if (requestsInFlight.getOrDefault(leader, 0) < settings.inFlightMax()) {
        ProducerBatch batch =
            partition.next(now, leader, inFlightMax(partition.name), b -> lingered(b, now));
        long size =
            batch == null ? 0 : batch.close().sizeInBytes() + bytes.getOrDefault(leader, 0L);
        boolean fits = size <= settings.requestBytesMax() || !rounds.containsKey(leader);
        if (batch != null && fits) {
          partition.send(batch, leader, settings.idempotent());
          rounds.computeIfAbsent(leader, l -> new ArrayList<>()).add(batch);
          bytes.put(leader, size);
          lastServed = partition.name;
        }
      }
    }
    rounds.forEach(this::transmit);
    return !rounds.isEmpty();
  }

  private boolean lingered(ProducerBatch batch, long now) {
    boolean flushed = !flushes.isEmpty() && batch.round() <= flushes.getLast().round();
    boolean hurry = flushed || !spaceWaiters.isEmpty();
    return hurry || now - batch.createdNanos >= settings.lingerMs() * NANOS_PER_MS;
  }

  private void transmit(int leader, List<ProducerBatch> batches) {
    requestsInFlight.merge(leader, 1, Integer::sum);
    Call<ProduceResponse> call = ProduceCall.of(batches, settings);
    if (transactions != null) {
      call = ProduceCall.inTransaction(call, transactions.raisesEpochs());
    }
    Reply<ProduceResponse> reply =
        Reply.of(
            response -> settle(leader, batches, b -> ProduceCall.resultOf(response, b.partition)),
            (code, message) -> settle(leader, batches, b -> new BatchResult(code, message, -1)));
    if (settings.acks() == 0) {
      BatchResult sent = new BatchResult(ErrorCode.NONE, "", Delivery.UNKNOWN_OFFSET);
      cluster.sendUnanswered(leader, call, () -> settle(leader, batches, b -> sent), reply);
    } else {
      cluster.send(leader, call, reply);
    }
  }

  private void settle(
      int leader, List<ProducerBatch> batches, Function<ProducerBatch, BatchResult> fates) {
    requestsInFlight.merge(leader, -1, Integer::sum);
    for (ProducerBatch batch : batches) {
      ProducerPartition partition = partitions.get(batch.partition);
      if (partition != null) {
        settle(partition, batch, fates.apply(batch));
      }
    }
    drainSoon();
  }

  private void settle(ProducerPartition partition, ProducerBatch batch, BatchResult outcome) {
    if (outcome.code() == ErrorCode.NONE || outcome.code() == ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
      trouble = null;
      partition.settle(batch);
      heldBytes -= batch.givenUp() ? 0 : batch.memoryBytes();
      batch.delivered(outcome.baseOffset());
      return;
    }
    boolean gap =
        outcome.code() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
            || outcome.code() == ErrorCode.UNKNOWN_PRODUCER_ID;
    // Sequence numbers cannot restart within a transaction: only the coordinator bumps the epoch.
    boolean mendable = settings.idempotent() && (transactions == null || !partition.first(batch));
    if (batch.givenUp()) {
      partition.settle(batch);
    } else if ((outcome.code() == ErrorCode.MESSAGE_TOO_LARGE
            || outcome.code() == ErrorCode.RECORD_LIST_TOO_LARGE)
        && batch.canSplit()) {
      partition.takeBack(batch, batch.halves(settings));
    } else if (Retrying.isRetriable(outcome.code()) || (gap && mendable)) {
      retry(partition, batch, outcome, gap);
    } else {
      partition.settle(batch);
      if (outcome.code() == ErrorCode.INVALID_PRODUCER_EPOCH && mendable && transactions == null) {
        partition.replaceProducerId();
      }
      fail(batch, outcome.code(), outcome.message());
    }
  }

  private void retry(
      ProducerPartition partition, ProducerBatch batch, BatchResult outcome, boolean gap) {
    log.debug("{}: {} ({}), trying again", batch.partition, outcome.code(), outcome.message());
    batch.noteError(outcome.code(), outcome.message());
    trouble = outcome.message();
    long pauseMs = settings.client().retryBackoffMs(batch.attempts());
    batch.restUntil(loop.nanos() + pauseMs * NANOS_PER_MS);
    boolean missing = gap && partition.first(batch);
    partition.takeBack(batch, List.of(batch));
    if (missing) {
      partition.renew();
    }
    cluster.refresh();
  }

  private void fail(ProducerBatch batch, ErrorCode code, String message) {
    heldBytes -= batch.givenUp() ? 0 : batch.memoryBytes();
    batch.failed(code, message);
  }

  private void unidentified(ErrorCode code, String message) {
    for (ProducerPartition partition : List.copyOf(partitions.values())) {
      if (partition.needsProducerId()) {
        partition.expire(loop.nanos() + 1, b -> fail(b, code, message));
      }
    }
    drainSoon();
  }

  private void notifyWaiters() {
    if (hasRoomFor(refusedBytes)) {
      run(spaceWaiters);
    }
    if (!flushes.isEmpty()) {
      long oldest = unrouted.oldestRound(round);
      for (ProducerPartition partition : partitions.values()) {
        oldest = partition.oldestRound(oldest);
      }
      notifyFlushed(oldest);
    }
  }

  private void notifyFlushed(long oldest) {
    List<Runnable> reported = new ArrayList<>();
    while (!flushes.isEmpty() && flushes.getFirst().round() < oldest) {
      reported.add(flushes.removeFirst().done());
    }
    reported.forEach(Runnable::run);
  }

  private static void run(List<Runnable> waiters) {
    List<Runnable> reported = List.copyOf(waiters);
    waiters.clear();
    reported.forEach(Runnable::run);
  }

  private void setTimer(long now) {
    timer.cancel();
    long latest = now + settings.deliveryTimeoutMs() * NANOS_PER_MS;
    long next = unrouted.nextNanos(latest);
    for (ProducerPartition partition : partitions.values()) {
      next =
          partition.nextNanos(
              now,
              settings.lingerMs() * NANOS_PER_MS,
              settings.deliveryTimeoutMs() * NANOS_PER_MS,
              next);
    }
    if (next != latest) {
      long delayMs = Math.max(0, next - now + NANOS_PER_MS - 1) / NANOS_PER_MS;
      timer = loop.after(delayMs, this::drainSoon);
    }
  }

  /// A pending flush.
  ///
  /// @param round the round of the last records that it waits for
  private record Flush(long round, Runnable done) {}
}
