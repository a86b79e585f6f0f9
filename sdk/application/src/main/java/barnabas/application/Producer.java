package barnabas.application;

import barnabas.client.CommittedOffset;
import barnabas.client.Connector;
import barnabas.client.Delivery;
import barnabas.client.GroupMember;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import barnabas.client.Transactions;
import barnabas.record.BatchBuilder;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The producer: writes records to topics. Thread-safe; records from one thread to one partition
/// keep their order.
///
/// A record is retried on retriable errors until `delivery.timeout.ms` expires; retries neither
/// duplicate nor reorder records.
///
/// With a `transactional.id`, records are sent between [#begin] and [#commit] or [#abort]. Records
/// and calls take effect in the order in which they were made, and a commit fails if any part of
/// its transaction did, so it is enough to wait for the commit's future. Without that setting the
/// transaction methods throw an [IllegalStateException].
public final class Producer implements AutoCloseable {

  private final ClientThread thread;
  private final barnabas.client.Producer producer;
  private final ByteBudget budget;
  private final boolean transactional;

  /// Records and calls that the state machine has not taken yet, in order. Owned by the loop.
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /// Whether they wait for buffer memory, or for a transaction call to complete. Owned by the loop.
  private boolean held;

  /// The error of the last [#begin], until its commit has reported it. That commit must not reach
  /// the state machine, where it could confirm an earlier transaction. Owned by the loop.
  private @Nullable Refusal notBegun;

  Producer(ClientThread thread, Connector connector, ProducerSettings settings) {
    this.thread = thread;
    this.budget = new ByteBudget(settings.bufferBytes());
    this.transactional = settings.transactional() != null;
    this.producer =
        thread.make(
            () ->
                new barnabas.client.Producer(
                    thread.loop(), connector, thread.randomness(), settings));
  }

  /// Sends text without a key.
  public CompletableFuture<Sent> send(String topic, String value) {
    return send(ProducerRecord.of(topic, null, bytes(value)));
  }

  /// Sends text; all records of one key go to one partition.
  ///
  /// @param value null for a tombstone, which deletes the key from a compacted topic
  public CompletableFuture<Sent> send(String topic, String key, @Nullable String value) {
    return send(ProducerRecord.of(topic, bytes(key), value == null ? null : bytes(value)));
  }

  /// Sends a record, whose buffers must not change until the future completes. Blocks while
  /// `buffer.memory` is exhausted, unless it is called on the clients' own thread.
  ///
  /// @return the record's partition and offset, once the cluster has acknowledged it
  public CompletableFuture<Sent> send(ProducerRecord record) {
    int bytes = BatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
    if (thread.loop().current()) {
      budget.takeAtOnce(bytes);
    } else {
      try {
        budget.take(bytes, this::flush);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        requireAbort("a record was not sent because its thread was interrupted");
        return CompletableFuture.failedFuture(e);
      }
    }
    CompletableFuture<Sent> sent =
        thread.ask(promise -> whenTaken(() -> offer(record, new SingleDelivery(promise))));
    sent.whenComplete((_, _) -> budget.give(bytes));
    return sent;
  }

  /// Sends many records with much less overhead than one [#send] each. It does not block on
  /// `buffer.memory`, so wait for its future before the next call.
  ///
  /// @return completes when all have succeeded or failed, and fails with the first error
  public CompletableFuture<@Nullable Void> sendAll(List<ProducerRecord> records) {
    List<ProducerRecord> all = List.copyOf(records);
    return sendAll(all.size(), all::get);
  }

  /// As [#sendAll(List)], for records that are created only when they are added to a batch.
  ///
  /// @param records is called on the client's thread with each index in order, possibly more than
  ///   once, and must not block. If it throws, the future fails and the later records are not sent
  public CompletableFuture<@Nullable Void> sendAll(int count, IntFunction<ProducerRecord> records) {
    return count <= 0
        ? CompletableFuture.completedFuture(null)
        : thread.<@Nullable Void>ask(
            promise -> whenTaken(() -> offerAll(records, 0, new BulkDelivery(count, promise))));
  }

