package barnabas.compat.security;

import static barnabas.compat.harness.JavaCluster.bytes;
import static barnabas.compat.harness.JavaCluster.text;
import static barnabas.compat.harness.Scenarios.check;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.JavaCluster;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Program;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/// Runs an [AuthCheck] with kafka-clients, in this process.
final class JavaAuthCheck {

  /// Reports the outcome as the other clients' programs do.
  static Program.Ended attempt(AuthCheck visit) {
    try {
      make(visit, Map.of());
      return new Program.Ended(0, "");
    } catch (ExecutionException | KafkaException e) {
      return new Program.Ended(1, e + ", " + e.getCause());
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// @param more properties that override those of the [Login]
  static void make(AuthCheck visit, Map<String, String> more)
      throws ExecutionException, InterruptedException {
    var cluster = new JavaCluster(visit.login().address(), visit.login().user());
    var settings = new HashMap<String, Object>(visit.login().properties());
    settings.putAll(more);
    List<String> numbers = IntStream.range(0, AuthCheck.RECORDS).mapToObj(String::valueOf).toList();
    try (var producer = cluster.producer(settings)) {
      for (String number : numbers) {
        String value = number + " ".repeat(AuthCheck.RECORD_BYTES - number.length());
        producer.send(new ProducerRecord<>(visit.topic(), bytes(value))).get();
        LockSupport.parkNanos(visit.pauseMs() * 1_000_000L);
      }
      check(
          visit.pauseMs() == 0 || reauthentications(producer.metrics()) > 0,
          "the client did not reauthenticate");
      Scenarios.failsWith(
          TopicAuthorizationException.class, () -> producer.partitionsFor("forbidden"));
    }
    settings.put("group.id", visit.topic());
    try (var consumer = cluster.consumer("", settings)) {
      consumer.subscribe(List.of(visit.topic()));
      var read = JavaCluster.read(consumer, AuthCheck.RECORDS);
      equal(read.stream().map(record -> text(record.value()).strip()).toList(), numbers);
      consumer.commitSync();
    }
  }

  static double reauthentications(Map<MetricName, ? extends Metric> ofClient) {
    return ofClient.values().stream()
        .filter(metric -> metric.metricName().name().equals("successful-reauthentication-total"))
        .mapToDouble(metric -> (Double) metric.metricValue())
        .sum();
  }

  private JavaAuthCheck() {}
}
