package barnabas.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.record.BatchBuilder;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.transfer.Endpoints;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Writes logs with chosen offsets, timestamps and markers into a broker, as an import does.
public final class CraftedLogs implements AutoCloseable {
  private final Broker broker;
  private final Endpoint endpoint;

  public CraftedLogs(Broker broker) {
    this.broker = broker;
    var options = new ConnectionOptions();
    options.bootstrap = broker.address;
    endpoint = Endpoints.patient(options, _ -> {});
  }

  /// Creates a topic without retention.
  public void create(String topic, int partitions, String cleanupPolicy) {
    broker
        .run(
            "topics create %s --partitions %d --config import.source=test --config retention.ms=-1 --config cleanup.policy=%s"
                .formatted(topic, partitions, cleanupPolicy)
                .split(" ", -1))
        .done();
  }

  public void append(String topic, int partition, long startOffset, RecordBatch... batches) {
    ByteBuffer bytes =
        ByteBuffer.allocate(Stream.of(batches).mapToInt(RecordBatch::sizeInBytes).sum());
    Stream.of(batches).forEach(batch -> bytes.put(batch.bytes()));
    Uuid id = requireNonNull(endpoint.describe().topic(topic)).id();
    endpoint.append(
        Map.of(
            new TopicPartition(topic, partition),
            new CopyAdmin.Batches(id, 0, startOffset, bytes.flip())));
  }

  /// Opens a topic to producers.
  public void finish(String topic) {
    broker.run("topics", "alter", topic, "--delete-config", "import.source").done();
  }

  /// @param records each as `key:value`, or `key` for a tombstone; a millisecond apart
  public static RecordBatch batch(long offset, long timestampMs, String... records) {
    return at(offset, builder(timestampMs, records).build());
  }

  public static RecordBatch inTransaction(long offset, long producerId, String... records) {
    return at(
        offset, builder(1, records).producer(producerId, (short) 0, 0).transactional().build());
  }

  public static RecordBatch marker(long offset, long producerId, boolean committed, long timeMs) {
    return at(offset, new ControlMarker(committed, 0).batch(producerId, (short) 0, timeMs));
  }

  /// The committed records of a topic, sorted.
  public static List<String> records(Broker broker, String topic, String format) {
    return broker
        .run("consume", topic, "--isolation-level", "read_committed", "--format", format + "\\n")
        .done()
        .stream()
        .sorted()
        .toList();
  }

  @Override
  public void close() {
    endpoint.close();
  }

  private static BatchBuilder builder(long timestampMs, String... records) {
    var builder = new BatchBuilder();
    for (int i = 0; i < records.length; i++) {
      String[] parts = records[i].split(":", -1);
      builder.append(
          timestampMs + i,
          UTF_8.encode(parts[0]),
          parts.length < 2 ? null : UTF_8.encode(parts[1]));
    }
    return builder;
  }

  private static RecordBatch at(long offset, RecordBatch batch) {
    batch.assign(offset, 0);
    return batch;
  }
}
