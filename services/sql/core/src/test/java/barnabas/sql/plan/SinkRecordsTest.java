package barnabas.sql.plan;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Received;
import barnabas.client.ProducerRecord;
import barnabas.record.Header;
import barnabas.sql.engine.Packet;
import barnabas.sql.type.Language;
import barnabas.sql.type.Packed;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The records that a persistent query writes.
class SinkRecordsTest {
  private static final String ONE = "{\"n\":1}";
  private static final List<Header> HEADERS =
      List.of(
          new Header("trace", UTF_8.encode("1")),
          new Header("empty", null),
          new Header("trace", UTF_8.encode("2")));

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      SELECT * FROM s ¦ a -> null
      SELECT k, 1 / n AS x FROM s ¦ a -> null
      SELECT UCASE(k) AS u, n FROM s PARTITION BY UCASE(k) ¦ A -> null
      SELECT * FROM s PARTITION BY f ¦ null -> null
      SELECT * FROM s PARTITION BY IFNULL(f, k) ¦ null -> null
      SELECT k, f, n FROM s PARTITION BY k, f ¦ {"K":"a","F":null} -> null
      """)
  void aNullValueOfAStreamIsPassedOn(String query, String record) {
    var engine = new MemoryEngine("CREATE STREAM o AS " + query);

    engine.send("s", "a", null, 7);

    assertThat(engine.writtenTexts()).containsExactly(record);
    assertThat(engine.written().getFirst().timestampMs()).isEqualTo(7);
    assertThat(engine.problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM s",
        "CREATE STREAM o AS SELECT * FROM s WHERE k = 'a'",
        "CREATE STREAM o AS SELECT k, EXPLODE(ARRAY[1]) FROM s",
        "CREATE STREAM o AS SELECT * FROM s LEFT JOIN r WITHIN 1 HOUR ON s.k = r.k",
        "CREATE TABLE o AS SELECT k, COUNT(*) FROM s GROUP BY k"
      })
  void clientsFiltersTableFunctionsJoinsAndAggregatesIgnoreANullValue(String query) {
    var engine = new MemoryEngine(query);

    assertThat(engine.send("s", "a", null, 7).take()).isEmpty();
    assertThat(engine.send("s", "a", ONE, 8).take()).hasSize(1);
    assertThat(engine.problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "STREAM o AS SELECT * FROM s",
        "STREAM o AS SELECT f, EXPLODE(ARRAY[n]) FROM s WHERE n = 1 PARTITION BY f",
        "STREAM o AS SELECT * FROM s LEFT JOIN r WITHIN 1 HOUR ON s.k = r.k",
        "TABLE o AS SELECT k, COUNT(*) FROM s WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY k",
        "TABLE o AS SELECT * FROM t WHERE n = 1",
        "TABLE o AS SELECT * FROM t LEFT JOIN u ON t.f = u.k"
      })
  void aResultHasTheHeadersOfTheRecordThatCausedIt(String query) {
    var engine = new MemoryEngine("CREATE " + query);

    engine.send(withHeaders("s", ONE)).send(withHeaders("t", ONE));

    assertThat(engine.written()).extracting(ProducerRecord::headers).containsExactly(HEADERS);
  }

  @Test
  void aTombstoneKeepsItsHeaders() {
    var engine = new MemoryEngine("CREATE STREAM o AS SELECT * FROM s");

    engine.send(withHeaders("s", null));

    assertThat(engine.written()).extracting(ProducerRecord::headers).containsExactly(HEADERS);
  }

  @Test
  void anEventWithoutHeadersHasTheBytesOfEarlierReleases() {
    byte[] payload = Packed.of(List.of("a"), List.of(1), 5L, "s", 0, 3L, 5L, 9L, true);

    Event.Sent sent = Event.Sent.of(new Packet(0, Packed.of("a"), payload));

    assertThat(sent.event().to(0, List.of("a"), sent.right()).payload()).isEqualTo(payload);
  }

  /// The texts of version 2 are those of commons-csv 1.4.
  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      -4, 2 ¦ "-4",2 ¦ -4,2
      2, -4 ¦ 2,-4 ¦ 2,-4
      'é', 'è' ¦ "é",è ¦ é,è
      '_a', '#b' ¦ "_a","#b" ¦ _a,#b
      'a ', ' b' ¦ ~"a "," b"~ ¦ ~a , b~
      'a b', '$' ¦ a b,$ ¦ a b,$
      CAST(NULL AS INT), -4 ¦ ,-4 ¦ ,-4
      CAST(NULL AS INT), CAST(NULL AS STRING) ¦ , ¦ null
      """)
  void aDelimitedKeyHasTheBytesOfKsqlDb(String key, String inV2, String inV1) {
    String query =
        "CREATE STREAM o WITH (FORMAT='DELIMITED') AS SELECT %s, n FROM s PARTITION BY %s"
            .formatted(key, key);
    var current = new MemoryEngine(query);
    var stored = new MemoryEngine(Script.job(query, Language.V1));

    assertThat(current.send("s", "a", ONE, 0).writtenTexts()).containsExactly(inV2 + " -> 1");
    assertThat(stored.send("s", "a", ONE, 0).writtenTexts()).containsExactly(inV1 + " -> 1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      STREAM ¦ KEY ¦ {"A":null,"B":null} ¦ {"A":null,"B":null}
      STREAM ¦ KEY ¦ ¦ null
      TABLE ¦ PRIMARY KEY ¦ {"A":null,"B":null} ¦ {"A":null,"B":null}
      """)
  void aKeyOfNullsIsNoMissingKey(String kind, String role, @Nullable String key, String written) {
    var engine =
        new MemoryEngine(
            "CREATE %s p (a INT %s, b INT %s, n INT) WITH (KAFKA_TOPIC='p', FORMAT='JSON'); CREATE %s o AS SELECT * FROM p"
                .formatted(kind, role, role, kind));

    assertThat(engine.send("p", key, ONE, 0).writtenTexts())
        .containsExactly(written + " -> {\"N\":1}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"DELIMITED", "KAFKA", "JSON"})
  void aValueThatIsNotUtf8IsUnreadable(String format) {
    var engine =
        new MemoryEngine(
            "CREATE STREAM p (k STRING KEY, name STRING) WITH (KAFKA_TOPIC='p', VALUE_FORMAT='%s', WRAP_SINGLE_VALUE=false); SELECT name FROM p"
                .formatted(format));
    var partition = MemoryEngine.record("p", 0, null, null, 0).partition();
    String name = "\"Jürgen\"";

    engine.send(new Received(partition, 0, 0, null, ISO_8859_1.encode(name), List.of()));
    engine.send(
        new Received(partition, 1, 0, ISO_8859_1.encode(name), UTF_8.encode(name), List.of()));

    assertThat(engine.takeTexts()).singleElement().asString().contains("Jürgen");
    assertThat(engine.problems())
        .singleElement()
        .asString()
        .contains("unreadable", "offset 0", "UTF-8");
  }

  private static Received withHeaders(String topic, @Nullable String value) {
    Received plain = MemoryEngine.record(topic, 0, "a", value, 7);
    return new Received(plain.partition(), 0, 7, plain.key(), plain.value(), HEADERS);
  }
}
