package barnabas.admin.connection;

import barnabas.admin.text.ToolFailure;
import barnabas.client.Cluster;
import barnabas.client.Delivery;
import barnabas.client.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.client.Reply;
import barnabas.client.Transactions;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Sends lists of records, each in one transaction, and waits for the results. Used by one thread.
public final class TransactionSender implements AutoCloseable {

  private final ToolLoop loop;
  private final Producer producer;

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
    call(Transactions::init);
  }

  /// @return the refusals of records; if there is one, no record is committed
  /// @throws ToolFailure if the transaction fails otherwise
  public List<ToolFailure> commit(List<ProducerRecord> records) {
    call(Transactions::begin);
    List<ToolFailure> refusals =
        loop.await(
            promise -> {
              List<ToolFailure> found = new ArrayList<>();
              Delivery delivery =
                  Delivery.of((_, _) -> {}, (code, message) -> found.add(failure(code, message)));
              for (ProducerRecord record : records) {
                if (!producer.send(record, delivery)) {
                  delivery.failed(
                      ErrorCode.MESSAGE_TOO_LARGE, "the records are too large together");
                }
              }
              producer.flush(() -> promise.complete(found));
            });
    call(refusals.isEmpty() ? Transactions::commit : Transactions::abort);
    return refusals;
  }

  @Override
  public void close() {
    loop.<Boolean>await(promise -> producer.close(() -> promise.complete(true)));
  }

  private void call(BiConsumer<Transactions, Reply<Transactions.Identity>> step) {
    loop.<Boolean>await(
        promise ->
            step.accept(
                producer.transactions(),
                Reply.of(
                    _ -> promise.complete(true),
                    (code, message) -> promise.completeExceptionally(failure(code, message)))));
  }

  private static ToolFailure failure(ErrorCode code, String message) {
    return new ToolFailure(code, BlockingAdmin.errorMessage(code, message));
  }
}
