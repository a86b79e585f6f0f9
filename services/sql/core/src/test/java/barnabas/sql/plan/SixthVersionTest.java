package barnabas.sql.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.client.ProducerRecord;
import barnabas.sql.expression.SourceDefaults;
import barnabas.sql.type.Language;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that language version 6 loses and changes no value silently, and that definitions of
/// version 5 keep their results.
class SixthVersionTest {
  private static final String EVENTS =
      "CREATE STREAM e (k STRING KEY, n INT, f STRING) WITH (KAFKA_TOPIC='e', VALUE_FORMAT='JSON', DEAD_LETTER_TOPIC='d');";
  private static final String CHANGES =
      "CREATE TABLE c (id INT PRIMARY KEY, f STRING, m DECIMAL(100, 18)) WITH (KAFKA_TOPIC='c', FORMAT='DEBEZIUM_JSON');"
          + "SELECT id, f, m FROM c";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT f, COUNT(*) FROM e GROUP BY f | [null, 2]
          CREATE TABLE o WITH (KEY_FORMAT='JSON') AS SELECT f, COUNT(*) FROM e GROUP BY f | [null][2]@2
          CREATE TABLE o WITH (KEY_FORMAT='CONNECT_JSON') AS SELECT f, COUNT(*) FROM e GROUP BY f | [null][2]@2
          CREATE TABLE o AS SELECT n, f, COUNT(*) FROM e GROUP BY n, f | [1, null][2]@2
          CREATE TABLE o WITH (KEY_FORMAT='JSON') AS SELECT f, COUNT(*) FROM e WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY f | [null, 0, 1000][2]@2
          """)
  void nullIsAGroupWhereTheKeyFormatHoldsIt(String query, String last) {
    MemoryEngine now =
        engine(query, Language.V6).send("e", "a", "{\"n\":1}", 1).send("e", "b", "{\"n\":1}", 2);
    MemoryEngine stored = engine(query, Language.V5).send("e", "a", "{\"n\":1}", 1);

    assertThat(now.takeTexts()).hasSize(2).endsWith(last);
    assertThat(now.problems()).isEmpty();
    assertThat(stored.takeTexts()).isEmpty();
    assertThat(stored.problems()).hasSize(1);
    assertThat(stored.deadLetters()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"KAFKA", "PROTOBUF_NOSR"})
  void aRowWhoseGroupTheKeyFormatLacksStopsTheQuery(String format) {
    String query = "CREATE TABLE o WITH (KEY_FORMAT='%s') AS SELECT f, COUNT(*) FROM e GROUP BY f";

    MemoryEngine engine = engine(query.formatted(format), Language.V6);
    MemoryEngine filtered =
        engine(query.formatted(format).replace("GROUP", "WHERE f IS NOT NULL GROUP"), Language.V6);

    assertThatThrownBy(() -> engine.send("e", "a", "{\"n\":7}", 1))
        .hasMessageContainingAll("Offset 0 of e-0", "KEY_FORMAT='JSON'", "IS NOT NULL");
    assertThat(filtered.send("e", "a", "{\"n\":7}", 1).problems()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          TABLE o AS SELECT k, COUNT(*) FROM e WINDOW TUMBLING (SIZE 1 SECOND, GRACE PERIOD 0 SECONDS) GROUP BY k | {"K":"a"}
          TABLE o AS SELECT k, COUNT(*) FROM e WINDOW SESSION (1 SECOND, GRACE PERIOD 0 SECONDS) GROUP BY k | {"K":"a"}
          STREAM o AS SELECT e.k, e.n FROM e JOIN s WITHIN 1 SECOND GRACE PERIOD 0 SECONDS ON e.k = s.k | {"K":"a","N":7
          STREAM o AS SELECT e.k, e.n FROM e JOIN t ON e.k = t.k | {"K":"a","N":7
          """)
  void aRowThatIsTooOldIsADeadLetter(String query, String letter) {
    MemoryEngine engine = engine("CREATE " + query, Language.V6);
    if (query.contains("JOIN t")) {
      engine.send("t", "a", "{}", 50_000);
    }

    engine.send("e", "a", "{}", 60_000).send("e", "a", "{\"n\":7}", 1);

    assertThat(engine.problems()).singleElement().asString().startsWith("dropped");
    assertThat(deadValues(engine)).singleElement().asString().startsWith(letter);
  }

  @Test
  void aDailyWindowCountsARowThatArrivesAfterMidnight() {
    String query = "SELECT k, COUNT(*) FROM e WINDOW TUMBLING (SIZE 1 DAY) GROUP BY k";
    long midnight = 86_400_000;
    MemoryEngine now = engine(query, Language.V6);
    MemoryEngine stored = engine(query, Language.V5);

    now.send("e", "a", "{}", midnight + 60_000).send("e", "a", "{}", midnight - 1);
    stored.send("e", "a", "{}", midnight + 60_000).send("e", "a", "{}", midnight - 1);

    assertThat(now.takeTexts()).hasSize(2);
    assertThat(stored.takeTexts()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"JSON, 2.5", "JSON, 1e-9", "JSON, '\"2.5\"'", "CONNECT_JSON, -2.5", "DELIMITED, 2.5"})
  void aFractionInAWholeNumberIsUnreadable(String format, String number) {
    String query =
        "CREATE STREAM w (n BIGINT) WITH (KAFKA_TOPIC='w', VALUE_FORMAT='%s'); SELECT n FROM w"
            .formatted(format);
    String value = format.equals("DELIMITED") ? "%s" : "{\"n\":%s}";

    MemoryEngine engine = engine(query, Language.V6).send("w", null, value.formatted(number), 1);

    assertThat(engine.takeTexts()).isEmpty();
    assertThat(engine.problems()).singleElement().asString().startsWith("unreadable");
  }

  @ParameterizedTest
  @CsvSource({"V6, 2.0", "V6, 0.2e1", "V5, 2.5"})
  void aWholeNumberIsReadInAnySpellingAndVersion5DropsAFraction(Language language, String number) {
    MemoryEngine engine = engine("SELECT n FROM e", language);

    assertThat(engine.send("e", "a", "{\"n\":" + number + "}", 1).takeTexts())
        .containsExactly("[2]");
  }

  @Test
  void theDefaultDeadLettersShowTheResultsReadersNothingOfTheSource() {
    String query =
        "CREATE TABLE o WITH (KAFKA_TOPIC='o') AS SELECT k, COUNT(*) FROM e WINDOW TUMBLING (SIZE 1 SECOND, GRACE PERIOD 0 SECONDS) GROUP BY k";
    var engine =
        new MemoryEngine(Script.job(EVENTS.replace("'d'", "'o.dlq'") + query, Language.V6));

    engine.send("e", "secret", "{}", 60_000);
    engine.send("e", "secret", "{\"n\":7}", 1).send("e", "secret", "{\"n\":\"secret\"}", 2);

    assertThat(engine.deadLetters())
        .hasSize(2)
        .allSatisfy(
            letter -> {
              assertThat(letter.key()).isNull();
              assertThat(letter.value()).isNull();
              assertThat(
                      letter.headers().stream()
                          .map(each -> UTF_8.decode(each.value().duplicate()).toString()))
                  .contains("e")
                  .noneMatch(text -> text.contains("secret"));
            });
  }

  @Test
  void aTablesRowLeavesTheGroupNullAndTakesItsSumAlong() {
    MemoryEngine engine = engine("SELECT f, COUNT(*), SUM(n) FROM t GROUP BY f", Language.V6);

    engine.send("t", "a", "{}", 1).send("t", "b", "{\"n\":0}", 2).send("t", "b", null, 3);

    assertThat(engine.takeTexts())
        .containsExactly("[null, 1, null]", "[null, 2, 0]", "[null, 1, null]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"x.k = y.k", "x.f = y.k"})
  void theGroupNullHasNoPartnerInAJoin(String condition) {
    String table =
        "CREATE TABLE %s (k STRING PRIMARY KEY, f STRING) WITH (KAFKA_TOPIC='%<s', FORMAT='JSON');";
    String query =
        table.formatted("x") + table.formatted("y") + "SELECT x.k, y.f FROM x JOIN y ON ";

    MemoryEngine engine =
        engine(query + condition, Language.V6)
            .send("x", "null", "{}", 1)
            .send("y", "null", "{\"f\":\"b\"}", 2);

    assertThat(engine.take()).allMatch(change -> change.value() == null);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"V5 | [a, 0, 0.0, 0.0]", "V6 | [a, null, null, null]"})
  void aggregatesOfOnlyNullsAreNull(Language language, String row) {
    MemoryEngine engine =
        engine("SELECT k, SUM(n), AVG(n), STDDEV_SAMP(n) FROM e GROUP BY k", language);

    assertThat(engine.send("e", "a", "{}", 1).takeTexts()).containsExactly(row);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"COLLECT_LIST(n)", "COLLECT_SET(n)", "MAP_KEYS(HISTOGRAM(CAST(n AS STRING)))"})
  void aCollectionBeyondItsLimitFails(String collection) {
    String query = "SELECT k, ARRAY_LENGTH(%s) FROM e GROUP BY k".formatted(collection);
    MemoryEngine now = engine(query, Language.V6);
    MemoryEngine stored = engine(query, Language.V5);

    for (int n = 0; n <= 1_000; n++) {
      now.send("e", "a", "{\"n\":" + n + "}", n);
      stored.send("e", "a", "{\"n\":" + n + "}", n);
    }

    assertThat(now.takeTexts()).endsWith("[a, 1000]", "[a, null]");
    assertThat(now.problems()).singleElement().asString().contains("failed", "more than 1000");
    assertThat(stored.takeTexts()).endsWith("[a, 1000]", "[a, 1000]");
  }

  @Test
  void aReplacedAggregateKeepsTheVersionOfItsState() {
    String query = "CREATE OR REPLACE TABLE o AS SELECT k, SUM(n) FROM s GROUP BY k";
    Jobs.Parsed stored = Script.job(query, Language.V5);

    var replaced =
        new Definitions(query, Map.of(), Language.NEWEST)
            .create(stored.sources(), stored.sink(), stored, SourceDefaults.NONE);

    assertThat(replaced.language()).isEqualTo(Language.V5);
  }

  @Test
  void aProtobufResultKeepsANullOrGivesADeadLetter() {
    String query =
        "CREATE STREAM o WITH (VALUE_FORMAT='PROTOBUF_NOSR') AS SELECT k, n, SPLIT(f, ',') AS a FROM e";
    MemoryEngine engine = engine(query, Language.V6);

    engine.send("e", "a", "{\"f\":\"x\"}", 1).send("e", "b", "{\"n\":0}", 2);

    assertThat(engine.takeTexts()).containsExactly("[a][null, [x]]@1");
    assertThat(deadValues(engine)).containsExactly("{\"K\":\"b\",\"N\":0}");
    assertThat(engine(query, Language.V5).send("e", "a", "{}", 1).takeTexts())
        .containsExactly("[a][0, []]@1");
  }

  @ParameterizedTest
  @CsvSource({"V6, 'k, n', 0", "V6, *, 0", "V6, n, 1", "V5, 'k, n', 1"})
  void aKeyThatIsNotUtf8IsUnreadableIfItIsUsed(Language language, String columns, int rowCount) {
    MemoryEngine engine = engine("SELECT " + columns + " FROM e", language);
    var record =
        new ProducerRecord(
            "e", 0, 1, ByteBuffer.wrap(new byte[] {-1}), UTF_8.encode("{}"), List.of());

    engine.send(MemoryEngine.record(record));

    assertThat(engine.take()).hasSize(rowCount);
    assertThat(engine.problems()).hasSize(1 - rowCount);
  }

  @ParameterizedTest
  @CsvSource({"V5", "V6"})
  void aTruncationStopsATable(Language language) {
    MemoryEngine engine = engine(CHANGES, language);

    assertThatThrownBy(() -> engine.send("c", null, "{\"op\":\"t\"}", 1))
        .hasMessageContaining("truncated at offset 0 of c-0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'f':'__debezium_unavailable_value'", "'m':'NaN'"})
  void aChangeThatItsColumnsWouldFalsifyIsUnreadable(String field) {
    String change = ("{'op':'u','after':{" + field + "}}").replace('\'', '"');

    MemoryEngine now = engine(CHANGES, Language.V6).send("c", "{\"id\":1}", change, 1);

    assertThat(now.take()).isEmpty();
    assertThat(now.problems()).singleElement().asString().startsWith("unreadable");
    assertThat(engine(CHANGES, Language.V5).send("c", "{\"id\":1}", change, 1).take()).hasSize(1);
  }

  private static MemoryEngine engine(String query, Language language) {
    return new MemoryEngine(Script.job(EVENTS + query, language));
  }

  private static List<String> deadValues(MemoryEngine engine) {
    return engine.deadLetters().stream()
        .map(each -> UTF_8.decode(each.value().duplicate()).toString())
        .toList();
  }
}
