package barnabas.admin.connection;

import barnabas.admin.text.ToolFailure;
import barnabas.client.Cluster;
import barnabas.client.Delivery;
import barnabas.client.Producer;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends some records in order, with a producer of their own, and waits for the results.
public final class RecordSender {
  private RecordSender() {}

  /// The outcome of one record.
  public record Sent(int partition, long offset, @Nullable ToolFailure failure) {}

  /// @param prepare gets the producer's cluster before its first request
  public static List<Sent> send(
      ToolLoop loop,
      ProducerSettings settings,
      Consumer<Cluster> prepare,
      List<ProducerRecord> records) {
    return loop.await(
        promise -> {
          var producer = new Producer(loop.loop(), loop.connector(), loop.randomness(), settings);
          prepare.accept(producer.cluster());
          var outcomes = new Sent[records.size()];
          for (int i = 0; i < outcomes.length; i++) {
            Delivery delivery = delivery(outcomes, i);
            if (!producer.send(records.get(i), delivery)) {
              delivery.failed(ErrorCode.MESSAGE_TOO_LARGE, "the records are too large together");
            }
          }
          producer.close(() -> promise.complete(List.of(outcomes)));
        });
  }

  private static Delivery delivery(Sent[] outcomes, int index) {
    return Delivery.of(
        (partition, offset) -> outcomes[index] = new Sent(partition.partition(), offset, null),
        (code, message) ->
            outcomes[index] =
                new Sent(-1, -1, new ToolFailure(code, BlockingAdmin.errorMessage(code, message))));
  }
}
