package barnabas.admin.connection;

import barnabas.admin.text.ToolFailure;
import barnabas.client.Cluster;
import barnabas.client.Delivery;
import barnabas.client.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import barnabas.client.Transactions;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Sends lists of records, each in one transaction, and waits for the results. Used by one thread.
public final class TransactionSender implements AutoCloseable {

  private final ToolLoop loop;
  private final Producer producer;

  /// A finished, transactional batch for a partition.
  public record Batch(TopicPartition partition, RecordBatch records) {}

  /// @param settings with a transactional id
  /// @param prepare gets the producer's cluster before its first request
  public TransactionSender(ToolLoop loop, ProducerSettings settings, Consumer<Cluster> prepare) {
    this.loop = loop;
    this.producer =
        loop.await(
            promise -> {
              var made = new Producer(loop.loop(), loop.connector(), loop.randomness(), settings);
              prepare.accept(made.cluster());
              promise.complete(made);
            });
  }

  /// Fences the earlier producers with this transactional id, and ends their transaction.
  public void fence() {
    await(() -> call(Transactions::init));
  }

  /// @return the refusals of records; if there is one, no record is committed
  /// @throws ToolFailure if the transaction fails otherwise
  public List<ToolFailure> commit(List<ProducerRecord> records) {
    return await(() -> transact(List.of(), _ -> records));
  }

  /// Starts a transaction that ends by itself, so that the caller can prepare the next.
  ///
  /// @param further gives more records for the batches' first offsets; it runs on the loop
  /// @return waits for the result, which is that of [#commit]
  public Supplier<List<ToolFailure>> start(
      List<Batch> batches, Function<long[], List<ProducerRecord>> further) {
    CompletableFuture<List<ToolFailure>> result =
        loop.await(promise -> promise.complete(transact(batches, further)));
    return () -> await(() -> result);
  }

  @Override
  public void close() {
    loop.<Boolean>await(promise -> producer.close(() -> promise.complete(true)));
  }

  private CompletableFuture<List<ToolFailure>> transact(
      List<Batch> batches, Function<long[], List<ProducerRecord>> further) {
    List<ToolFailure> refusals = new ArrayList<>();
    BiConsumer<ErrorCode, String> refused = (code, message) -> refusals.add(failure(code, message));
    return call(Transactions::begin)
        .thenCompose(_ -> sendBatches(batches, refused))
        .thenCompose(
            offsets ->
                sendRecords(refusals.isEmpty() ? further.apply(offsets) : List.of(), refused))
        .thenCompose(_ -> call(refusals.isEmpty() ? Transactions::commit : Transactions::abort))
        .thenApply(_ -> refusals);
  }

  private CompletableFuture<long[]> sendBatches(
      List<Batch> batches, BiConsumer<ErrorCode, String> refused) {
    long[] offsets = new long[batches.size()];
    for (int i = 0; i < offsets.length; i++) {
      int index = i;
      producer.send(
          batches.get(i).partition,
          batches.get(i).records,
          Delivery.of((_, offset) -> offsets[index] = offset, refused));
    }
    return flush().thenApply(_ -> offsets);
  }

  private CompletableFuture<Boolean> sendRecords(
      List<ProducerRecord> records, BiConsumer<ErrorCode, String> refused) {
    Delivery delivery = Delivery.of((_, _) -> {}, refused);
    for (ProducerRecord record : records) {
      if (!producer.send(record, delivery)) {
        delivery.failed(ErrorCode.MESSAGE_TOO_LARGE, "the records are too large together");
      }
    }
    return flush();
  }

  private CompletableFuture<Boolean> flush() {
    var flushed = new CompletableFuture<Boolean>();
    producer.flush(() -> flushed.complete(true));
    return flushed;
  }

  private CompletableFuture<Boolean> call(
      BiConsumer<Transactions, Reply<Transactions.Identity>> step) {
    var done = new CompletableFuture<Boolean>();
    step.accept(
        producer.transactions(),
        Reply.of(
            _ -> done.complete(true),
            (code, message) -> done.completeExceptionally(failure(code, message))));
    return done;
  }

  /// Starts some work on the loop, and waits for its end.
  private <T> T await(Supplier<CompletableFuture<T>> work) {
    return loop.await(
        promise -> {
          var _ =
              work.get()
                  .whenComplete(
                      (result, failure) -> {
                        if (failure == null) {
                          promise.complete(result);
                        } else {
                          promise.completeExceptionally(failure);
                        }
                      });
        });
  }

  private static ToolFailure failure(ErrorCode code, String message) {
    return new ToolFailure(code, BlockingAdmin.errorMessage(code, message));
  }
}
