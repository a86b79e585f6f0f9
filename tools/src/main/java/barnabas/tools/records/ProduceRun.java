package barnabas.tools.records;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Delivery;
import barnabas.client.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.client.Reply;
import barnabas.client.Transactions;
import barnabas.tools.output.Terminal;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Blocking wrapper around the producer of `produce`, for the main thread. Its fields are owned by
/// the tool's loop.
final class ProduceRun {

  private static final long POLL_MS = 250;
  private static final long SILENCE_NANOS = 1_250_000_000L;
  private static final long SHUTDOWN_MS = 3_000;

  private final ToolLoop loop;
  private final Terminal terminal;
  private final Producer producer;
  private final @Nullable Transactions transactions;
  private final OutageReporter outage;
  private final List<Runnable> afterClose = new ArrayList<>();
  private long taken;
  private long delivered;
  private long deliveredBefore;
  private long progressNanos;
  private boolean committing;
  private boolean interrupted;
  private boolean closed;
  private @Nullable String refusal;

  /// Printed with the first acknowledgement; null if the topic existed.
  private @Nullable String creation;

  private String suggestion = "";

  ProduceRun(ToolLoop loop, ProducerSettings settings, Terminal terminal) {
    this.loop = loop;
    this.terminal = terminal;
    this.outage = new OutageReporter(terminal.err(), "produce", loop.loop()::nanos);
    this.producer =
        loop.await(
            promise ->
                promise.complete(
                    new Producer(loop.loop(), loop.connector(), loop.randomness(), settings)));
    this.transactions = settings.transactional() == null ? null : producer.transactions();
    loop.loop().post(this::poll);
    if (transactions != null) {
      begin(transactions);
    }
  }

  private void begin(Transactions first) {
    loop.<Transactions.Identity>await(
        promise ->
            first.begin(
                Reply.of(
                    promise::complete,
                    (code, words) ->
                        promise.completeExceptionally(
                            new ToolFailure(
                                refusal == null
                                    ? BlockingAdmin.errorMessage(code, words)
                                    : refusal)))));
  }

  private void poll() {
    long now = loop.loop().nanos();
    if (delivered != deliveredBefore || delivered == taken) {
      deliveredBefore = delivered;
      progressNanos = now;
    }
    if (outage.isHopeless(
            now - progressNanos > SILENCE_NANOS ? silence() : null, producer.cluster())
        && refusal == null) {
      refusal = outage.trouble();
      producer.abandon();
    }
    loop.loop().after(POLL_MS, this::poll);
  }

  private String silence() {
    String why = producer.trouble();
    return "the broker acknowledges no records" + (why == null ? "" : " (" + why + ")");
  }

  /// Before the first record: the topic does not exist, so the broker creates it or refuses.
  ///
  /// @param similar from `MissingTopics.suggestion`
  void expectNewTopic(String topic, String similar) {
    loop.loop()
        .post(
            () -> {
              creation = "produce: created topic " + topic + similar;
              suggestion = similar;
            });
  }

  boolean isTransactional() {
    return transactions != null;
  }

  /// Waits until the producer has accepted all records. Returns false if a record has failed.
  boolean send(List<ProducerRecord> records) {
    return loop.await(promise -> send(records, 0, promise));
  }

  /// Waits until every record is acknowledged or has failed.
  ///
  /// @param trouble the error that ended the input, or null at its normal end
  /// @param commitDelayMs how long a transaction stays open for an [#interrupt] that is on its way
  /// @return how many were acknowledged
  /// @throws ToolFailure with that count, if a record failed or the input had an error
  long finish(@Nullable String trouble, long commitDelayMs) {
    return loop.await(
        promise -> {
          Runnable close = () -> close(() -> report(trouble, promise));
          Transactions open = transactions;
          if (open != null && refusal == null) {
            // The abort fails the records in flight, which must not hide its cause.
            refusal = trouble;
          }
          if (open == null || trouble != null) {
            close.run();
          } else {
            loop.loop().after(commitDelayMs, () -> commit(open, close));
          }
        });
  }

  private void commit(Transactions open, Runnable then) {
    if (refusal != null || interrupted) {
      then.run();
      return;
    }
    committing = true;
    open.commit(
        Reply.of(
            _ -> then.run(),
            (code, words) -> {
              committing = false;
              failed(code, words);
              then.run();
            }));
  }

