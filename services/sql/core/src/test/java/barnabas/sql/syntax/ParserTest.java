package barnabas.sql.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParserTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      create source table if not exists t (id int primary key, a array<map<string,int>>) with (kafka_topic='t', partitions=1) ¦ ARRAY<MAP<STRING, INTEGER>>, role=
      CREATE OR REPLACE STREAM `a b` AS SELECT * FROM s; ¦ existing=REPLACE, name=a b
      CREATE STREAM s (h BYTES HEADER('x'), a STRUCT<b DECIMAL(4,2)>) WITH (FORMAT='JSON') ¦ role=HEADER, header=x
      CREATE TYPE address AS STRUCT<street VARCHAR> ¦ STRUCT<`STREET` STRING>
      INSERT INTO s (a, b) VALUES (1, 'it''s') ¦ value=it's
      INSERT INTO s WITH (QUERY_ID='q') SELECT * FROM r ¦ {QUERY_ID=q}
      DROP TABLE IF EXISTS t DELETE TOPIC ¦ ifExists=true, deleteTopic=true
      ALTER STREAM s ADD COLUMN a INT, ADD b STRING ¦ [`A` INTEGER, `B` STRING]
      ALTER STREAM s ADD COLUMN a INT ADD COLUMN b INT ¦ [`A` INTEGER, `B` INTEGER]
      SELECT order->id, cross, union, intersect except, using FROM s ORDER BY order ¦ orderBy=[Order[value=Name[source=, name=ORDER]
      SELECT * FROM s order ORDER BY a ¦ alias=ORDER
      SELECT MAX(*) FROM s ¦ function=MAX, arguments=[Name[source=, name=ROWTIME]]
      SELECT * FROM s OUTER JOIN r ON a = b ¦ keepsLeft=true, keepsRight=true
      TERMINATE ALL ¦ query=null
      PAUSE CSAS_S_1 ¦ verb=PAUSE, query=CSAS_S_1
      LIST ALL TOPICS EXTENDED ¦ what=ALL_TOPICS, extended=true
      DESCRIBE EXTENDED s ¦ name=S, extended=true
      DESCRIBE FUNCTION abs ¦ name=ABS
      EXPLAIN SELECT 1 ¦ Explain[statement=Select
      PRINT Order-events.v1 FROM BEGINNING INTERVAL 2 LIMIT 3 ¦ topic=Order-events.v1, fromBeginning=true, interval=2, limit=3
      SET 'auto.offset.reset' = 'earliest' ¦ name=auto.offset.reset, value=earliest
      ASSERT NOT EXISTS TOPIC t TIMEOUT 2 SECONDS ¦ timeoutMs=2000
      ASSERT SCHEMA SUBJECT 's-value' ID 5 ¦ subject=s-value, id=5, exists=true, timeoutMs=1000
      SELECT * FROM order-events o LIMIT 10 ¦ topic=order-events, alias=O
      SELECT a->*, s.* FROM s ¦ All[source=S]
      SELECT k FROM s WINDOW HOPPING (SIZE 1 HOUR, ADVANCE BY 1 MINUTE, RETENTION 1 DAY, GRACE PERIOD 5 SECONDS) GROUP BY k ¦ sizeMs=3600000, advanceMs=60000, retentionMs=86400000, graceMs=5000
      SELECT * FROM s FULL OUTER JOIN r WITHIN (1 SECOND, 2 SECONDS) GRACE PERIOD 0 SECONDS ON s.k = r.k ¦ keepsRight=true, within=Within[beforeMs=1000, afterMs=2000], graceMs=0
      SELECT a FROM s GROUP BY (a, b) EMIT FINAL ¦ groupBy=[Name[source=, name=A], Name[source=, name=B]]
      SELECT COUNT(DISTINCT a) /* all */ FROM s -- of them ¦ function=COUNT_DISTINCT
      """)
  void aStatementBecomesItsTree(String text, String part) {
    assertThat(parse(text).toString()).contains(part);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '¦',
      quoteCharacter = '~',
      textBlock =
          """
      CREATE SOURCE CONNECTOR c WITH ('a'='b') ¦ UNSUPPORTED ¦ barnabas connect
      SHOW CONNECTORS ¦ UNSUPPORTED ¦ connectors
      SELECT * FROM (SELECT * FROM s) ¦ UNSUPPORTED ¦ subquery
      SELECT * FROM s WHERE a IN (SELECT a FROM r) ¦ UNSUPPORTED ¦ subquery
      SELECT * FROM s UNION SELECT * FROM r ¦ UNSUPPORTED ¦ UNION
      SELECT SUM(a) OVER (PARTITION BY k) FROM s ¦ UNSUPPORTED ¦ OVER
      SELECT * FROM s MATCH_RECOGNIZE (PATTERN (a)) ¦ UNSUPPORTED ¦ MATCH_RECOGNIZE
      SELECT * FROM s OFFSET 5 ¦ UNSUPPORTED ¦ OFFSET
      SELECT * FROM s CROSS JOIN r ¦ UNSUPPORTED ¦ CROSS JOIN
      SELECT * FROM s JOIN r USING (k) ¦ UNSUPPORTED ¦ USING
      SELECT a EXCEPT ALL SELECT b ¦ UNSUPPORTED ¦ EXCEPT
      SELECT COUNT(DISTINCT *) FROM s ¦ SYNTAX ¦ an expression
      SELECT * FROM s, r ¦ UNSUPPORTED ¦ JOIN and ON
      SELECT SUM(DISTINCT a) FROM s ¦ UNSUPPORTED ¦ DISTINCT in SUM
      SELECT a + INTERVAL '1' DAY FROM s ¦ UNSUPPORTED ¦ TIMESTAMPADD
      WITH a AS (SELECT 1) SELECT * FROM a ¦ UNSUPPORTED ¦ WITH
      UPDATE t SET a = 1 ¦ UNSUPPORTED ¦ UPDATE
      ALTER SYSTEM 'a'='b' ¦ UNSUPPORTED ¦ ALTER SYSTEM
      ASSERT VALUES s (a) VALUES (1) ¦ UNSUPPORTED ¦ ASSERT VALUES
      ASSERT SCHEMA TIMEOUT 1 SECOND ¦ SYNTAX ¦ SUBJECT or ID
      SELEC 1 ¦ SYNTAX ¦ line 1:1: expected a statement
      SELECT FROM s ¦ SYNTAX ¦ line 1:8: expected an expression, but found FROM
      SELECT 'a FROM s ¦ SYNTAX ¦ not closed
      SELECT ‘a’ ¦ SYNTAX ¦ straight quotes
      SELECT ${a} ¦ SYNTAX ¦ DEFINE
      SELECT k FROM s WINDOW TUMBLING (SIZE 1 WEEK) ¦ SYNTAX ¦ HOURS or DAYS
      CREATE STREAM a-b (a INT) ¦ SYNTAX ¦ backticks
      CREATE STREAM s (a MONEY) ¦ UNKNOWN ¦ MONEY
      CREATE STREAM s (a DECIMAL) ¦ INVALID ¦ precision
      CREATE STREAM s (a INT) WITH (A=1, a=2) ¦ INVALID ¦ twice
      """)
  void aRefusalNamesWhatIsMissing(String text, SqlRefusal.Kind kind, String words) {
    assertThatThrownBy(() -> parse(text))
        .hasMessageContaining(words)
        .isInstanceOfSatisfying(SqlRefusal.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  @ParameterizedTest
  @CsvSource({"(", "'NOT '", "'- '", "1+", "ABS(", "ARRAY["})
  void deepNestingIsRefusedBeforeTheStackEnds(String level) {
    assertThatThrownBy(() -> parse("SELECT " + level.repeat(5_000) + "1"))
        .hasMessageContaining("nested deeper");
  }

  @Test
  void wordsInAnyOrderGiveAStatementOrARefusal() {
    String[] words =
        "SELECT a , ( ) [ ] * . -> => - 1 1e999 .5 'x' `` FROM s JOIN ON WITHIN WINDOW GROUP BY CASE WHEN END CAST AS NOT IN IS MAP STRUCT := :: DATE"
            .split(" ");
    var random = new Random(1);

    for (int i = 0; i < 3_000; i++) {
      var text = new StringBuilder("SELECT");
      random.ints(1 + i % 7, 0, words.length).forEach(at -> text.append(' ').append(words[at]));
      try {
        assertThat(parse(text.toString())).isInstanceOf(Select.class);
      } catch (SqlRefusal e) {
        assertThat(e.getMessage()).isNotBlank();
      }
    }
  }

  @Test
  void aScriptIsSplitOnlyOutsideOfQuotesAndComments() {
    assertThat(Parser.split("-- a;\nSELECT ';' ; ; /* ; */ SHOW `;`"))
        .containsExactly("SELECT ';'", "SHOW `;`");
  }

  @Test
  void onlyDefinedVariablesAreReplaced() {
    assertThat(Parser.substitute("'${a}' ${b}", Map.of("a", "$1"))).isEqualTo("'$1' ${b}");
  }

  @Test
  void twoDollarsEscapeAVariable() {
    assertThat(Parser.substitute("$${a} $${b} $$", Map.of("a", "1"))).isEqualTo("${a} ${b} $$");
  }

  @ParameterizedTest
  @CsvSource({"ARRAY<t>, 50 levels", "'STRUCT<a t, b t>', expanded"})
  void namedTypesCannotGrowWithoutBound(String next, String words) {
    assertThatThrownBy(
            () -> {
              SqlType type = SqlType.Simple.INTEGER;
              for (int i = 0; i < 60; i++) {
                Statement create = Parser.parse("CREATE TYPE u AS " + next, Map.of("T", type));
                type = ((Statement.CreateType) create).type();
              }
            })
        .hasMessageContaining(words);
  }

  private static Statement parse(String text) {
    return Parser.parse(text, Map.of());
  }
}