  /// Sends all buffered records without lingering. The future completes when all have succeeded or
  /// failed.
  public CompletableFuture<@Nullable Void> flush() {
    return thread.<@Nullable Void>ask(
        promise -> whenTaken(() -> producer.flush(() -> promise.complete(null))));
  }

  /// Fences earlier producers with this `transactional.id` and ends their transaction. The first
  /// [#begin] does that too, but a consumer may be waiting for the offsets in that transaction.
  public CompletableFuture<@Nullable Void> initTransactions() {
    return transact(Transactions::init);
  }

  /// Opens a transaction. Fails if one is open, which must be aborted then.
  public CompletableFuture<@Nullable Void> begin() {
    return transact(
        (transactions, reply) -> {
          notBegun = null;
          transactions.begin(
              Reply.of(
                  reply::answered,
                  (code, message) -> {
                    notBegun = new Refusal(code, "begin failed: " + message);
                    reply.failed(code, message);
                  }));
        });
  }

  /// Adds the offsets after all records that the consumer has polled to the transaction. Fails if
  /// it has lost a partition of those records, since another member reads them again.
  ///
  /// @param consumer with a `group.id` and `enable.auto.commit=false`
  public CompletableFuture<@Nullable Void> sendOffsets(Consumer consumer) {
    return sendWhenTaken(consumer.forTransaction(null));
  }

  /// Adds these offsets of the consumer's group to the transaction, each the next one to read.
  public CompletableFuture<@Nullable Void> sendOffsets(
      Consumer consumer, Map<TopicPartition, Long> offsets) {
    return sendWhenTaken(consumer.forTransaction(new TreeMap<>(offsets)));
  }

  /// Adds to the transaction offsets of a group that has no members.
  public CompletableFuture<@Nullable Void> sendOffsets(
      String group, Map<TopicPartition, CommittedOffset> offsets) {
    var nobody = new GroupMember(group, -1, "", null);
    var all = new TreeMap<>(offsets);
    return transact((transactions, reply) -> transactions.sendOffsets(nobody, all, reply));
  }

  /// Commits the transaction. If that fails, [#transactionState] shows how to continue.
  public CompletableFuture<@Nullable Void> commit() {
    return transact(
        (transactions, reply) -> {
          Refusal refused = notBegun;
          notBegun = null;
          if (refused == null) {
            transactions.commit(reply);
          } else {
            reply.failed(refused.code(), refused.reason());
          }
        });
  }

  /// Aborts the transaction, if there is one; [Consumer#rewind] reads its input again. Fails if the
  /// producer cannot continue, or if a commit may have happened.
  public CompletableFuture<@Nullable Void> abort() {
    return transact(Transactions::abort);
  }

  /// The transaction's state once all earlier calls have completed.
  public CompletableFuture<Transactions.State> transactionState() {
    Transactions transactions = producer.transactions();
    return thread.ask(promise -> whenTaken(() -> promise.complete(transactions.state())));
  }

  /// Flushes the buffered records and closes the connections. An open transaction is aborted.
  @Override
  public void close() {
    ClientThread.waitFor(
        thread.<Boolean>ask(
            promise -> whenTaken(() -> producer.close(() -> promise.complete(true)))));
  }

  /// Keeps the open transaction from committing, for a failure that the state machine does not see.
  private void requireAbort(String message) {
    if (transactional) {
      Runnable note =
          () -> producer.transactions().requireAbort(ErrorCode.TRANSACTION_ABORTABLE, message);
      thread.loop().post(() -> whenTaken(note));
    }
  }

