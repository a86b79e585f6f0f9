package barnabas.host.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.counters.TopicReads;
import barnabas.broker.measure.ClusterMetrics;
import barnabas.broker.measure.LagReport;
import barnabas.broker.measure.NodeMetrics;
import barnabas.broker.measure.PartitionMetrics;
import barnabas.broker.measure.ShardMetrics;
import barnabas.broker.measure.TierMetrics;
import barnabas.broker.measure.TopicMetrics;
import barnabas.broker.measure.TransactionReport;
import barnabas.replica.model.PartitionCounts;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests the text of the series of topics and partitions.
class LogSeriesTest {
  private static final PartitionCounts.Reading COUNTS =
      new PartitionCounts.Reading(3, 12_345_678, 0, 1, 0, 0, 0);

  @Test
  void aTieredTopicHasItsRemoteSizeAndUploadLag() throws IOException {
    assertThat(page(false))
        .contains(
            "barnabas_topic_remote_bytes{topic=\"a\"} 1000.0",
            "barnabas_topic_upload_lag_bytes{topic=\"a\"} 80.0",
            "barnabas_topic_upload_overdue_seconds{topic=\"a\"} 7.0",
            "barnabas_topic_remote_delayed_partitions{topic=\"a\"} 2.0",
            "barnabas_topic_remote_damaged_partitions{topic=\"a\"} 0.0");
  }

  @Test
  void theTextIsThatOfThePrometheusLibraryInBothFormats() throws IOException {
    var families = new Families();
    families.add(Metric.PARTITION_OPEN_TRANSACTION_SECONDS, 0.25, "a.b", "7");
    families.add(Metric.PARTITION_TROUBLE, 1, "a.b", "7", "offline");
    families.add(Metric.TOPIC_IN_BYTES, 9_999_999, "a.b");
    families.add(Metric.TOPIC_IN_BYTES, 10_000_000, "c");
    families.add(Metric.TOPIC_SIZE_BYTES, 0, "c");

    for (boolean openMetrics : List.of(false, true)) {
      var expected = new ByteArrayOutputStream();
      ExpositionFormats.init()
          .findWriter(openMetrics ? "application/openmetrics-text" : null)
          .write(
              expected,
              new MetricSnapshots(families.snapshots()),
              EscapingScheme.UNDERSCORE_ESCAPING);
      var bytes = new ByteArrayOutputStream();
      var out = new SeriesWriter(bytes, openMetrics);
      out.partition(Metric.PARTITION_OPEN_TRANSACTION_SECONDS, "a.b", 7, 0.25);
      out.reason(Metric.PARTITION_TROUBLE, "a.b", 7, "offline");
      out.topic(Metric.TOPIC_IN_BYTES, "a.b", 9_999_999);
      out.topic(Metric.TOPIC_IN_BYTES, "c", 10_000_000);
      out.topic(Metric.TOPIC_SIZE_BYTES, "c", 0);
      out.flush();

      List<String> lines = bytes.toString(UTF_8).lines().toList();
      assertThat(expected.toString(UTF_8).lines()).containsSubsequence(lines);
      assertThat(lines).hasSize(13);
    }
  }

  @Test
  void loopsAreSummedByTopicAndNoSeriesIsRepeated() throws IOException {
    assertThat(page(false))
        .doesNotHaveDuplicates()
        .contains(
            "barnabas_topic_in_records_total{topic=\"a\"} 6.0",
            "barnabas_topic_out_bytes_total{topic=\"a\"} 20.0",
            "barnabas_isr_shrinks_total{topic=\"a\"} 2.0",
            "barnabas_partition_last_stable_offset_lag{partition=\"4\",topic=\"a\"} 1.0")
        .noneMatch(line -> line.contains("trouble") || line.contains("topic_size"));
  }

  @Test
  void aLargeNodeHasSizesByTopicAndNamesTheTroubles() throws IOException {
    assertThat(page(true))
        .contains("barnabas_topic_size_bytes{topic=\"a\"} 200.0")
        .filteredOn(line -> line.startsWith("barnabas_partition_trouble"))
        .containsExactly(
            "barnabas_partition_trouble{partition=\"4\",reason=\"under_replicated\",topic=\"a\"} 1.0",
            "barnabas_partition_trouble{partition=\"4\",reason=\"held_back\",topic=\"a\"} 1.0");
  }

  private static List<String> page(boolean large) throws IOException {
    var shard =
        new ShardMetrics(
            "loop",
            new TreeMap<>(),
            0,
            0,
            List.of(),
            new ShardMetrics.Totals(1, 1, 0, 1, 1, 0, 0, 0),
            List.of(
                new TopicMetrics(
                    "a",
                    true,
                    1,
                    1,
                    100,
                    3,
                    0,
                    COUNTS,
                    new TierMetrics.Totals(500, 40, 7_000, 1, 0))),
            List.of(
                new PartitionMetrics(
                    "a", 4, true, false, 3, 3, 2, 2, 0, 0, 3, 2, 40_000, 3, 100, 1, COUNTS)),
            Map.of("a", new TopicReads.Read(10, 1)),
            Map.of());
    var lag = new LagReport(List.of(), Map.of(), 0, 0, 0, 0);
    var node =
        new NodeMetrics(
            1, large, 0, ClusterMetrics.NONE, List.of(shard, shard), lag, TransactionReport.NONE);
    var bytes = new ByteArrayOutputStream();
    new LogSeries(node).write(new SeriesWriter(bytes, false));
    return bytes.toString(UTF_8).lines().toList();
  }
}
