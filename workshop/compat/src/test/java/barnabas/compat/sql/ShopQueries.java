package barnabas.compat.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.test.TestRecord;
import org.jspecify.annotations.Nullable;

/// Each kind of persistent query, in SQL and as a topology of Kafka Streams.
final class ShopQueries {
  static final Duration GRACE = Duration.ofSeconds(60);

  static final String SOURCES =
      """
      CREATE STREAM purchases (usr STRING KEY, id INT, item STRING, amount INT, shop BYTES HEADER('shop'))
        WITH (KAFKA_TOPIC='purchases', VALUE_FORMAT='DELIMITED');
      CREATE STREAM shipments (usr STRING KEY, id INT) WITH (KAFKA_TOPIC='shipments', VALUE_FORMAT='DELIMITED');
      CREATE TABLE prices (item STRING PRIMARY KEY, price INT, kind STRING) WITH (KAFKA_TOPIC='prices', VALUE_FORMAT='DELIMITED');
      CREATE TABLE stock (item STRING PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='stock', VALUE_FORMAT='DELIMITED');
      CREATE TABLE favourites (usr STRING PRIMARY KEY, item STRING) WITH (KAFKA_TOPIC='favourites', VALUE_FORMAT='DELIMITED');
      """;

  private static final TimeWindows TUMBLING = TimeWindows.ofSizeAndGrace(seconds(30), GRACE);

  static final List<Query> ALL = concat(overOneSource(), joins());

  /// One query.
  ///
  /// @param definition `STREAM name` or `TABLE name`
  /// @param columns those of the result that are compared
  record Query(
      String definition,
      String select,
      String columns,
      BiConsumer<StreamsBuilder, Results> topology) {
    String create() {
      return "CREATE %s WITH (VALUE_FORMAT='JSON') AS %s;".formatted(definition, select);
    }

    String pull() {
      return "SELECT %s FROM %s;".formatted(columns, definition.split(" ", 2)[1]);
    }

    /// The final rows of Kafka Streams, as JSON arrays.
    List<String> expected(List<ProducerRecord<String, String>> records) {
      var builder = new StreamsBuilder();
      var results = new Results();
      topology.accept(builder, results);
      var settings = new Properties();
      settings.put("statestore.cache.max.bytes", 0);
      settings.put("default.key.serde", Serdes.StringSerde.class);
      settings.put("default.value.serde", Serdes.StringSerde.class);
      settings.put("default.dsl.store", "in_memory");
      // An outer join otherwise waits for a second of wall-clock time between its emissions.
      settings.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
      var built = builder.build();
      String described = built.describe().toString();
      List<ProducerRecord<String, String>> input = new ArrayList<>(records);
      // A versioned table that has all its versions gives each row the version of its time.
      input.sort(Comparator.comparing(it -> results.versioned && !it.topic().equals("prices")));
      try (var driver = new TopologyTestDriver(built, settings)) {
        for (ProducerRecord<String, String> record : input) {
          if (described.contains("[" + record.topic() + "]")) {
            driver
                .createInputTopic(record.topic(), new StringSerializer(), new StringSerializer())
                .pipeInput(new TestRecord<>(record));
          }
        }
      }
      return List.copyOf(results.rows.values());
    }
  }

  private ShopQueries() {}

  static void awaitRunning(SqlUser user) {
    user.eventually(
        () ->
            assertThat(user.run("SHOW QUERIES;").get("queries"))
                .hasSize(ALL.size())
                .allMatch(query -> query.get("state").asText().equals("RUNNING"))
                .noneMatch(query -> query.get("starting").asBoolean()));
  }

  /// Waits until each query has the final rows of Kafka Streams.
  static void awaitResults(SqlUser user, ShopRecords records) {
    for (Query query : ALL) {
      List<String> expected = compared(query.expected(records.all()));
      assertThat(expected).as(query.definition()).hasSizeGreaterThan(3);
      user.eventually(
          () -> {
            List<String> rows = compared(user.rows(query.pull()));
            assertThat(rows).as(query.select()).containsExactlyInAnyOrderElementsOf(expected);
          });
    }
  }

  private static List<String> compared(List<String> rows) {
    return rows.stream().filter(row -> !row.startsWith("[\"" + ShopRecords.END)).sorted().toList();
  }

