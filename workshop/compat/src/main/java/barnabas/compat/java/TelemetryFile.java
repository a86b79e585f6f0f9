package barnabas.compat.java;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;

/// The plug-in without which Apache Kafka takes no client metrics. It appends a line to a file for
/// each push: the client's instance id, and the printable bytes of its metrics.
public final class TelemetryFile implements MetricsReporter, ClientTelemetryExporterProvider {
  /// The system property that names the file.
  static final String PROPERTY = "compat.telemetry";

  @Override
  public ClientTelemetryExporter clientTelemetryExporter() {
    return (_, push) -> {
      String text = StandardCharsets.ISO_8859_1.decode(push.data().duplicate()).toString();
      String line = push.clientInstanceId() + " " + text.replaceAll("[^!-~]+", " ") + "\n";
      try {
        Files.writeString(Path.of(System.getProperty(PROPERTY)), line, StandardOpenOption.APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }

  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public void init(List<KafkaMetric> metrics) {}

  @Override
  public void metricChange(KafkaMetric metric) {}

  @Override
  public void metricRemoval(KafkaMetric metric) {}

  @Override
  public void close() {}
}
