package barnabas.host.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.shard.TelemetrySink.Client;
import barnabas.wire.Uuid;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests how the metrics that clients push are decoded, kept and shown.
class ClientMetricsTest {
  private static final String LABELS =
      "client_id=\"c\",client_instance_id=\"" + new Uuid(1, 1) + "\"";

  private long nanos;
  private ClientMetrics metrics = new ClientMetrics(10 << 20, () -> nanos);

  @Test
  void theWantedGaugesAndCountersAreShownUntilTheyExpire() throws IOException {
    push(
        "alice",
        gauge("a.lag", 1.5, "topic", "t", "partition", "0"),
        counter("a.sent", 7),
        gauge("b.other", 1));

    assertThat(page())
        .containsExactlyInAnyOrder(
            "barnabas_client_info{"
                + LABELS
                + ",host=\"h\",software_name=\"java\",software_version=\"4\",user=\"alice\"} 1",
            "barnabas_client_gauge{attributes=\"partition=0\","
                + LABELS
                + ",name=\"a.lag\",topic=\"t\",user=\"alice\"} 1.5",
            "barnabas_client_counter_total{attributes=\"\","
                + LABELS
                + ",name=\"a.sent\",topic=\"\",user=\"alice\"} 7.0",
            "barnabas_client_series_dropped_total 0.0");
    nanos += 60_000_000_000L;
    assertThat(page()).containsExactly("barnabas_client_series_dropped_total 0.0");
  }

  @Test
  void aPushReplacesOnlyTheSeriesOfItsOwnUser() throws IOException {
    push("alice", gauge("a.old", 1));
    push("alice", gauge("a.new", 1));
    push("eve", gauge("a.new", 2));

    assertThat(page())
        .filteredOn(line -> line.contains("_gauge"))
        .hasSize(2)
        .allMatch(line -> line.contains("a.new"));
  }

  @Test
  void anIntegerIsAnAttributeToo() throws IOException {
    ByteString node = text("node.id").concat(field(2, field(3, Field.newBuilder().addVarint(2))));
    ByteString point = field(6, Field.newBuilder().addFixed64(1)).concat(field(7, node));

    push("alice", text("a.latency").concat(field(5, field(1, point))));

    assertThat(page()).anyMatch(line -> line.contains("attributes=\"node.id=2\""));
  }

  @Test
  void aClientsTextStaysInItsLabel() throws IOException {
    push(
        "alice",
        gauge("a.\"} 1\nbarnabas_topics 9\r\\", 1, "user", "x".repeat(9_000)),
        counter("a.negative", -1));

    assertThat(page())
        .hasSize(3)
        .allMatch(line -> line.length() < 500)
        .anyMatch(
            line ->
                line.endsWith(
                    "name=\"a.\\\"} 1?barnabas_topics 9?\\\\\",topic=\"\",user=\"alice\"} 1.0"));
  }

  @Test
  void seriesAndMemoryAreBoundedAndExpiredClientsMakeRoom() throws IOException {
    metrics = new ClientMetrics(600_000, () -> nanos);
    ByteString[] many =
        IntStream.range(0, ClientMetrics.SERIES_OF_CLIENT_MAX + 5)
            .mapToObj(i -> gauge("a." + i, i))
            .toArray(ByteString[]::new);

    push("alice", many);
    push("bob", many);
    assertThat(page())
        .hasSize(2_002)
        .contains("barnabas_client_series_dropped_total 2010.0")
        .noneMatch(line -> line.contains("bob"));
    nanos += 60_000_000_000L;
    push("bob", many);
    assertThat(page()).hasSize(2_002).noneMatch(line -> line.contains("alice"));
  }

  @Test
  void damagedBytesAreRefusedOrAreOtherMetrics() throws IOException {
    byte[] valid = data(gauge("a.lag", 1, "topic", "t"), counter("a.sent", 7));
    byte[] nestedGroups = new byte[100_000];
    Arrays.fill(nestedGroups, (byte) 0x0b);
    var random = new Random(1);

    assertThat(accept("alice", nestedGroups)).isFalse();
    assertThat(accept("alice", Arrays.copyOf(valid, valid.length - 1))).isFalse();
    for (int i = 0; i < 3_000; i++) {
      byte[] changed = valid.clone();
      changed[random.nextInt(changed.length)] = (byte) random.nextInt();
      accept("alice", changed);
      assertThat(page()).hasSizeLessThan(5).allMatch(line -> line.startsWith("barnabas_client_"));
    }
  }

  private void push(String user, ByteString... pushed) {
    assertThat(accept(user, data(pushed))).isTrue();
  }

  private boolean accept(String user, byte[] bytes) {
    var client = new Client(user, new Uuid(1, 1), "c", "java", "4", "h");
    return metrics.accept(client, List.of("a."), ByteBuffer.wrap(bytes), 60_000);
  }

  private List<String> page() throws IOException {
    var families = new Families();
    metrics.addTo(families);
    var out = new ByteArrayOutputStream();
    ExpositionFormats.init()
        .findWriter(null)
        .write(out, new MetricSnapshots(families.snapshots()), EscapingScheme.UNDERSCORE_ESCAPING);
    return out.toString(UTF_8).lines().filter(line -> !line.startsWith("#")).toList();
  }

  private static byte[] data(ByteString... pushed) {
    ByteString scope =
        ByteString.copyFrom(Arrays.stream(pushed).map(each -> field(2, each)).toList());
    return field(1, field(2, scope)).toByteArray();
  }

  /// @param attributes keys and values in turn
  private static ByteString gauge(String name, double value, String... attributes) {
    ByteString point = field(4, Field.newBuilder().addFixed64(Double.doubleToLongBits(value)));
    for (int i = 0; i < attributes.length; i += 2) {
      point = point.concat(field(7, text(attributes[i]).concat(field(2, text(attributes[i + 1])))));
    }
    return text(name).concat(field(5, field(1, point)));
  }

  private static ByteString counter(String name, long value) {
    ByteString sum =
        field(1, field(6, Field.newBuilder().addFixed64(value)))
            .concat(field(2, Field.newBuilder().addVarint(2)))
            .concat(field(3, Field.newBuilder().addVarint(1)));
    return text(name).concat(field(7, sum));
  }

  private static ByteString text(String text) {
    return field(1, ByteString.copyFromUtf8(text));
  }

  private static ByteString field(int number, ByteString message) {
    return field(number, Field.newBuilder().addLengthDelimited(message));
  }

  private static ByteString field(int number, Field.Builder value) {
    return UnknownFieldSet.newBuilder().addField(number, value.build()).build().toByteString();
  }
}
