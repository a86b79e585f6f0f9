package barnabas.compat.connect;

import static barnabas.compat.harness.Scenarios.RECOVERY_S;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Program;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Debezium's source for PostgreSQL: its upgrade, wrong settings, and an outbox. The upgrade comes
/// first, since it has to find the new version not installed.
@Tag("connectors")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PostgresSourceTest {
  private static final String OLD = "3.6.1.Final";
  private static final String NEW = "3.7.1.Final";
  private static final int EVENTS_COUNT = 600;
  private static final int KEYS_COUNT = 15;

  private static final String KINDS =
      """
      CREATE TYPE mood AS ENUM ('sad');
      CREATE TABLE kinds (id int PRIMARY KEY, small smallint, big bigint, single real,
        double float8, fixed numeric(38,10), free numeric, price money, flag boolean, words text,
        padded char(3), bytes bytea, uid uuid, document jsonb, day date, clock time,
        moment timestamp, instant timestamptz, term interval, numbers int[], doubles float8[],
        texts text[], address inet, mood mood, span int4range, bits bit(3));
      ALTER TABLE kinds ALTER words SET STORAGE EXTERNAL;
      INSERT INTO kinds VALUES
        (1, -32768, -9223372036854775808, 'NaN', '-Infinity',
          1234567890123456789012345678.0123456789, 1.5, -92233720368547758.08, false, 'ü😀 "NaN"',
          'a', '\\x00ff', gen_random_uuid(), '{"a": 1.123456789012345678901234567890}',
          '0001-01-01', '23:59:59.999999', '1969-12-31 23:59:59.999999', 'infinity',
          '1 year 2 months -3 days 04:05:06.789012', '{1,NULL}', '{NaN,0,-0,Infinity}',
          '{a,NULL,"NULL",""}', '10.0.0.1/8', 'sad', '[1,5)', '101'),
        (2, 32767, 9223372036854775807, '-0', 5e-324, -0.0000000001, 0, 0, true, '', '', '', NULL,
          '[null]', '1582-10-10', '00:00', '-infinity', '2024-03-31 02:30:00.123456+02', '0', '{}',
          '{}', '{}', '::1', NULL, 'empty', '000');
      INSERT INTO kinds (id) VALUES (3);
      GRANT SELECT ON kinds TO debezium;
      CREATE PUBLICATION kinds FOR TABLE kinds;
      """;

  private static Shop shop;
  private static Broker broker;
  private static Cli cli;

  @BeforeAll
  static void start() throws Exception {
    shop = new Shop();
    // The worker knows no other names, and asks no name server about a wrong one.
    Path hosts = Files.writeString(shop.folder.resolve("hosts"), "127.0.0.1 localhost\n");
    broker = Broker.start("connect.jvm.options=-Djdk.net.hosts.file=" + hosts);
    cli = Cli.of(broker);
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable server : new AutoCloseable[] {broker, shop}) {
      if (server != null) {
        server.close();
      }
    }
  }

  @Test
  @Order(1)
  void anUpgradeWhileRowsAreWrittenLosesAndDoublesNone() throws Exception {
    cli.run("connect add " + Shop.PLUGIN + OLD + " --file " + shop.settings());
    try (var changes = new Changes(broker, Shop.TOPIC)) {
      changes.await(Shop.FIRST_ROWS);
      Process writer = shop.startWriter();
      changes.await(Shop.FIRST_ROWS + 50);

      String said = cli.run("connect upgrade shop " + NEW);
      Scenarios.await(
          "a change by " + NEW,
          RECOVERY_S,
          () -> versions(changes.toTheEnd().reversed().subList(0, 10)).equals(List.of(NEW)));
      shop.stop(writer);

      changes.assertAre(shop.journal());
      assertThat(versions(changes.toTheEnd())).containsExactly(OLD, NEW);
      assertThat(said).contains("upgraded shop: RUNNING");
      assertThat(cli.run("connect list")).contains(NEW).doesNotContain(OLD);
    }
  }

  @Test
  void aWrongPasswordIsRefusedBeforeTheStart() {
    assertThat(refusal("database.password=" + shop.secret("wrong")))
        .contains("password authentication failed for user \"debezium\"");
  }

  @Test
  void anUnknownHostIsRefusedBeforeTheStart() {
    assertThat(refusal("database.hostname=nowhere.invalid")).contains("database.hostname:");
  }

  @Test
  void aPortWhereNobodyListensIsRefusedBeforeTheStart() throws Exception {
    try (var deaf = new Socket()) {
      deaf.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));

      assertThat(refusal("database.port=" + deaf.getLocalPort()))
          .contains("127.0.0.1:" + deaf.getLocalPort() + " refused");
    }
  }

  @Test
  void anOutboxBecomesATopicForEachKindWithEachKeyInOrder() throws Exception {
    shop.database.sql(
        """
        CREATE TABLE outbox (id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
          aggregatetype text NOT NULL, aggregateid text NOT NULL, payload jsonb);
        GRANT SELECT ON outbox TO debezium;
        CREATE PUBLICATION outbox FOR TABLE outbox;
        """);
    writeEvents(0, KEYS_COUNT);
    cli.run("connect add " + Shop.PLUGIN + NEW + " --file " + outboxSettings());
    try (var orders = new Changes(broker, "events.order");
        var customers = new Changes(broker, "events.customer")) {
      customers.await(KEYS_COUNT);

      writeEvents(KEYS_COUNT, EVENTS_COUNT);

      assertEachKeyInOrder(orders.await(EVENTS_COUNT), "order");
      assertEachKeyInOrder(customers.await(EVENTS_COUNT), "customer");
    }
  }

  @Test
  void nullsLargeValuesAndTruncatesArriveByDefault() throws Exception {
    shop.database.sql(
        """
        CREATE TABLE people (id int PRIMARY KEY, consent boolean DEFAULT true, story text, age int,
          term interval DEFAULT '1 month 2 days');
        ALTER TABLE people ALTER story SET STORAGE EXTERNAL;
        INSERT INTO people VALUES (1, NULL, repeat('x', 9000), 1);
        GRANT SELECT ON people TO debezium;
        CREATE PUBLICATION people FOR TABLE people;
        """);
    addPeople("people", "");
    addPeople(
        "flat",
        """
        value.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter.schemas.enable=false
        transforms=row,drop
        transforms.row.type=io.debezium.transforms.ExtractNewRecordState
        skipped.operations=t
        transforms.drop.type=org.apache.kafka.connect.transforms.ReplaceField$Value
        transforms.drop.exclude=story,term
        """);
    try (var people = new Changes(broker, "people.public.people");
        var flat = new Changes(broker, "flat.public.people")) {
      people.await(1);
      flat.await(1);

      shop.database.sql("UPDATE people SET age = 2");
      people.await(2);
      shop.database.sql("TRUNCATE people; INSERT INTO people VALUES (2, false, NULL, NULL)");

      var changes = people.await(4).stream().map(one -> Changes.payload(one.value())).toList();
      assertThat(changes).map(one -> one.get("op").asText()).containsExactly("r", "u", "t", "c");
      assertThat(changes.subList(0, 2))
          .allSatisfy(
              one -> {
                assertThat(one.at("/after/consent")).hasToString("null");
                assertThat(one.at("/after/story").asText()).hasSize(9000);
                assertThat(one.at("/after/term").asText()).startsWith("P0Y1M2D");
              });
      assertThat(flat.await(3))
          .map(ConsumerRecord::value)
          .containsExactly(
              "{\"id\":1,\"consent\":null,\"age\":1}",
              "{\"id\":1,\"consent\":null,\"age\":2}",
              "{\"id\":2,\"consent\":false,\"age\":null}");
      assertThat(cli.run("topics describe people.public.people"))
          .containsPattern("retention.ms\\W+-1");
    }
    String again =
        "connect add postgres --name again --set slot.name=again --file "
            + shop.folder.resolve("people.properties");
    assertThat(cli.attempt(again).output()).contains("--allow-stale-rows");
    assertThat(cli.attempt(again + " --resume").output()).contains("--allow-stale-rows");
    cli.run("topics create split.public.people --partitions 3");
    assertThat(cli.attempt(again + " --set topic.prefix=split").output())
        .contains("skipped.operations=t");
  }

  @Test
  void eachValueReachesTheSinksTableOrStopsATask() throws Exception {
    shop.database.sql(KINDS);
    Path source =
        Files.writeString(
            shop.folder.resolve("kinds.properties"),
            Files.readString(shop.settings())
                .replace("=shop", "=kinds")
                .replace(".orders", ".kinds"));
    Path sink =
        Files.writeString(
            shop.folder.resolve("copy.properties"),
            """
            topics=kinds.public.kinds
            connection.url=jdbc:postgresql://127.0.0.1:%d/postgres
            connection.username=postgres
            connection.password=%s
            collection.name.format=copies
            insert.mode=upsert
            primary.key.mode=record_key
            delete.enabled=true
            truncate.enabled=true
            schema.evolution=basic
            """
                .formatted(shop.database.port(), shop.secret("password")));
    cli.run("connect plugins add jdbc-sink");
    cli.run("connect add postgres --file " + source);
    cli.run("connect add jdbc-sink --name copy --file " + sink);
    awaitEqualKinds();

    shop.database.sql("UPDATE kinds SET id = id + 10");
    awaitEqualKinds();

    shop.database.sql("UPDATE kinds SET free = 1.123456789012345678901234567891");
    awaitReason("copy", "make that column numeric, and set schema.evolution=none");
    shop.database.sql("ALTER TABLE copies ALTER free TYPE numeric");
    cli.run("connect set copy schema.evolution=none");
    awaitEqualKinds();

    assertNarrowColumnsStopTheSink();

    shop.database.sql(
        """
        INSERT INTO kinds (id, words) VALUES (8, repeat('x', 9000));
        BEGIN; UPDATE kinds SET small = 1 WHERE id = 8; DELETE FROM kinds WHERE id = 8; COMMIT;
        """);
    awaitReason("copy", "set REPLICA IDENTITY FULL");
    cli.run("connect set copy errors.tolerance=all");
    shop.database.sql("INSERT INTO kinds (id) VALUES (9)");
    awaitEqualKinds();

    shop.database.sql("UPDATE kinds SET free = 'NaN'");
    awaitReason("kinds", "public.kinds.free");
    cli.run("connect remove kinds");
    assertThat(cli.run("connect remove copy")).contains("groups delete connect-copy");
  }

  private static void assertNarrowColumnsStopTheSink() {
    shop.database.sql(
        "ALTER TABLE kinds ALTER fixed TYPE numeric(40,12); UPDATE kinds SET fixed = 1e-12");
    awaitReason("copy", "would round fixed");
    shop.database.sql(
        "ALTER TABLE copies ALTER fixed TYPE numeric(40,12), ALTER moment TYPE timestamp(3)");
    awaitReason("copy", "would round moment to its type timestamp(3)");
    shop.database.sql("ALTER TABLE copies ALTER moment TYPE date");
    awaitReason("copy", "would round moment to its type date");
    // A sink of release 0.5 has this setting, and must not skip the row either.
    cli.attempt("connect set copy errors.tolerance=all errors.retry.timeout=0");
    shop.database.sql("ALTER TABLE copies ALTER moment TYPE timestamp(2)");
    awaitReason("copy", "would round moment to its type timestamp(2)");
    shop.database.sql("ALTER TABLE copies ALTER moment TYPE timestamp");
    awaitEqualKinds();
    cli.run("connect set copy --unset errors.tolerance --unset errors.retry.timeout");
  }

  /// The sink chooses other types for some columns, so its rows are cast to the source's types.
  private static void awaitEqualKinds() {
    String copies =
        """
        SELECT json_populate_record(NULL::kinds, to_json(c))::text FROM copies c ORDER BY id
        """;
    List<String> rows = shop.database.sql("SELECT k::text FROM kinds k ORDER BY id");
    Scenarios.await(
        "the sink's table to have " + rows,
        RECOVERY_S,
        () ->
            !shop.database.sql("SELECT 1 FROM pg_tables WHERE tablename = 'copies'").isEmpty()
                && shop.database.sql(copies).equals(rows));
  }

  private static void awaitReason(String connector, String reason) {
    Scenarios.await(
        connector + " to fail with: " + reason,
        RECOVERY_S,
        () -> cli.json("connect describe " + connector).get("reason").asText().contains(reason));
  }

  private static void addPeople(String name, String more) throws Exception {
    Path file =
        Files.writeString(
            shop.folder.resolve(name + ".properties"),
            Files.readString(shop.settings())
                    .replace("=shop", "=" + name)
                    .replace(".orders", ".people")
                + more);
    cli.run("connect add postgres --set publication.name=people --file " + file);
  }

  /// What `connect add` says to one wrong setting, once it is clear that nothing was started.
  private static String refusal(String setting) {
    Program.Ended ended =
        cli.attempt(
            "connect add " + Shop.PLUGIN + NEW + " --name wrong --file " + shop.settings(),
            "--set",
            setting);
    assertThat(ended.code()).as(ended.output()).isNotZero();
    assertThat(ended.output()).contains("nothing was changed").doesNotContain(Shop.PASSWORD);
    assertThat(cli.run("connect list")).doesNotContain("wrong");
    return ended.output();
  }

  private static List<String> versions(List<ConsumerRecord<String, String>> records) {
    return records.stream()
        .filter(record -> record.value() != null)
        .map(record -> Changes.payload(record.value()).at("/source/version").asText())
        .distinct()
        .toList();
  }

  private static Path outboxSettings() throws Exception {
    return Files.writeString(
        shop.folder.resolve("outbox.properties"),
        Files.readString(shop.settings()).replace("=shop", "=outbox").replace(".orders", ".outbox")
            + """
            transforms=route
            transforms.route.type=io.debezium.transforms.outbox.EventRouter
            transforms.route.route.topic.replacement=events.${routedByValue}
            key.converter=org.apache.kafka.connect.storage.StringConverter
            value.converter=org.apache.kafka.connect.storage.StringConverter
            topic.creation.default.partitions=4
            topic.creation.default.replication.factor=-1
            """);
  }

  /// A transaction for each number. Behind the first ones, it deletes its events at once.
  private static void writeEvents(int from, int until) {
    shop.database.sql(
        """
        DO $$ BEGIN FOR n IN %d..%d LOOP
          INSERT INTO outbox (aggregatetype, aggregateid, payload)
            SELECT kind, kind || '-' || n %% %d, jsonb_build_object('n', n)
            FROM unnest(ARRAY['order', 'customer']) kind;
          DELETE FROM outbox WHERE %b;
          COMMIT;
        END LOOP; END $$
        """
            .formatted(from, until - 1, KEYS_COUNT, from > 0));
  }

  private static void assertEachKeyInOrder(
      List<ConsumerRecord<String, String>> events, String kind) {
    Map<String, List<String>> expected =
        IntStream.range(0, EVENTS_COUNT)
            .boxed()
            .collect(
                groupingBy(
                    n -> kind + "-" + n % KEYS_COUNT,
                    mapping(n -> "{\"n\": " + n + "}", toList())));
    Map<String, List<String>> found =
        events.stream().collect(groupingBy(e -> e.key(), mapping(e -> e.value(), toList())));
    assertThat(found).isEqualTo(expected);
    assertThat(events.stream().map(e -> e.key() + " " + e.partition()).distinct())
        .as("each key in one partition")
        .hasSize(KEYS_COUNT);
    assertThat(events.stream().map(ConsumerRecord::partition).distinct()).hasSizeGreaterThan(2);
    assertThat(events).allMatch(event -> event.headers().lastHeader("id") != null);
  }
}
