package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.schemas.Schemas;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.WireFormat;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.files.PinnedTable;
import barnabas.testkit.Barnabas;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;

/// A broker in this process, and writers whose rounds the test runs.
final class TableRig implements AutoCloseable {
  final Barnabas broker;
  final Cluster cluster;
  final Producer producer;
  final Path folder;
  final WriterContext context;
  private final List<WriterContext> contexts = new ArrayList<>();
  private int topics;

  TableRig(Path folder) throws IOException {
    this(folder, Barnabas.start());
  }

  TableRig(Path folder, Barnabas broker) throws IOException {
    this.broker = broker;
    cluster = Cluster.at(broker.bootstrapServers());
    producer =
        cluster.producer(
            Map.of("max.request.size", "30000000", "compression.type", "zstd", "linger.ms", "0"));
    this.folder = folder;
    context = context("warehouse", broker.schemaRegistryUrl());
  }

  /// That of a further process.
  WriterContext context(String warehouse, String registry) throws IOException {
    contexts.add(
        WriterContext.open(
            Map.of(
                "directory",
                folder + "/cache-" + contexts.size(),
                "node",
                "" + contexts.size(),
                "warehouse",
                folder + "/" + warehouse,
                "namespace",
                "kafka"),
            Map.of(
                "client.bootstrap.servers",
                broker.bootstrapServers(),
                "registry.schema.registry.url",
                registry)));
    return contexts.getLast();
  }

  /// A new topic with two partitions.
  ///
  /// @param configs of its table, as `key=value`
  Topic topic(String... configs) {
    var topic = new Topic("t" + topics++);
    broker.createTopic(topic.name, 2);
    Stream.of(configs)
        .map(each -> each.split("=", 2))
        .forEach(pair -> topic.configs.put(pair[0], pair[1]));
    return topic;
  }

  @Override
  public void close() {
    contexts.forEach(each -> each.log().close());
    cluster.close();
    broker.close();
  }

  final class Topic {
    final String name;
    final Map<String, String> configs = new HashMap<>();
    final TableWriter writer;
    private int subjects;

    Topic(String name) {
      this.name = name;
      writer = new TableWriter(context, name);
    }

    void send(String key, String value) {
      sendBytes(key, value == null ? null : value.replace('\'', '"').getBytes(UTF_8));
    }

    void sendBytes(String key, byte[] value) {
      producer.send(record(0, ProducerRecord.NOW, key, value)).join();
    }

    ProducerRecord record(int partition, long timestampMs, String key, byte[] value) {
      return new ProducerRecord(
          name,
          partition,
          timestampMs,
          key == null ? null : UTF_8.encode(key),
          value == null ? null : ByteBuffer.wrap(value),
          List.of());
    }

    /// Registers a schema, and sends values in JSON. Both have `'` for quotes.
    void send(SchemaType type, String schema, String... values) {
      String text = schema.replace('\'', '"');
      int id =
          new RegistryClient(context.registry())
              .register(
                  name + "-" + subjects++, RegistryClient.request(type, text, List.of()), false);
      PayloadCodec codec = Schemas.parse(new SchemaSource(type, text)).codec(null);
      for (String value : values) {
        sendBytes(
            null,
            WireFormat.write(id, codec.messageIndexes(), codec.fromJson(value.replace('\'', '"'))));
      }
    }

    /// Runs rounds until the writer waits.
    TableStatus run(TableWriter by) {
      long delayMs = 0;
      while (delayMs == 0) {
        delayMs = by.run(new TableConfig(name, Map.copyOf(configs)));
      }
      return by.status();
    }

    Topic write() {
      TableStatus status = run(writer);
      assertThat(status.state()).as(status.reason()).isEqualTo(TableStatus.State.RUNNING);
      return this;
    }

    PinnedTable table() {
      return context.catalog().load("kafka." + name, name);
    }

    /// The columns but the first, as `name type`.
    List<String> columns() {
      return table().table().schema().columns().stream()
          .skip(1)
          .map(
              each ->
                  each.name() + " " + each.type().toString().replaceAll("\\d+: |: optional", ""))
          .toList();
    }

    /// Their values, in the order of the records.
    List<String> rows() {
      int count = columns().size();
      return read(table()).stream()
          .map(
              row ->
                  IntStream.rangeClosed(1, count)
                      .mapToObj(i -> shown(row.get(i)))
                      .collect(Collectors.joining("|")))
          .toList();
    }

    List<Record> errors() {
      return read(context.catalog().load("kafka_errors." + name, name));
    }

    List<String> reasons() {
      return errors().stream().map(row -> (String) row.get(1)).toList();
    }
  }

  static Object kafka(Record row, String field) {
    return ((Record) row.get(0)).getField(field);
  }

  static String shown(Object value) {
    return value instanceof ByteBuffer bytes
        ? UTF_8.decode(bytes.duplicate()).toString()
        : String.valueOf(value);
  }

  /// With the library's own reader, which applies the deletes.
  static List<Record> read(PinnedTable table) {
    List<Record> rows = new ArrayList<>();
    if (table != null) {
      try (var all = IcebergGenerics.read(table.table()).build()) {
        all.forEach(rows::add);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    rows.sort(Comparator.comparing(row -> (Long) kafka(row, "offset")));
    return rows;
  }
}
