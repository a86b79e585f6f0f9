package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.objects.StoreUrl;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.catalog.Warehouse;
import barnabas.tables.files.TableCatalog;
import barnabas.tables.files.WarehouseIo;
import barnabas.testkit.Fault;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The files of a table, their locations, and the login to another catalog.
@Tag("slow")
class StorageTest {
  @TempDir static Path folder;
  @AutoClose private static TableRig rig;

  @BeforeAll
  static void start() throws IOException {
    rig = new TableRig(folder);
  }

  @Test
  void aCatalogThatTakesNoCommitShowsAfterOneRound() {
    var topic = rig.topic();
    topic.send(null, "a");
    topic.write().send(null, "b");
    Fault outage = rig.broker.on(ApiKey.PRODUCE).always().answer(ErrorCode.INVALID_RECORD);

    TableStatus status = topic.run(topic.writer);
    outage.remove();

    assertThat(status.state()).isEqualTo(TableStatus.State.FAILED);
    assertThat(status.reason()).contains("cannot write to _barnabas_tables");
    assertThat(topic.write().rows()).containsExactly("a", "b");
  }

  @Test
  void timestampsInNoOrderGiveOneFileForEachDay() {
    var topic = rig.topic("iceberg.maintenance.enable=false");
    var random = new Random(1);
    int days = 520;
    IntStream.range(0, 4_000)
        .mapToObj(_ -> topic.record(0, random.nextInt(days) * 86_400_000L, null, new byte[1]))
        .map(rig.producer::send)
        .toList()
        .forEach(CompletableFuture::join);

    TableStatus.Contents contents = topic.write().writer.status().contents();

    assertThat(contents.rows()).isEqualTo(4_000);
    assertThat(contents.files()).isLessThanOrEqualTo(days);
  }

  @Test
  void aManifestListThatIsCutAnywhereIsRefusedAlsoWithoutItsLength() throws IOException {
    var topic = rig.topic();
    topic.send(null, "a");
    var table = topic.write().table().table();
    String location = table.currentSnapshot().manifestListLocation();
    byte[] bytes = Files.readAllBytes(Path.of(URI.create(location)));

    for (int length = bytes.length - 1;
        length >= 0;
        length -= length > bytes.length - 400 ? 1 : 97) {
      Files.write(Path.of(URI.create(location)), Arrays.copyOf(bytes, length));

      assertThatThrownBy(() -> table.io().newInputFile(location).newStream())
          .as("%d of %d bytes", length, bytes.length)
          .hasMessageContaining(location);
    }
  }

  @Test
  void aRefusedTokenLeadsToANewLogin() throws IOException {
    var tokens = new AtomicInteger();
    var validToken = new AtomicInteger(1);
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1/oauth/tokens",
        exchange ->
            answer(
                exchange,
                200,
                "{'access_token':'t%d','token_type':'bearer','expires_in':3600}"
                    .formatted(tokens.incrementAndGet())));
    server.createContext(
        "/v1/config", exchange -> answer(exchange, 200, "{'defaults':{},'overrides':{}}"));
    server.createContext(
        "/v1/namespaces",
        exchange -> {
          int status =
              exchange.getRequestHeaders().getFirst("Authorization").equals("Bearer t" + validToken)
                  ? 404
                  : 401;
          answer(
              exchange,
              status,
              "{'error':{'message':'no','type':'NoSuchTableException','code':%d}}"
                  .formatted(status));
        });
    server.start();
    try {
      var catalog =
          new TableCatalog(
              rig.context.log(),
              new WarehouseIo(Warehouse.open(folder + "/warehouse"), folder),
              Map.of(
                  "uri",
                  "http://127.0.0.1:" + server.getAddress().getPort(),
                  "credential",
                  "id:secret"));
      assertThat(catalog.load("kafka.t", "t")).isNull();

      validToken.set(2);

      assertThat(catalog.load("kafka.t", "t")).isNull();
    } finally {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', core.windows.net",
    "?endpoint=http://127.0.0.1:10000/account, core.windows.net",
    "?endpoint=https://account.blob.core.chinacloudapi.cn/, core.chinacloudapi.cn",
    "?endpoint=https://account.blob.core.usgovcloudapi.net, core.usgovcloudapi.net"
  })
  void aLocationInAzureNamesTheCloudOfItsEndpoint(String options, String cloud) throws IOException {
    var warehouse =
        new Warehouse(
            StoreUrl.parse("azure://account/lake/tables" + options),
            Warehouse.open(folder + "/warehouse").store());

    String location = warehouse.readersLocation("a/b");

    assertThat(location).isEqualTo("abfss://lake@account.dfs." + cloud + "/tables/a/b");
    assertThat(warehouse.name(location)).isEqualTo("a/b");
    assertThat(warehouse.name("abfss://lake@account.dfs.core.windows.net/tables/a/b"))
        .isEqualTo("a/b");
  }

  private static void answer(HttpExchange exchange, int status, String json) throws IOException {
    try (exchange) {
      byte[] body = json.replace('\'', '"').getBytes(UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
