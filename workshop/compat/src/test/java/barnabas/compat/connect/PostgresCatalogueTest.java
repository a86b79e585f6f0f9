package barnabas.compat.connect;

import static barnabas.compat.harness.Scenarios.RECOVERY_S;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Ports;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The worker's comparison of a PostgreSQL source's settings with the database's catalogue.
@Tag("connectors")
final class PostgresCatalogueTest {
  /// Each table but `plain`, `open` and `known` has one reason why its rows would not arrive as
  /// they are.
  private static final String FAULTS =
      """
      CREATE SCHEMA f;
      SET search_path = f;
      CREATE TABLE plain (id int PRIMARY KEY);
      CREATE TABLE absent (id int PRIMARY KEY);
      CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id);
      CREATE TABLE part PARTITION OF parts DEFAULT;
      CREATE TABLE parent (id int PRIMARY KEY);
      CREATE TABLE child () INHERITS (parent);
      CREATE TABLE hidden (id int PRIMARY KEY);
      ALTER TABLE hidden ENABLE ROW LEVEL SECURITY;
      CREATE POLICY few ON hidden USING (id = 1);
      CREATE TABLE open (id int PRIMARY KEY);
      ALTER TABLE open ENABLE ROW LEVEL SECURITY;
      CREATE POLICY every ON open FOR SELECT TO debezium USING (true);
      CREATE TABLE computed (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (2 * id) STORED);
      CREATE TABLE deferred (id int PRIMARY KEY DEFERRABLE);
      CREATE TABLE indexed (id int PRIMARY KEY, code int NOT NULL UNIQUE);
      ALTER TABLE indexed REPLICA IDENTITY USING INDEX indexed_code_key;
      CREATE TABLE grids (id int PRIMARY KEY, cells int[][]);
      CREATE TYPE pair AS (a int, b int);
      CREATE DOMAIN place AS pair;
      CREATE TABLE places (id int PRIMARY KEY, at place);
      CREATE TABLE terms (id int PRIMARY KEY, spans interval[]);
      CREATE TYPE mood AS ENUM ('calm');
      CREATE DOMAIN amount AS int;
      CREATE DOMAIN price AS amount;
      CREATE TABLE known (id price PRIMARY KEY, one mood, many mood[], span interval, tags text[]);
      CREATE TABLE filtered (id int PRIMARY KEY);
      CREATE TABLE listed (id int PRIMARY KEY, note text);
      CREATE UNLOGGED TABLE unlogged (id int PRIMARY KEY);
      CREATE PUBLICATION faults FOR TABLE plain, parts, parent, hidden, open, computed, deferred,
        indexed, grids, places, terms, known, filtered WHERE (id > 0), listed (id);
      CREATE PUBLICATION plain FOR TABLE plain;
      CREATE PUBLICATION inserts FOR TABLE plain WITH (publish = 'insert');
      """;

  private static Shop shop;
  private static Broker broker;
  private static Cli cli;
  private static String url;

