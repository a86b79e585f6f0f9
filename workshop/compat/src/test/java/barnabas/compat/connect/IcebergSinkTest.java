package barnabas.compat.connect;

import static barnabas.compat.harness.JavaCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.S3Proxy;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Suites;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import barnabas.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Iceberg's sink fills a table, by the recipes of docs/develop/connect-recipes.md. DuckDB reads
/// it.
@Tag("connectors")
final class IcebergSinkTest {
  private static final Path CLIENTS =
      Checkout.ROOT.resolve("workshop/compat/clients").toAbsolutePath();
  private static final long DEADLINE_S = 240;
  private static final int BATCH_COUNT = 1_000;
  private static final String PLUGIN =
      """
      org.apache.iceberg:iceberg-kafka-connect:1.12.0
      --with org.apache.iceberg:iceberg-parquet:1.12.0
      --with org.apache.hadoop:hadoop-client-runtime:3.4.3
      --with org.xerial:sqlite-jdbc:3.55.0.0
      """;
  private static final String FOR_S3 =
      """
      --with org.apache.iceberg:iceberg-aws:1.12.0
      --with org.apache.iceberg:iceberg-aws-bundle:1.12.0
      """;
  private static final String SETTINGS =
      """
      topics=%s
      key.converter=org.apache.kafka.connect.storage.StringConverter
      value.converter=org.apache.kafka.connect.json.JsonConverter
      value.converter.schemas.enable=false
      iceberg.tables=shop.orders
      iceberg.tables.auto-create-enabled=true
      iceberg.control.commit.interval-ms=5000
      iceberg.kafka.bootstrap.servers=%s
      iceberg.kafka.session.timeout.ms=10000
      iceberg.catalog.type=jdbc
      iceberg.catalog.uri=jdbc:sqlite:%s
      """;

  /// With endpoint, region and keys given, Amazon's client asks no other host.
  private static final String S3_SETTINGS =
      """
      iceberg.catalog.warehouse=s3://lake/warehouse
      iceberg.catalog.io-impl=org.apache.iceberg.aws.s3.S3FileIO
      iceberg.catalog.client.region=us-east-1
      iceberg.catalog.s3.endpoint=http://127.0.0.1:%1$d
      iceberg.catalog.s3.path-style-access=true
      iceberg.catalog.s3.access-key-id=${file:%2$s:s3proxy.identity}
      iceberg.catalog.s3.secret-access-key=${file:%2$s:s3proxy.credential}
      """;

  private final List<String> sent = new ArrayList<>();
  @TempDir private Path folder;
  @AutoClose private Broker broker;
  private Cli cli;
  private ClusterView cluster;
  private String topic;

  @BeforeEach
  void startBroker() throws Exception {
    broker = Broker.start("connect.listener=127.0.0.1:" + Ports.free());
    cli = Cli.of(broker);
    cluster = new ClusterView(broker.address(), "connect");
    topic = cluster.topics().topic("orders", 3);
  }

  @Test
  void recordsBecomeRowsOfATableInAFolderAndABadOneADeadLetter() throws Exception {
    cluster.topics().produce(List.of(new ProducerRecord<>(topic, bytes("{no JSON"))), Map.of());
    send();

    add(PLUGIN, "iceberg.catalog.warehouse=" + folder.resolve("warehouse"));

    assertThat(awaitRows()).containsExactlyInAnyOrderElementsOf(sent);
    assertThat(cluster.values("dead-letters.lake")).containsExactly("{no JSON");
  }

  @Test
  void recordsBecomeRowsInS3OnceThoughTheWorkerIsKilled() throws Exception {
    int port = Ports.free();
    Path keys = folder.resolve("s3.properties");
    Node s3 = S3Proxy.start(port, keys, buckets());
    try {
      send();
      add(PLUGIN + FOR_S3, S3_SETTINGS.formatted(port, keys));
      awaitRows();

      send();
      cli.killWorker();
      send();

      assertThat(awaitRows()).containsExactlyInAnyOrderElementsOf(sent);
    } finally {
      s3.kill();
    }
  }

  private void add(String plugin, String storage) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("lake.properties"),
            SETTINGS.formatted(topic, broker.address(), catalog()) + storage);
    cli.run("connect add " + plugin + " --name lake --dead-letters --file", file.toString());
  }

  private void send() throws Exception {
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    for (int i = 0; i < BATCH_COUNT; i++) {
      int id = sent.size();
      String customer = "customer-" + id % 17;
      boolean paid = id % 2 == 0;
      String json = "{\"id\":%d,\"customer\":\"%s\",\"paid\":%b}".formatted(id, customer, paid);
      records.add(new ProducerRecord<>(topic, bytes(customer), bytes(json)));
      sent.add("row %d %s %b".formatted(id, customer, paid));
    }
    cluster.topics().produce(records, Map.of());
  }

  /// The table, once it has all that was sent. The offsets tell when to look, at far less cost.
  private List<String> awaitRows() throws Exception {
    Scenarios.await("the sink's offsets", DEADLINE_S, () -> committedCount() >= sent.size());
    Scenarios.await(
        "all rows", DEADLINE_S, () -> rows().stream().distinct().count() >= sent.size());
    return rows();
  }

  private long committedCount() throws Exception {
    return cluster.committed("lake", topic).values().stream().mapToLong(Long::longValue).sum();
  }

  private List<String> rows() {
    String reader = CLIENTS.resolve("iceberg-reader/Rows.java").toString();
    Program.Ended read =
        Program.run(folder, "", java("iceberg-reader", reader, catalog(), buckets()));
    assertThat(read.code()).as(read.output()).isZero();
    return read.output().lines().filter(line -> line.startsWith("row ")).toList();
  }

  private Path catalog() {
    return folder.resolve("catalog.db");
  }

  private Path buckets() {
    return folder.resolve("buckets");
  }

  private static List<String> java(String client, String main, Object... arguments) {
    Path jars = Checkout.TARGET.resolve(client).toAbsolutePath();
    Suites.jars(CLIENTS.resolve(client), jars).prepare();
    List<String> command = new ArrayList<>(Suites.jvm(jars + "/*", main));
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    return command;
  }
}
