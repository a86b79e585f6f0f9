package barnabas.bench.sql;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.WindowedSerdes;

/// One row of the benchmark: a query in SQL, and as a topology of Kafka Streams.
///
/// @param kind `STREAM` or `TABLE`
/// @param inputs the topics that it reads
/// @param topology adds the query, given the name of the result topic
record Query(
    String name,
    String kind,
    String select,
    List<String> inputs,
    BiConsumer<StreamsBuilder, String> topology) {
  static final String SOURCES =
      """
      CREATE STREAM purchases (usr STRING KEY, id INT, item STRING, amount INT, note STRING)
        WITH (KAFKA_TOPIC='purchases', VALUE_FORMAT='JSON');
      CREATE STREAM orders (usr STRING KEY, id INT, item STRING, amount INT, note STRING)
        WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');
      CREATE STREAM shipments (usr STRING KEY, region STRING) WITH (KAFKA_TOPIC='shipments', VALUE_FORMAT='JSON');
      CREATE TABLE users (usr STRING PRIMARY KEY, region STRING) WITH (KAFKA_TOPIC='users', VALUE_FORMAT='JSON');
      CREATE STREAM pings (sent BIGINT) WITH (KAFKA_TOPIC='pings', VALUE_FORMAT='JSON');
      """;

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Serde<String> TEXT = Serdes.String();
  private static final Duration MINUTE = Duration.ofMinutes(1);

  static final List<Query> ALL =
      List.of(
          new Query(
              "filter",
              "STREAM",
              "SELECT * FROM purchases WHERE amount > 50",
              List.of("purchases"),
              Query::filter),
          new Query(
              "group",
              "TABLE",
              "SELECT item, SUM(amount) AS `amount` FROM purchases GROUP BY item",
              List.of("purchases"),
              Query::group),
          new Query(
              "window",
              "TABLE",
              "SELECT usr, SUM(amount) AS `amount` FROM purchases"
                  + " WINDOW TUMBLING (SIZE 1 MINUTE, GRACE PERIOD 1 MINUTE) GROUP BY usr",
              List.of("purchases"),
              Query::window),
          new Query(
              "table-join",
              "STREAM",
              "SELECT p.usr, amount, region FROM purchases p JOIN users u ON p.usr = u.usr",
              List.of("purchases", "users"),
              Query::tableJoin),
          new Query(
              "stream-join",
              "STREAM",
              "SELECT o.usr, amount, region FROM orders o JOIN shipments s"
                  + " WITHIN 1 SECOND GRACE PERIOD 1 MINUTE ON o.usr = s.usr",
              List.of("orders", "shipments"),
              Query::streamJoin));

  /// A value of the topics `purchases` and `orders`.
  public record Purchase(int id, String item, int amount, String note) {}

  /// A value of the topics `users` and `shipments`.
  public record Place(String region) {}

  /// The result of an aggregation.
  public record Total(int amount) {
    Total plus(Purchase purchase) {
      return new Total(amount + purchase.amount());
    }
  }

  /// The result of a join.
  public record Sale(int amount, String region) {
    Sale(Purchase purchase, Place place) {
      this(purchase.amount(), place.region());
    }
  }

  private static void filter(StreamsBuilder in, String result) {
    purchases(in, "purchases")
        .filter((_, purchase) -> purchase.amount() > 50)
        .to(result, Produced.with(TEXT, json(Purchase.class)));
  }

  private static void group(StreamsBuilder in, String result) {
    purchases(in, "purchases")
        .groupBy((_, purchase) -> purchase.item(), Grouped.with(TEXT, json(Purchase.class)))
        .aggregate(
            () -> new Total(0),
            (_, purchase, total) -> total.plus(purchase),
            Materialized.with(TEXT, json(Total.class)))
        .toStream()
        .to(result, Produced.with(TEXT, json(Total.class)));
  }

  private static void window(StreamsBuilder in, String result) {
    var keys = WindowedSerdes.timeWindowedSerdeFrom(String.class, MINUTE.toMillis());
    purchases(in, "purchases")
        .groupByKey()
        .windowedBy(TimeWindows.ofSizeAndGrace(MINUTE, MINUTE))
        .aggregate(
            () -> new Total(0),
            (_, purchase, total) -> total.plus(purchase),
            Materialized.with(TEXT, json(Total.class)))
        .toStream()
        .to(result, Produced.with(keys, json(Total.class)));
  }

  private static void tableJoin(StreamsBuilder in, String result) {
    purchases(in, "purchases")
        .join(in.table("users", Consumed.with(TEXT, json(Place.class))), Sale::new)
        .to(result, Produced.with(TEXT, json(Sale.class)));
  }

  private static void streamJoin(StreamsBuilder in, String result) {
    purchases(in, "orders")
        .join(
            in.stream("shipments", Consumed.with(TEXT, json(Place.class))),
            Sale::new,
            JoinWindows.ofTimeDifferenceAndGrace(Duration.ofSeconds(1), MINUTE),
            StreamJoined.with(TEXT, json(Purchase.class), json(Place.class)))
        .to(result, Produced.with(TEXT, json(Sale.class)));
  }

  private static KStream<String, Purchase> purchases(StreamsBuilder in, String topic) {
    return in.stream(topic, Consumed.with(TEXT, json(Purchase.class)));
  }

  private static <T> Serde<T> json(Class<T> type) {
    var reader = JSON.readerFor(type);
    var writer = JSON.writerFor(type);
    return Serdes.serdeFrom(
        (_, value) -> unchecked(() -> writer.writeValueAsBytes(value)),
        (_, bytes) -> unchecked(() -> reader.<T>readValue(bytes)));
  }

  private static <T> T unchecked(Conversion<T> conversion) {
    try {
      return conversion.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private interface Conversion<T> {
    T run() throws IOException;
  }
}
