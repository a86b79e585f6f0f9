package barnabas.host.metrics;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Writes the counters and gauges of topics and partitions as the Prometheus library does, through
/// a small buffer. The library needs all samples as objects first, some 300 bytes each. Owned by
/// the thread that sends the page.
///
/// Nothing is escaped: a topic's name has only ASCII letters, digits, `.`, `_` and `-`.
final class SeriesWriter {
  private static final int BUFFER_CHARACTERS = 32 << 10;

  /// From here on, Java writes a `double` with an exponent.
  private static final long PLAIN_VALUE_MAX = 10_000_000;

  private final OutputStream out;
  private final boolean openMetrics;
  private final StringBuilder text = new StringBuilder();
  private @Nullable Metric family;
  private String sampleName = "";

  /// @param openMetrics false for Prometheus' text format
  SeriesWriter(OutputStream out, boolean openMetrics) {
    this.out = out;
    this.openMetrics = openMetrics;
  }

  /// Writes a topic's sample. All samples of one metric must follow each other.
  void topic(Metric metric, String topic, long value) throws IOException {
    begin(metric);
    end(topic, (double) value);
  }

  void partition(Metric metric, String topic, int partition, double value) throws IOException {
    begin(metric);
    text.append("partition=\"").append(partition).append("\",");
    end(topic, value);
  }

  /// Writes a sample of value 1, which says why a partition is listed.
  void reason(Metric metric, String topic, int partition, String reason) throws IOException {
    begin(metric);
    text.append("partition=\"").append(partition).append("\",");
    text.append("reason=\"").append(reason).append("\",");
    end(topic, 1);
  }

  void flush() throws IOException {
    out.write(text.toString().getBytes(StandardCharsets.US_ASCII));
    text.setLength(0);
  }

  private void begin(Metric metric) {
    if (metric != family) {
      family = metric;
      boolean counter = metric.kind() == Metric.Kind.COUNTER;
      sampleName = metric.baseName() + (counter ? "_total" : "");
      String name = openMetrics ? metric.baseName() : sampleName;
      String help = "# HELP " + name + " " + metric.help() + "\n";
      String type = "# TYPE " + name + (counter ? " counter\n" : " gauge\n");
      text.append(openMetrics ? type + help : help + type);
    }
    text.append(sampleName).append('{');
  }

  private void end(String topic, double value) throws IOException {
    text.append("topic=\"").append(topic).append("\"} ");
    if (value == Math.rint(value) && Math.abs(value) < PLAIN_VALUE_MAX) {
      text.append((int) value).append(".0\n");
    } else {
      text.append(value).append('\n');
    }
    if (text.length() >= BUFFER_CHARACTERS) {
      flush();
      // Virtual threads are not preempted, and the probes run on the same carriers.
      Thread.yield();
    }
  }
}
