package barnabas.sql.plan;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.expression.RawTextCodec;
import barnabas.sql.expression.Source;
import barnabas.sql.expression.SourceDefaults;
import barnabas.sql.format.Codecs;
import barnabas.sql.format.Format;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The differences between the language versions, and the choice of one for a statement.
class LanguageTest {
  private static final String RIDES =
      "CREATE STREAM rides (bike STRING KEY, dock STRING, mins INT, fee INT) WITH (KAFKA_TOPIC='rides', VALUE_FORMAT='DELIMITED')";
  private static final String COPY = "CREATE OR REPLACE STREAM o AS SELECT * FROM rides";

  @ParameterizedTest
  @EnumSource
  void aStoredSourceAndAStoredQueryKeepTheirVersion(Language language) {
    Source source = Script.source(RIDES, language);
    Jobs.Parsed job = Script.job("/* language 2 */ SELECT * FROM s", language);

    assertThat(Sources.parse(Sources.text(source))).isEqualTo(source);
    assertThat(source.language()).isEqualTo(language);
    assertThat(job.select().language()).isEqualTo(language);
    assertThat(Language.of(language.stored("/* language 2 */ SELECT 1"))).isEqualTo(language);
  }

  @Test
  void aStatementWithoutAVersionHasTheFirstAndOneOfALaterReleaseIsRefused() {
    assertThat(Sources.parse(RIDES).language()).isEqualTo(Language.V1);
    assertThatThrownBy(() -> Sources.parse("/* language 7 */ " + RIDES))
        .hasMessageContaining("later release");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT ELT(1, ARRAY[f]) FROM s",
        "SELECT FIELD(k, ARRAY[f]) FROM s",
        "SELECT k, MAX() FROM s GROUP BY k",
        "SELECT s.n FROM s x"
      })
  void whatEarlierReleasesCannotPlanNeedsTheThirdVersion(String query) {
    assertThat(Script.job(query, Language.V3).planner().isTable()).isEqualTo(query.contains("BY"));
    assertThatThrownBy(() -> Script.job(query, Language.V2).planner())
        .isInstanceOf(SqlRefusal.class);
  }

  @Test
  void aReplacementWithoutAKeyKeepsItsKeyFormat() {
    String query = COPY + " PARTITION BY NULL";

    assertThat(replace(query, query).target().keyFormat().name()).isEqualTo("KAFKA");
  }

  @Test
  void aReplacementThatKeepsTheColumnsGetsTheNewestVersion() {
    Definitions.Checked checked = replace(COPY, COPY + " WHERE mins > 1");

    assertThat(checked.language()).isEqualTo(Language.NEWEST);
    assertThat(checked.warnings()).isEmpty();
  }

  @Test
  void beforeFinalizeADefinitionGetsTheFirstVersion() {
    Definitions.Checked checked =
        new Definitions(RIDES, Map.of(), Language.V1)
            .declare(null, RegisteredColumns.NONE, SourceDefaults.NONE);

    assertThat(Sources.text(checked.target())).startsWith("CREATE STREAM");
    assertThat(checked.warnings()).singleElement().asString().contains("cluster finalize");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      V2 ¦ dock ¦ d1 -> 25,4,b9
      V2 ¦ UCASE(dock) ¦ D1 -> d1,25,4,b9
      V2 ¦ NULL ¦ null -> d1,25,4,b9
      V2 ¦ bike ¦ b9 -> d1,25,4
      V1 ¦ dock ¦ d1 -> b9,25,4
      V1 ¦ UCASE(dock) ¦ D1 -> b9,d1,25,4
      """)
  void partitionByMovesTheOldKeyBehindTheValues(Language language, String key, String record) {
    var engine =
        new MemoryEngine(Script.job(RIDES + ";" + COPY + " PARTITION BY " + key, language));

    engine.send("rides", "b9", "d1,25,4", 0);

    assertThat(engine.writtenTexts()).containsExactly(record);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      SELECT * FROM s PARTITION BY f ¦ F N K ¦ K N F
      SELECT 1 AS x, *, 2 AS y FROM s PARTITION BY n + 1, f ¦ X KSQL_COL_0 F N K Y ¦ X K N F Y KSQL_COL_0
      SELECT *, n + 1 AS x FROM s PARTITION BY n + 1 ¦ N F K X ¦ K N F X
      SELECT * FROM s JOIN t ON s.k = t.k PARTITION BY t.f ¦ T_F S_N S_F S_K T_N T_K ¦ S_K S_N S_F T_K T_N T_F
      """)
  void aStarBeginsWithTheNewKey(String query, String inV2, String inV1) {
    assertThat(names(query, Language.V2)).isEqualTo(inV2);
    assertThat(names(query, Language.V1)).isEqualTo(inV1);
  }

  @Test
  void aReplacementThatWouldReorderTheColumnsKeepsTheFirstVersion() {
    String query = COPY + " PARTITION BY dock";

    Definitions.Checked checked = replace(query, query);

    assertThat(checked.language()).isEqualTo(Language.V1);
    assertThat(checked.target().columns())
        .extracting(Source.Column::name)
        .containsExactly("DOCK", "BIKE", "MINS", "FEE");
    assertThat(checked.warnings()).singleElement().asString().contains("version 1", "DROP");
  }

  @Test
  void anInsertThatFitsOnlyInTheOldOrderStaysAccepted() {
    Jobs.Parsed old = Script.job(RIDES + ";" + COPY + " PARTITION BY dock", Language.V1);

    Definitions.Checked checked =
        definitions("INSERT INTO o SELECT * FROM rides PARTITION BY dock")
            .insert(old.sources(), requireNonNull(old.sink()));

    assertThat(checked.language()).isEqualTo(Language.V1);
    assertThat(checked.warnings()).singleElement().asString().contains("Incompatible schema");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      V2 ¦ TABLE o AS SELECT * FROM t RIGHT JOIN u ON t.k = u.k ¦ T_K ¦ {"T_N":null,"T_F":null,"U_K":"a","U_N":1,"U_F":null}
      V2 ¦ STREAM o AS SELECT r.k, s.k FROM s RIGHT JOIN r WITHIN 1 HOUR ON r.k = s.k ¦ S_K ¦ {"R_K":"a"}
      V2 ¦ TABLE o AS SELECT u.k, u.n FROM t RIGHT JOIN u ON t.k = u.k ¦ U_K ¦ {"U_N":1}
      V1 ¦ TABLE o AS SELECT * FROM t RIGHT JOIN u ON t.k = u.k ¦ U_K ¦ {"T_K":null,"T_N":null,"T_F":null,"U_N":1,"U_F":null}
      """)
  void theLeftColumnNamesTheKeyOfARightJoin(
      Language language, String query, String key, String value) {
    Jobs.Parsed job = Script.job("CREATE " + query, language);
    var engine = new MemoryEngine(job);

    engine.send("u", "a", "{\"n\":1}", 0).send("r", "a", "{\"n\":1}", 0);

    assertThat(job.planner().keys()).containsExactly(key);
    assertThat(engine.writtenTexts()).containsExactly("a -> " + value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      car->car ¦ CAR_1 ¦ CAR
      car->id, car->id ¦ ID_2 ID_3 ¦ ID ID_1
      car->make, car->make ¦ MAKE MAKE_1 ¦ MAKE MAKE_1
      """)
  void aFieldIsNotNamedLikeAColumnOfItsSource(String items, String inV2, String inV1) {
    String query =
        "CREATE STREAM c (id INT, id_1 INT, car STRUCT<car INT, id INT, make INT>) WITH (KAFKA_TOPIC='c', FORMAT='JSON');"
            + "SELECT %s FROM c".formatted(items);

    assertThat(names(query, Language.V2)).isEqualTo(inV2);
    assertThat(names(query, Language.V1)).isEqualTo(inV1);
  }

  @Test
  void aPushQueryOfARightJoinGivesARowAndItsTombstoneTheSameKey() {
    String query = "SELECT t.k, u.k FROM t RIGHT JOIN u ON t.k = u.k EMIT CHANGES";
    var engine = new MemoryEngine(Script.job(query, Language.V2));

    engine.send("u", "a", "{\"n\":1}", 0).send("u", "a", null, 1);

    assertThat(engine.takeTexts()).containsExactly("[null, a]", "[null, a] gone");
  }

  @ParameterizedTest
  @CsvSource({"V2, Oslo", "V1, \"Oslo\""})
  void aStoredQueryKeepsTheQuotesOfJsonRecordsInItsKeys(Language language, String key) {
    String city = "JSON_RECORDS(f)['city']";
    String query = "CREATE TABLE o AS SELECT %s, COUNT(*) AS c FROM s GROUP BY %s";
    var engine = new MemoryEngine(Script.job(query.formatted(city, city), language));

    engine.send("s", "a", "{\"f\":{\"city\":\"Oslo\"}}", 0);

    assertThat(engine.writtenTexts()).containsExactly(key + " -> {\"C\":1}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      COALESCE(CAST(f AS INT), 7)
      COALESCE(n, CAST(f AS INT))
      ARRAY[n, CAST(f AS INT)][1]
      STRUCT(a := n, b := CAST(f AS INT))->a
      n + 0 * UNIX_DATE(PARSE_DATE('2027-01-31 08:00', 'yyyy-MM-dd'))
      n + 0 * LEN(EXTRACTJSONFIELD('{"a":1} x', '$.a'))
      n + CAST(GEO_DISTANCE(1, 1, 1, 1, CAST(NULL AS STRING)) AS INT)
      """)
  void inTheFirstVersionARowWithAFailingPartHasNoGroup(String key) {
    String query = "CREATE TABLE o AS SELECT %s AS g, COUNT(*) AS c FROM t GROUP BY %s";
    var first = new MemoryEngine(Script.job(query.formatted(key, key), Language.V1));
    var second = new MemoryEngine(Script.job(query.formatted(key, key), Language.V2));

    first.send("t", "a", "{\"n\":7,\"f\":\"x\"}", 0);
    second.send("t", "a", "{\"n\":7,\"f\":\"x\"}", 0);

    assertThat(first.takeTexts()).noneMatch(text -> text.startsWith("[7]"));
    assertThat(second.takeTexts()).anyMatch(text -> text.startsWith("[7]"));
  }

  @ParameterizedTest
  @CsvSource({"DELIMITED", "KAFKA"})
  void inTheFirstVersionTextThatIsNotUtf8StaysReadable(String name) {
    var format = new Format(name, ',', false);
    var columns = List.of(new Field("NAME", SqlType.Simple.STRING));
    ByteBuffer text = StandardCharsets.ISO_8859_1.encode("Jürgen");

    assertThat(Codecs.of(format, columns, Language.V1, false).read(text.duplicate()))
        .containsExactly("J\uFFFDrgen");
    assertThatThrownBy(() -> Codecs.of(format, columns, Language.V2, false).read(text))
        .hasMessageContaining("not UTF-8");
  }

  @Test
  void aNewDefinitionWarnsIfInsertsTakeAnotherOrderThanTheDeclaredOne() {
    String stock =
        "CREATE STREAM stock (qty INT, sku STRING KEY) WITH (KAFKA_TOPIC='stock', VALUE_FORMAT='JSON')";

    Definitions.Checked checked =
        new Definitions(stock, Map.of(), Language.NEWEST)
            .declare(null, RegisteredColumns.NONE, SourceDefaults.NONE);

    assertThat(checked.warnings()).singleElement().asString().contains("keys first: [SKU, QTY]");
  }

  @Test
  void aReplacementThatWouldRegroupTheKeptRowsOfATableKeepsTheFirstVersion() {
    String query = "CREATE OR REPLACE TABLE o AS SELECT %s AS g, COUNT(*) FROM t GROUP BY 1";
    String fallible = query.formatted("COALESCE(CAST(f AS INT), 7)");

    assertThat(replace(fallible, fallible).language()).isEqualTo(Language.V1);
    assertThat(replace(query.formatted("n"), query.formatted("n")).language())
        .isEqualTo(Language.V5);
  }

  @Test
  void aReplacementThatWouldRenameGroupsKeepsTheFirstVersion() {
    String query =
        "CREATE OR REPLACE TABLE o AS SELECT JSON_RECORDS(dock)['a'], COUNT(*) FROM rides GROUP BY 1";

    assertThat(replace(query, query).language()).isEqualTo(Language.V1);
  }

  @Test
  void aReplacementThatChangesTheOrderOfInsertedValuesWarns() {
    String pets =
        "CREATE OR REPLACE STREAM pets (name STRING, owner STRING KEY) WITH (KAFKA_TOPIC='p', FORMAT='JSON')";

    Definitions.Checked checked =
        definitions(pets).declare(Sources.parse(pets), RegisteredColumns.NONE, SourceDefaults.NONE);

    assertThat(checked.language()).isEqualTo(Language.NEWEST);
    assertThat(checked.warnings()).singleElement().asString().contains("[OWNER, NAME]");
    assertThat(
            definitions(pets)
                .declare(checked.target(), RegisteredColumns.NONE, SourceDefaults.NONE)
                .warnings())
        .isEmpty();
  }

  @Test
  void aReplacementKeepsTheBytesOfDelimitedKeys() {
    String table =
        "CREATE OR REPLACE TABLE d (a INT PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='d', FORMAT='DELIMITED')";

    Definitions.Checked checked =
        definitions(table)
            .declare(Sources.parse(table), RegisteredColumns.NONE, SourceDefaults.NONE);

    assertThat(checked.language()).isEqualTo(Language.V1);
    assertThat(checked.warnings()).singleElement().asString().contains("DELIMITED keys");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      TABLE o AS SELECT k, x.WINDOWSTART AS a, x.WINDOWEND AS b, COUNT(*) AS c FROM s x WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY k HAVING x.WINDOWEND > 0 ¦ K A B C ¦ [a, 1000, 2000][1000, 2000, 1]
      STREAM o AS SELECT * FROM s PARTITION BY ROWPARTITION ¦ ROWPARTITION N F K ¦ [0][1, null, a]
      STREAM o AS SELECT ROWOFFSET, n FROM s PARTITION BY ROWOFFSET ¦ ROWOFFSET N ¦ [0][1]
      STREAM o AS SELECT k, n AS 1st, n + 1 2nd FROM s ¦ K 1ST 2ND ¦ [a][1, 2]
      STREAM o AS SELECT k, LEN(MD5(k)) AS x FROM s ¦ K X ¦ [a][32]
      TABLE o AS SELECT k, ATTR(n) AS x, SUM_LIST(ARRAY[n, 2]) AS y FROM s GROUP BY k ¦ K X Y ¦ [a][1, 3]
      """)
  void newFeaturesWorkOnceTheUpgradeIsFinalized(String rest, String columns, String row) {
    String query = "CREATE " + rest;
    var engine = new MemoryEngine(query);
    var early = new Definitions(query, Map.of(), Language.V1);

    engine.send("s", "a", "{\"n\":1}", 1_500);

    assertThat(engine.takeTexts()).containsExactly(row + "@1500");
    assertThat(names(query, Language.V2)).isEqualTo(columns);
    assertThatThrownBy(
            () -> early.create(Script.job(query).sources(), null, null, SourceDefaults.NONE))
        .hasMessageContaining("cluster finalize");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      textBlock =
          """
      1st, -1st + 1, d.1st, v->2nd ¦ 1ST KSQL_COL_0 1ST 2ND ¦ [5, -4, 5, 6]
      2x, `1ST` * 2y, CASE WHEN 1=1AND 2IN(2) THEN 3END z ¦ X Y Z ¦ [2, 10, 3]
      """)
  void aNameMayBeginWithADigitAndANumberMayTouchItsAlias(String items, String columns, String row) {
    String query =
        "CREATE STREAM d (1st INT, v STRUCT<2nd INT>) WITH (KAFKA_TOPIC='d', FORMAT='JSON');"
            + "SELECT %s FROM d WHERE 1st = 5".formatted(items);
    var engine = new MemoryEngine(query);

    engine.send("d", null, "{\"1st\":5,\"v\":{\"2nd\":6}}", 0);

    assertThat(engine.takeTexts()).containsExactly(row);
    assertThat(names(query, Language.V2)).isEqualTo(columns);
  }

  @ParameterizedTest
  @ValueSource(strings = {"JSON", "DELIMITED", "KAFKA", "NONE"})
  void aStreamMayHaveOnlyAKey(String format) {
    String stream =
        "CREATE STREAM ids (id STRING KEY) WITH (KAFKA_TOPIC='ids', VALUE_FORMAT='%s')"
            .formatted(format);
    var engine = new MemoryEngine(stream + "; SELECT * FROM ids");

    var record = new Inserts(Script.source(stream, Language.V2)).of("{\"id\":\"a\"}");

    assertThat(RawTextCodec.of(record.value())).isEqualTo(format.equals("JSON") ? "{}" : "");
    assertThat(engine.send(MemoryEngine.record(record)).takeTexts()).containsExactly("[a]");
    assertThatThrownBy(
            () ->
                new Definitions(stream, Map.of(), Language.V1)
                    .declare(null, RegisteredColumns.NONE, SourceDefaults.NONE))
        .hasMessageContaining("cluster finalize");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      STREAM w (k MAP<STRING, INT> KEY, n INT) ¦ FORMAT='JSON' ¦ MAP
      STREAM w (k ARRAY<STRUCT<m MAP<STRING, INT>>> KEY, n INT) ¦ FORMAT='JSON' ¦ MAP
      STREAM w (a INT, b INT) ¦ FORMAT='JSON', WRAP_SINGLE_VALUE=false ¦ WRAP_SINGLE_VALUE
      STREAM w (a INT, b INT) ¦ FORMAT='JSON', WRAP_SINGLE_VALUE=true ¦ WRAP_SINGLE_VALUE
      STREAM w (k INT KEY, m MAP<STRING, INT>) ¦ FORMAT='JSON', WRAP_SINGLE_VALUE=false ¦
      """)
  void aDeclarationThatKsqlDbRefusesIsAcceptedWithAWarning(
      String head, String properties, @Nullable String words) {
    String statement = "CREATE %s WITH (KAFKA_TOPIC='w', %s)".formatted(head, properties);

    List<String> warnings =
        definitions(statement)
            .declare(null, RegisteredColumns.NONE, SourceDefaults.NONE)
            .warnings();

    if (words == null) {
      assertThat(warnings).isEmpty();
    } else {
      assertThat(warnings).singleElement().asString().contains("ksqlDB would reject", words);
    }
  }

  @Test
  void aQueryWithAMapAsItsKeyIsAcceptedWithAWarning() {
    String query = "CREATE STREAM o AS SELECT * FROM s PARTITION BY MAP(k := n)";

    assertThat(
            definitions(query)
                .create(Script.job(query).sources(), null, null, SourceDefaults.NONE)
                .warnings())
        .singleElement()
        .asString()
        .contains("MAP");
  }

  private static String names(String query, Language language) {
    return Script.job(query, language).planner().columns().stream()
        .map(Field::name)
        .collect(Collectors.joining(" "));
  }

  /// Replaces a query of version 1 on RIDES.
  private static Definitions.Checked replace(String before, String after) {
    Jobs.Parsed old = Script.job(RIDES + ";" + before, Language.V1);
    return definitions(after).create(old.sources(), old.sink(), old, SourceDefaults.NONE);
  }

  private static Definitions definitions(String statement) {
    return new Definitions(statement, Map.of(), Language.NEWEST);
  }
}