  private static List<Query> overOneSource() {
    return List.of(
        new Query(
            "STREAM large",
            "SELECT usr, id, FROM_BYTES(shop, 'utf8') AS name FROM purchases WHERE amount > 50",
            "usr, id, name",
            (in, out) ->
                out.stream(
                    purchases(in).filter((_, it) -> number(it, 2) > 50).process(WithShop::new),
                    (user, it) -> row(user, number(it, 0), text(it, 3)))),
        new Query(
            "TABLE totals",
            "SELECT item, SUM(amount) AS total FROM purchases GROUP BY item",
            "item, total",
            (in, out) ->
                out.table(
                    amountsByItem(in).groupByKey().reduce(ShopQueries::plus),
                    (item, sum) -> row(item, number(sum, 0)))),
        new Query(
            "TABLE kinds",
            "SELECT kind, SUM(price) AS total FROM prices GROUP BY kind",
            "kind, total",
            (in, out) ->
                out.table(
                    in.<String, String>table("prices")
                        .groupBy((_, it) -> KeyValue.pair(text(it, 1), text(it, 0)))
                        .reduce(ShopQueries::plus, (sum, old) -> plus(sum, "-" + old)),
                    (kind, sum) -> row(kind, number(sum, 0)))),
        windowed(
            "hopping",
            "HOPPING (SIZE 30 SECONDS, ADVANCE BY 10 SECONDS, GRACE PERIOD 60 SECONDS) WHERE usr IS NOT NULL GROUP BY usr",
            in -> in.groupByKey().windowedBy(TUMBLING.advanceBy(seconds(10))).count()),
        windowed(
            "finals",
            "TUMBLING (SIZE 30 SECONDS, GRACE PERIOD 60 SECONDS) WHERE usr IS NOT NULL GROUP BY usr EMIT FINAL",
            in ->
                in.groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
                    .windowedBy(TUMBLING)
                    .count()
                    .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))),
        windowed(
            "sessions",
            "SESSION (4 SECONDS, GRACE PERIOD 60 SECONDS) WHERE usr IS NOT NULL GROUP BY usr",
            in ->
                in.groupByKey()
                    .windowedBy(SessionWindows.ofInactivityGapAndGrace(seconds(4), GRACE))
                    .count()));
  }

  private static List<Query> joins() {
    return List.of(
        new Query(
            "STREAM bills",
            "SELECT p.item, id, price FROM purchases p LEFT JOIN prices GRACE PERIOD 60 SECONDS"
                + " ON p.item = prices.item",
            "p_item, id, price",
            (in, out) ->
                out.stream(
                    purchases(in)
                        .selectKey((_, it) -> text(it, 1))
                        .leftJoin(out.versionedPrices(in), ShopQueries::firsts),
                    (item, it) -> row(item, number(it, 0), boxed(it, 1)))),
        new Query(
            "STREAM shipped",
            "SELECT p.usr, p.id, s.id FROM purchases p LEFT JOIN shipments s"
                + " WITHIN 5 SECONDS GRACE PERIOD 60 SECONDS ON p.usr = s.usr",
            "p_usr, p_id, s_id",
            (in, out) ->
                out.stream(
                    purchases(in)
                        .leftJoin(
                            in.<String, String>stream("shipments"),
                            ShopQueries::firsts,
                            JoinWindows.ofTimeDifferenceAndGrace(seconds(5), GRACE)),
                    (user, it) -> row(user, number(it, 0), boxed(it, 1)))),
        new Query(
            "TABLE offers",
            "SELECT p.item, price, n FROM prices p LEFT JOIN stock s ON p.item = s.item",
            "p_item, price, n",
            (in, out) ->
                out.table(
                    in.<String, String>table("prices")
                        .leftJoin(in.<String, String>table("stock"), ShopQueries::firsts),
                    (item, it) -> row(item, number(it, 0), boxed(it, 1)))),
        new Query(
            "TABLE wishes",
            "SELECT usr, price FROM favourites f JOIN prices p ON f.item = p.item",
            "usr, price",
            (in, out) ->
                out.table(
                    in.<String, String>table("favourites")
                        .join(in.<String, String>table("prices"), item -> item, (_, it) -> it),
                    (user, it) -> row(user, number(it, 0)))));
  }

  private static Query windowed(String name, String window, WindowedCount count) {
    return new Query(
        "TABLE " + name,
        "SELECT usr, COUNT(*) AS n FROM purchases WINDOW " + window,
        "usr, WINDOWSTART, WINDOWEND, n",
        (in, out) ->
            out.table(
                count.of(purchases(in)),
                (key, n) -> row(key.key(), key.window().start(), key.window().end(), n)));
  }

  private static KStream<String, String> purchases(StreamsBuilder in) {
    return in.stream("purchases");
  }

  private static KStream<String, String> amountsByItem(StreamsBuilder in) {
    return purchases(in).map((_, it) -> KeyValue.pair(text(it, 1), text(it, 2)));
  }

  private static String firsts(String left, @Nullable String right) {
    return text(left, 0) + "," + (right == null ? "" : text(right, 0));
  }

  private static String plus(String one, String other) {
    return Integer.toString(Integer.parseInt(one) + Integer.parseInt(other));
  }

  private static @Nullable String text(String fields, int index) {
    String field = fields.split(",", -1)[index];
    return field.isEmpty() ? null : field;
  }

  private static int number(String fields, int index) {
    return Integer.parseInt(text(fields, index));
  }

  private static @Nullable Integer boxed(String fields, int index) {
    return text(fields, index) == null ? null : number(fields, index);
  }

  private static String row(@Nullable Object... values) {
    return Cli.JSON.valueToTree(Arrays.asList(values)).toString();
  }

  private static Duration seconds(int count) {
    return Duration.ofSeconds(count);
  }

  private static List<Query> concat(List<Query> first, List<Query> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private interface WindowedCount {
    KTable<Windowed<String>, Long> of(KStream<String, String> purchases);
  }

  /// Collects a topology's rows: all of a stream, and the last for each key of a table.
  static final class Results {
    private final Map<Object, String> rows = new HashMap<>();
    private boolean versioned;

    void stream(KStream<String, String> stream, BiFunction<String, String, String> row) {
      stream.foreach((key, value) -> rows.put(rows.size(), row.apply(key, value)));
    }

    <K, V> void table(KTable<K, V> table, BiFunction<K, V, String> row) {
      table
          .toStream()
          .foreach(
              (key, value) ->
                  rows.compute(key, (_, _) -> value == null ? null : row.apply(key, value)));
    }

    KTable<String, String> versionedPrices(StreamsBuilder in) {
      versioned = true;
      return in.table(
          "prices",
          Materialized.as(Stores.persistentVersionedKeyValueStore("prices", Duration.ofDays(1))));
    }
  }

  /// Appends the header `shop` to a value.
  private static final class WithShop extends ContextualProcessor<String, String, String, String> {
    @Override
    public void process(Record<String, String> record) {
      Header shop = record.headers().lastHeader("shop");
      String name = shop == null ? "" : new String(shop.value(), UTF_8);
      context().forward(record.withValue(record.value() + "," + name));
    }
  }
}