  @BeforeAll
  static void start() throws Exception {
    shop = new Shop();
    shop.database.sql(FAULTS);
    String listener = "127.0.0.1:" + Ports.free();
    url = "http://" + listener;
    broker = Broker.start("connect.listener=" + listener);
    cli = Cli.of(broker);
    cli.run("connect plugins add postgres");
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable server : new AutoCloseable[] {broker, shop}) {
      if (server != null) {
        server.close();
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          absent   |                          | ALTER PUBLICATION faults ADD TABLE f.absent
          absent   | snapshot.mode=no_data    | ALTER PUBLICATION faults ADD TABLE f.absent
          parts    |                          | SET (publish_via_partition_root = true)
          parts    | publication.name=new     | publish.via.partition.root=true
          parts?   | publication.name=new publication.autocreate.mode=filtered publish.via.partition.root=true | f.part are not published
          parent   |                          | SELECT * FROM ONLY f.parent
          hidden   |                          | ALTER ROLE debezium BYPASSRLS
          computed |                          | f.computed.twice to column.exclude.list
          deferred |                          | f.deferred is DEFERRABLE
          indexed  |                          | ALTER TABLE f.indexed REPLICA IDENTITY FULL
          grids    |                          | f.grids.cells to column.exclude.list
          places   |                          | include.unknown.datatypes=true
          terms    | include.unknown.datatypes=true | f.terms.spans to column.exclude.list
          filtered |                          | row-filter:f.filtered to barnabas.accept
          listed   |                          | f.listed.note to column.exclude.list
          unlogged |                          | ALTER TABLE f.unlogged SET LOGGED
          plain    | publication.name=inserts | publish = 'insert, update, delete, truncate'
          plane    |                          | f.plane in table.include.list matches no table
          """)
  void aSourceIsRefusedIfTheDatabaseWouldNotSendItsRows(
      String table, @Nullable String setting, String fix) throws Exception {
    HttpResponse<String> answer = createStopped(table, setting);

    assertThat(remove()).as("the removal's status").isEqualTo(404);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
    assertThat(answer.body()).contains(fix);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          open     |
          known    |
          places   | include.unknown.datatypes=true
          part     |
          absent   | snapshot.mode=initial_only
          absent   | publication.name=new
          absent   | publication.autocreate.mode=filtered
          parts    | publication.name=new publish.via.partition.root=true
          parts?   | snapshot.mode=no_data
          plain    | snapshot.mode=no_data publication.name=plain table.include.list=
          hidden   | snapshot.mode=no_data
          computed | column.exclude.list=f.computed.twice
          listed   | column.include.list=.*id
          filtered | barnabas.accept=row-filter:f.filtered
          plain    | publication.name=inserts skipped.operations=u,d,t
          plain    | publication.name=inserts transforms=r transforms.r.type=io.debezium.transforms.outbox.EventRouter
          """)
  void aChoiceOfTheUserIsNotRefused(String table, @Nullable String settings) throws Exception {
    HttpResponse<String> answer = createStopped(table, settings);

    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(201);
    assertThat(remove()).isEqualTo(204);
  }

  @Test
  void aRunningSourceGetsNoTableWithRowsAndReportsAChangedPublication() throws Exception {
    shop.database.sql(
        """
        CREATE TABLE sales (id int PRIMARY KEY) PARTITION BY RANGE (id);
        CREATE TABLE all_sales PARTITION OF sales DEFAULT;
        CREATE TABLE stock AS SELECT 1 AS id;
        CREATE TABLE returns (id int PRIMARY KEY);
        INSERT INTO sales VALUES (1);
        GRANT SELECT ON sales, stock, returns TO debezium;
        CREATE PUBLICATION sales FOR TABLE sales, stock, returns;
        """);
    String add =
        "connect add postgres --set publication.name=sales --file "
            + shop.settings()
            + " --name %1$s --set slot.name=%1$s --set topic.prefix=%1$s"
            + " --set table.include.list=public.%1$s";
    assertThat(cli.attempt(add.formatted("sales") + " --dry-run").output())
        .contains("publish_via_partition_root = true", "nothing was changed");
    shop.database.sql("ALTER PUBLICATION sales SET (publish_via_partition_root = true)");
    cli.run(add.formatted("sales"));
    try (var sales = new Changes(broker, "sales.public.sales");
        var stock = new Changes(broker, "stock.public.stock")) {
      sales.await(1);
      shop.database.sql("INSERT INTO sales VALUES (2)");
      sales.await(2);

      assertThat(cli.attempt("connect set sales table.include.list=public.s(ales|tock)").output())
          .contains("rows of public.stock", "another connector", "nothing was changed");
      cli.run("connect set sales table.include.list=public.sales,public.returns");
      cli.run(add.formatted("stock"));
      stock.await(1);
    }

    cli.run("connect pause sales");
    shop.database.sql("ALTER PUBLICATION sales DROP TABLE returns");
    cli.run("connect resume sales");

    String fix = "ALTER PUBLICATION sales ADD TABLE public.returns";
    Scenarios.await(
        "the problem", RECOVERY_S, () -> cli.attempt("cluster --json").output().contains(fix));
    assertThat(cli.run("connect list")).contains("RUNNING", "public.returns");
    cli.run("connect remove sales");
    cli.run("connect remove stock");
  }

  /// Through the REST API, for a table of [#FAULTS].
  ///
  /// @param more settings, with spaces between them
  private static HttpResponse<String> createStopped(String table, @Nullable String more)
      throws Exception {
    var settings = new Properties();
    settings.load(
        new StringReader(
            Files.readString(shop.settings())
                + "connector.class=PostgresConnector name=checked publication.name=faults table.include.list=f.%s %s"
                    .formatted(table, Objects.toString(more, ""))
                    .replace(' ', '\n')));
    var request = Map.of("name", "checked", "config", settings, "initial_state", "STOPPED");
    return rest("POST", "/connectors", new ObjectMapper().writeValueAsString(request));
  }

  private static int remove() {
    return rest("DELETE", "/connectors/checked", "").statusCode();
  }

  /// Repeats the request during a rebalance.
  private static HttpResponse<String> rest(String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    var answer = new AtomicReference<HttpResponse<String>>();
    try (var http = HttpClient.newHttpClient()) {
      Scenarios.await(
          "the end of the rebalance",
          RECOVERY_S,
          () -> {
            answer.set(http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join());
            return answer.get().statusCode() != 409;
          });
    }
    return answer.get();
  }
}