  /// Closes the producer only once: a second call would cut off the abort of the first.
  private void close(Runnable then) {
    if (closed) {
      then.run();
      return;
    }
    afterClose.add(then);
    if (afterClose.size() == 1) {
      producer.close(
          () -> {
            closed = true;
            afterClose.forEach(Runnable::run);
          });
    }
  }

  private void report(@Nullable String trouble, CompletableFuture<Long> promise) {
    String why = refusal == null ? trouble : refusal;
    if (interrupted) {
      // The shutdown hook prints the result, and then the process ends.
      return;
    }
    if (why == null) {
      promise.complete(delivered);
    } else {
      promise.completeExceptionally(new ToolFailure("%s (%s)".formatted(why, kept())));
    }
  }

  /// Describes what an incomplete run has written.
  private String kept() {
    if (transactions == null) {
      return acknowledged(delivered);
    }
    return committing || transactions.inDoubt()
        ? "the transaction may have committed"
        : "nothing is committed";
  }

  /// Called from the Ctrl-C handler's thread. Stops accepting records, waits briefly for those in
  /// flight, and prints how many were acknowledged.
  void interrupt() {
    var reported = new CompletableFuture<String>();
    loop.loop()
        .post(
            () -> {
              interrupted = true;
              if (transactions == null) {
                producer.flush(() -> reported.complete(soFar()));
              } else {
                close(() -> reported.complete(soFar()));
              }
              loop.loop().after(SHUTDOWN_MS, () -> reported.complete(soFar()));
            });
    // Longer only if the loop itself hangs.
    String line = reported.completeOnTimeout("interrupted", 2 * SHUTDOWN_MS, MILLISECONDS).join();
    terminal.message("produce: " + line);
  }

  /// A text that says how many records were acknowledged.
  static String acknowledged(long count) {
    return Counts.of(count, "record") + " acknowledged";
  }

  private String soFar() {
    long open = transactions == null ? taken - delivered : 0;
    return "interrupted; "
        + kept()
        + (open == 0 ? "" : ", %d sent without an answer".formatted(open));
  }

  private void send(List<ProducerRecord> records, int next, CompletableFuture<Boolean> sent) {
    for (int i = next; i < records.size() && refusal == null; i++) {
      if (interrupted) {
        return;
      }
      if (!producer.send(records.get(i), Delivery.of((_, _) -> countDelivery(), this::failed))) {
        int rest = i;
        producer.onRoom(() -> send(records, rest, sent));
        return;
      }
      taken++;
    }
    sent.complete(refusal == null);
  }

  private void countDelivery() {
    if (delivered++ == 0 && creation != null) {
      terminal.message(creation);
    }
  }

  private void failed(ErrorCode code, String words) {
    if (refusal != null) {
      return;
    }
    if (transactions != null
        && (code == ErrorCode.INVALID_PRODUCER_EPOCH || code == ErrorCode.PRODUCER_FENCED)) {
      refusal =
          code
              + ": the transaction timed out, was aborted, or another producer took its id;"
              + " -X transaction.timeout.ms=MS gives it more time";
      return;
    }
    refusal =
        switch (code) {
          case INVALID_RECORD ->
              BlockingAdmin.errorMessage(code, words)
                  + "; if the topic validates schemas, --value-subject SUBJECT encodes JSON for it";
          case INVALID_TOPIC_EXCEPTION ->
              "that is not a valid topic name: use letters, digits, '.', '_' and '-'";
          case UNKNOWN_TOPIC_OR_PARTITION ->
              words
                  + (suggestion.isEmpty()
                      ? "; './barnabas topics list' shows topics and their partition counts"
                      : suggestion)
                  + "; './barnabas topics create TOPIC --partitions N' creates a topic with enough partitions";
          case TOPIC_AUTHORIZATION_FAILED,
              CLUSTER_AUTHORIZATION_FAILED,
              TRANSACTIONAL_ID_AUTHORIZATION_FAILED ->
              BlockingAdmin.errorMessage(code, words);
          default -> words.contains(code.name()) ? words : words + " (" + code + ")";
        };
  }
}
