package barnabas.compat.heap;

import static barnabas.compat.heap.LoadedBroker.call;
import static barnabas.compat.heap.LoadedBroker.times;
import static barnabas.compat.heap.RecordLoads.bytes;
import static barnabas.compat.heap.RecordLoads.concat;
import static barnabas.compat.heap.RecordLoads.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.compat.answers.Link;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.heap.LoadedBroker.Load;
import barnabas.harness.Wait;
import barnabas.record.BatchBuilder;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.record.Recompression;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchRequest;
import barnabas.wire.GetTelemetrySubscriptionsRequest;
import barnabas.wire.GetTelemetrySubscriptionsResponse;
import barnabas.wire.Payload;
import barnabas.wire.ProduceRequest;
import barnabas.wire.PushTelemetryRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Fills the memory for TLS records, waiting fetches, client metrics, compaction and recompression.
/// Its connections stay open until it is closed.
final class BufferLoads implements AutoCloseable {
  /// More than the concurrent loads open.
  private static final int LOAD_CONNECTIONS = 64;

  private final LoadedBroker broker;
  private final List<AutoCloseable> connections = new ArrayList<>();

  BufferLoads(LoadedBroker broker) {
    this.broker = broker;
  }

  List<Load> prepare() throws Exception {
    broker.createTopic("keys", 1, Map.of());
    broker.createTopic("idle", 500, Map.of());
    broker.createTopic("plain", 1, Map.of("compression.type", "uncompressed"));
    broker.configure(ConfigResource.Type.CLIENT_METRICS, "all", Map.of("metrics", "*"));
    writeKeys(Math.min(1_000_000, 6_000 * broker.heapMib));
    return List.of(this::compact, times(3, this::recompress));
  }

  void fill() throws Exception {
    fillClientMetrics();

    fillWaitingFetches();

    fillTlsBuffers();
  }

  @Override
  public void close() throws Exception {
    for (AutoCloseable each : connections) {
      each.close();
    }
  }

  /// The first key comes twice.
  private void writeKeys(int count) throws Exception {
    try (var producer = broker.producer("lz4")) {
      for (int i = 0; i < count; i++) {
        var _ =
            producer.send(new ProducerRecord<>("keys", bytes("" + Math.max(1, i)), new byte[0]));
      }
    }
  }

  private void compact() throws Exception {
    broker.configure(
        ConfigResource.Type.TOPIC,
        "keys",
        Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1"));
    var partition = new TopicPartition("keys", 0);
    try (var consumer =
        new KafkaConsumer<>(
            broker.settings(Map.of("max.partition.fetch.bytes", 1)),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      Scenarios.await(
          "compaction",
          180,
          () -> {
            consumer.seek(partition, 0);
            var records = consumer.poll(Duration.ofSeconds(1)).records(partition);
            return !records.isEmpty() && records.getFirst().offset() > 0;
          });
    }
  }

  private void recompress() throws IOException {
    assertThat(produceCompressed(2_000_000)).isEqualTo(ErrorCode.NONE);
    assertThat(produceCompressed(15_000_000)).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
  }

  private ErrorCode produceCompressed(int bytes) throws IOException {
    var plain =
        new BatchBuilder()
            .append(System.currentTimeMillis(), null, ByteBuffer.allocate(bytes))
            .build();
    var batch = Recompression.recompressed(plain, CompressionChoice.of(Compression.GZIP), bytes);
    var data = ProduceRequest.PartitionProduceData.DEFAULT.withRecords(Payload.of(batch.bytes()));
    var topic =
        ProduceRequest.TopicProduceData.DEFAULT.withName("plain").withPartitionData(List.of(data));
    try (Link link = broker.connect()) {
      return ErrorCode.firstIn(
          call(
              link,
              9,
              ProduceRequest.DEFAULT
                  .withAcks((short) -1)
                  .withTimeoutMs(30_000)
                  .withTopicData(List.of(topic))));
    }
  }

  /// Each push has 100 gauges with long names, which count as 70 KB.
  private void fillClientMetrics() throws Exception {
    byte[] gauge = field(5, field(1, concat(new byte[] {4 << 3 | 1}, new byte[8])));
    byte[][] metrics =
        IntStream.range(0, 100)
            .mapToObj(i -> field(2, concat(field(1, bytes(i + "m".repeat(250))), gauge)))
            .toArray(byte[][]::new);
    byte[] otlp = field(1, field(2, concat(metrics)));
    for (int i = 0; i < broker.heapMib / 2; i++) {
      Link link = connect();
      var subscription =
          (GetTelemetrySubscriptionsResponse)
              call(link, 0, GetTelemetrySubscriptionsRequest.DEFAULT);
      call(
          link,
          0,
          PushTelemetryRequest.DEFAULT
              .withClientInstanceId(subscription.clientInstanceId())
              .withSubscriptionId(subscription.subscriptionId())
              .withMetrics(ByteBuffer.wrap(otlp)));
    }
    assertThat(broker.metrics().lines().filter(line -> line.contains("series_dropped")))
        .anyMatch(line -> line.matches("\\w+ [1-9].*"));
  }

  private void fillWaitingFetches() throws IOException {
    var partitions =
        IntStream.range(0, 500)
            .mapToObj(FetchRequest.FetchPartition.DEFAULT::withPartition)
            .toList();
    var fetch =
        FetchRequest.DEFAULT
            .withMinBytes(1)
            .withMaxWaitMs(300_000)
            .withTopics(
                List.of(
                    FetchRequest.FetchTopic.DEFAULT.withTopic("idle").withPartitions(partitions)));
    for (int i = 0; i < broker.heapMib / 4; i++) {
      connect().send((short) 12, fetch);
    }
    // Only at the limit does a fetch return at once.
    assertThat(ErrorCode.firstIn(call(connect(), 12, fetch))).isEqualTo(ErrorCode.NONE);
  }

  /// Opens connections up to the limit. Then each stalls near the end of a TLS record of 16 KiB.
  private void fillTlsBuffers() throws Exception {
    List<Socket> sockets = new ArrayList<>();
    assertThatThrownBy(
            () -> {
              while (true) {
                Socket socket = broker.connectToTlsListener();
                connections.add(socket);
                broker.handshake(socket);
                sockets.add(socket);
              }
            })
        .isInstanceOf(IOException.class);
    assertThat(sockets.size()).isBetween(2 * broker.heapMib, 4 * broker.heapMib);
    byte[] record = ByteBuffer.allocate(16_000).put(new byte[] {23, 3, 3, 0x40, 0}).array();
    for (Socket socket : sockets) {
      socket.getOutputStream().write(record);
    }
    // The broker closes those that it read first. Until then, it rejects the other loads.
    int openMax = sockets.size() - LOAD_CONNECTIONS;
    Wait.until(
        "the broker to close stalled connections",
        Duration.ofSeconds(60),
        () -> {
          sockets.removeIf(BufferLoads::isClosedByBroker);
          return sockets.size() <= openMax;
        });
  }

  private static boolean isClosedByBroker(Socket socket) {
    try {
      socket.setSoTimeout(1);
      socket.getInputStream().readAllBytes();
      return true;
    } catch (SocketTimeoutException _) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Link connect() throws IOException {
    Link link = broker.connect();
    connections.add(link);
    return link;
  }
}
