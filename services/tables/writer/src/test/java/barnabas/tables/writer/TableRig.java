package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Admin;
import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.schemas.Schemas;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.WireFormat;
import barnabas.tables.catalog.Inspection;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.catalog.Warehouse;
import barnabas.tables.catalog.WriterOptions;
import barnabas.tables.files.PinnedTable;
import barnabas.tables.files.TableCatalog;
import barnabas.tables.files.WarehouseIo;
import barnabas.testkit.Barnabas;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;

/// A broker in this process, and writers whose rounds the test runs.
final class TableRig implements AutoCloseable {
  final Barnabas broker;
  final Cluster cluster;
  final Admin admin;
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
    admin = cluster.admin();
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

  /// That of a further process, for which one in `rarity` requests to the warehouse seems to fail.
  WriterContext failingContext(long seed, int rarity) throws IOException {
    WriterContext own = context("warehouse", broker.schemaRegistryUrl());
    Warehouse real = Warehouse.open(folder + "/warehouse");
    var random = new Random(seed);
    var failing =
        (ObjectStore)
            Proxy.newProxyInstance(
                ObjectStore.class.getClassLoader(),
                new Class<?>[] {ObjectStore.class},
                (_, method, arguments) -> {
                  Object result = method.invoke(real.store(), arguments);
                  if (random.nextInt(rarity) == 0) {
                    throw new IOException("injected");
                  }
                  return result;
                });
    var catalog =
        new TableCatalog(
            own.log(), new WarehouseIo(new Warehouse(real.url(), failing), folder), Map.of());
    return new WriterContext(
        own.node(), own.log(), catalog, own.names(), own.registry(), own.indexes());
  }

  /// A new topic with two partitions.
  ///
  /// @param configs of its table, as `key=value`
  Topic topic(String... configs) {
    var topic = new Topic("t" + topics++);
    // Some tests write old timestamps, which the first check of the retention would delete.
    broker.createTopic(topic.name, 2, Map.of("retention.ms", "-1"));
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
    long erasureMsMin = TableConfig.ERASURE_MS_MIN;
    private final Map<String, Integer> ids = new HashMap<>();

    Topic(String name) {
      this.name = name;
      writer = new TableWriter(context, name);
      configs.put(WriterOptions.FINALIZED, "true");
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
      Stream.of(values).forEach(value -> sendBytes(null, encode(type, schema, value)));
    }

    byte[] encode(SchemaType type, String schema, String value) {
      String text = schema.replace('\'', '"');
      int id =
          ids.computeIfAbsent(
              text,
              _ ->
                  new RegistryClient(context.registry())
                      .register(
                          name + "-" + ids.size(),
                          RegistryClient.request(type, text, List.of()),
                          false));
      PayloadCodec codec = Schemas.parse(new SchemaSource(type, text)).codec(null);
      return WireFormat.write(id, codec.messageIndexes(), codec.fromJson(value.replace('\'', '"')));
    }

    /// As `tables verify`.
    TableStatus.Verification verify() {
      configs.put("iceberg.verify", UUID.randomUUID().toString());
      TableStatus.Verification result = run(writer).verification();
      assertThat(result.token()).isEqualTo(configs.remove("iceberg.verify"));
      assertThat(result.failure()).isEmpty();
      return result;
    }

    Object inspect(Inspection.Kind kind, int rowsMax, Inspection.TableChange change) {
      return new Inspector(context).answer(new Inspection(kind, name, configs, rowsMax, change));
    }

    /// Checks a change as the commands do, and sets its configs.
    ///
    /// @param columns null to leave them
    Inspection.TablePreview change(
        String columns, Inspection.Inference inference, boolean rewrites) {
      return change(
          new Inspection.TableChange(
              columns == null ? Map.of() : Map.of("iceberg.json.columns", columns),
              inference,
              rewrites));
    }

    Inspection.TablePreview change(Inspection.TableChange change) {
      var preview = (Inspection.TablePreview) inspect(Inspection.Kind.PREVIEW, 5, change);
      configs.putAll(preview.configs());
      return preview;
    }

    TableConfig config() {
      return new TableConfig(name, Map.copyOf(configs), erasureMsMin);
    }

    /// Runs rounds until the writer waits.
    TableStatus run(TableWriter by) {
      long delayMs = 0;
      while (delayMs == 0) {
        delayMs = by.run(config());
      }
      return by.status();
    }

    Topic write() {
      TableStatus status = run(writer);
      assertThat(status.state()).as(status.reason()).isEqualTo(TableStatus.State.RUNNING);
      return this;
    }

    /// Expects the table to be blocked for each reason in turn, and then to run.
    void resume(String... reasons) {
      for (String reason : reasons) {
        TableStatus status = run(writer);
        assertThat(status.state()).as(status.reason()).isEqualTo(TableStatus.State.BLOCKED);
        assertThat(status.reason()).contains(reason);
        configs.put("iceberg.resume", status.resumeToken());
      }
      write();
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

  /// From the oldest to the newest.
  static List<DataFile> filesWithoutDeletes(Table table) {
    try (var tasks = table.newScan().planFiles()) {
      return StreamSupport.stream(tasks.spliterator(), false)
          .filter(each -> each.deletes().isEmpty())
          .map(FileScanTask::file)
          .sorted(
              Comparator.comparing(DataFile::dataSequenceNumber)
                  .thenComparing(DataFile::recordCount))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static DataFile copy(Table other, DataFile file) {
    String location = other.location() + "/data/copy-" + UUID.randomUUID() + ".parquet";
    try {
      Files.copy(Path.of(URI.create(file.location())), Path.of(URI.create(location)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return DataFiles.builder(other.specs().get(file.specId()))
        .copy(file)
        .withPath(location)
        .build();
  }

  static void addValues(Object value, Set<String> values) {
    switch (value) {
      case null -> {}
      case Record struct ->
          IntStream.range(0, struct.size()).forEach(i -> addValues(struct.get(i), values));
      case Collection<?> list -> list.forEach(each -> addValues(each, values));
      case Map<?, ?> map -> addValues(map.values(), values);
      case Number number ->
          values.add(new BigDecimal(number.toString()).stripTrailingZeros().toPlainString());
      default -> values.add(shown(value));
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