  /// Runs a call after all earlier ones. If it fails, the open transaction can't commit.
  private CompletableFuture<@Nullable Void> transact(
      BiConsumer<Transactions, Reply<Transactions.Identity>> call) {
    Transactions transactions = producer.transactions();
    return thread.<@Nullable Void>ask(
        promise ->
            whenTaken(
                () -> {
                  held = true;
                  // Posted, since the state machine may answer before the call has returned.
                  call.accept(
                      transactions,
                      Reply.of(
                          _ -> {
                            thread.loop().post(this::release);
                            promise.complete(null);
                          },
                          (code, message) -> {
                            transactions.requireAbort(code, message);
                            thread.loop().post(this::release);
                            promise.completeExceptionally(new Refused(code, message));
                          }));
                }));
  }

  /// @param taken may come from the thread of another cluster
  private CompletableFuture<@Nullable Void> sendWhenTaken(CompletableFuture<PolledOffsets> taken) {
    return transact(
        (transactions, reply) ->
            taken.whenCompleteAsync(
                (polled, failure) -> {
                  if (failure == null) {
                    transactions.sendOffsets(polled.member(), polled.offsets(), reply);
                  } else {
                    ErrorCode code =
                        failure instanceof Refused refused
                            ? refused.code()
                            : ErrorCode.TRANSACTION_ABORTABLE;
                    reply.failed(code, String.valueOf(failure.getMessage()));
                  }
                },
                thread.loop()::post));
  }

  private void whenTaken(Runnable action) {
    waiting.add(action);
    drain();
  }

  private void offer(ProducerRecord record, Delivery delivery) {
    if (!producer.send(record, delivery)) {
      retryOnRoom(() -> offer(record, delivery));
    }
  }

  private void offerAll(IntFunction<ProducerRecord> records, int first, BulkDelivery delivery) {
    for (int index = first; index < delivery.count; index++) {
      ProducerRecord record;
      try {
        record = Objects.requireNonNull(records.apply(index));
      } catch (RuntimeException e) {
        if (transactional) {
          producer
              .transactions()
              .requireAbort(ErrorCode.TRANSACTION_ABORTABLE, "a record could not be created: " + e);
        }
        delivery.abandon(delivery.count - index, e);
        return;
      }
      if (!producer.send(record, delivery)) {
        int refused = index;
        retryOnRoom(() -> offerAll(records, refused, delivery));
        return;
      }
    }
  }

  private void retryOnRoom(Runnable offer) {
    held = true;
    waiting.addFirst(offer);
    producer.onRoom(this::release);
  }

  private void release() {
    held = false;
    drain();
  }

  private void drain() {
    while (!waiting.isEmpty() && !held) {
      waiting.remove().run();
    }
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /// A record with its sender's future.
  private record SingleDelivery(CompletableFuture<Sent> promise) implements Delivery {

    @Override
    public void delivered(TopicPartition partition, long offset) {
      promise.complete(new Sent(partition, offset));
    }

    @Override
    public void failed(ErrorCode code, String message) {
      promise.completeExceptionally(new Refused(code, message));
    }
  }

  /// Counts down the records of one [#sendAll]. Owned by the loop.
  private static final class BulkDelivery implements Delivery {
    private final CompletableFuture<@Nullable Void> promise;
    private final int count;
    private int open;
    private @Nullable RuntimeException first;

    BulkDelivery(int count, CompletableFuture<@Nullable Void> promise) {
      this.count = count;
      this.open = count;
      this.promise = promise;
    }

    @Override
    public void delivered(TopicPartition partition, long offset) {
      settle();
    }

    @Override
    public void failed(ErrorCode code, String message) {
      first = first == null ? new Refused(code, message) : first;
      settle();
    }

    /// Fails the last records, which were not sent.
    void abandon(int unsent, RuntimeException reason) {
      first = first == null ? reason : first;
      open -= unsent - 1;
      settle();
    }

    private void settle() {
      if (--open > 0) {
        return;
      }
      if (first == null) {
        promise.complete(null);
      } else {
        promise.completeExceptionally(first);
      }
    }
  }
}
