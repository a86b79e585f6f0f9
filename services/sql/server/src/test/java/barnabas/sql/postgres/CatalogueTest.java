package barnabas.sql.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.engine.Result;
import barnabas.sql.service.Session;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlType;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class CatalogueTest {
  private final ScriptedSql sql = new ScriptedSql();
  private final Queries queries =
      new Queries(
          sql,
          new Session(ScriptedSql.USER),
          new Settings("ann", Map.of("database", "shop")),
          new SessionObjects(),
          7);

  @Test
  void theSessionIsDescribed() {
    assertThat(rows("SELECT version(), current_schema(), current_database(), current_user"))
        .containsExactly("[PostgreSQL 15.0 (Barnabas 1.2), public, shop, ann]");
    assertThat(rows("SELECT current_setting('server_version_num')::int / 100"))
        .containsExactly("[1500]");
  }

  @Test
  void tablesAreJoinedFilteredAndOrdered() {
    assertThat(
            rows(
                """
                SELECT quote_ident(c.relname), attname, format_type(atttypid, atttypmod), d.objoid,
                       row_number() OVER (PARTITION BY c.oid ORDER BY attnum DESC)
                FROM pg_class c JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid
                LEFT JOIN pg_description d ON d.objoid = c.oid
                WHERE c.relname LIKE 'ord_r%' OR a.attname ~ '^w' ORDER BY 1 DESC, attnum
                """))
        .containsExactly(
            "[orders, id, bigint, null, 2]",
            "[orders, worth, numeric(10,2), null, 1]",
            "[\"Mixed\", worth, json, null, 1]");
  }

  @Test
  void aColumnMayBeNamedWithTheSchemaOfItsTable() {
    assertThat(
            rows(
                """
                SELECT information_schema.tables.table_type FROM information_schema.tables, pg_class
                WHERE pg_catalog.pg_class.relname = 'orders' AND table_name = 'Mixed'
                """))
        .containsExactly("[BASE TABLE]");
  }

  @Test
  void theTablesAreListedAsDbeaverAsks() {
    assertThat(
            rows(
                """
                SELECT c.relname, d.description, pg_catalog.pg_get_expr(c.relpartbound, c.oid) as partition_expr,
                       pg_catalog.pg_get_partkeydef(c.oid) as partition_key
                FROM pg_catalog.pg_class c
                LEFT OUTER JOIN pg_catalog.pg_description d
                  ON d.objoid=c.oid AND d.objsubid=0 AND d.classoid='pg_class'::regclass
                WHERE c.relnamespace=2200 AND c.relkind not in ('i','I','c') AND relname = 'orders'
                """))
        .containsExactly("[orders, null, null, null]");
  }

  @Test
  void theTypesAreListedAsDbeaverAsks() {
    assertThat(
            rows(
                """
                SELECT t.oid,t.*,c.relkind,format_type(nullif(t.typbasetype, 0), t.typtypmod) as base_type_name, d.description
                FROM pg_catalog.pg_type t
                LEFT OUTER JOIN pg_catalog.pg_class c ON c.oid=t.typrelid
                LEFT OUTER JOIN pg_catalog.pg_description d ON t.oid=d.objoid
                WHERE t.typname IS NOT null AND t.typcategory <> 'A' AND c.relkind is null or c.relkind = 'c'
                """))
        .hasSize(PgType.values().length);
    assertThat(
            rows(
                """
                SELECT typname, typcategory FROM pg_type
                WHERE typname IN ('bool', 'bytea', 'oid', 'text', 'unknown', 'date') ORDER BY 1
                """))
        .containsExactly(
            "[bool, B]", "[bytea, U]", "[date, D]", "[oid, N]", "[text, S]", "[unknown, X]");
  }

  @Test
  void aResultWithMoreColumnsThanTheProtocolCountsIsRefused() {
    var sent = new ByteArrayOutputStream();
    List<Field> columns = Collections.nCopies(70_000, new Field("n", SqlType.Simple.INTEGER));

    assertThatThrownBy(() -> new Replies(sent).columns(columns, Formats.TEXT))
        .extracting("state")
        .isEqualTo("54011");
    assertThat(sent.size()).isZero();
  }

  @Test
  void typesAndTablesAreFoundByName() {
    assertThat(rows("SELECT to_regtype('hstore'), to_regclass('nowhere')"))
        .containsExactly("[null, null]");
    assertThat(rows("SELECT oid::regtype::text FROM pg_type WHERE oid = to_regtype('int8')"))
        .containsExactly("[bigint]");
    assertThat(rows("SELECT typname FROM pg_type WHERE oid = 'double precision'::regtype"))
        .containsExactly("[float8]");
    assertThat(rows("SELECT relname FROM pg_class WHERE oid = to_regclass('public.orders')"))
        .containsExactly("[orders]");
  }

  @Test
  void aPatternMayHaveItsOwnEscape() {
    assertThat(rows("SELECT nspname FROM pg_namespace WHERE nspname LIKE 'p_!_%' ESCAPE '!'"))
        .containsExactly("[pg_catalog]");
  }

  @Test
  void whatDoesNotExistHasNoGroups() {
    assertThat(
            rows(
                """
                SELECT relname, keys FROM pg_class LEFT JOIN (
                  SELECT owner, array_agg(k ORDER BY k) AS keys
                  FROM (SELECT indrelid AS owner, indkey AS k FROM pg_index) i GROUP BY owner
                ) g ON g.owner = oid WHERE relname = 'orders'
                """))
        .containsExactly("[orders, null]");
  }

  @Test
  void aPoolMayReleaseLocksThatNobodyCanTake() {
    assertThat(rows("SELECT pg_advisory_unlock_all()")).hasSize(1);
  }

  @Test
  void noParameterLooksLikeAVariableOrItsEscape() {
    for (String text : List.of("${x}", "$${x}", "$$${x}'${y}", "$", "'$'{x}")) {
      String literal = Literals.string(text);

      assertThat(literal).doesNotContain("${");
      assertThat(rows("SELECT " + literal + " FROM pg_database")).containsExactly("[" + text + "]");
    }
  }

  @Test
  void castsOfParametersTellTheirTypesAndFitOurDialect() {
    Prepared query =
        Prepared.of(
            "SELECT $1::INT, $2::TIMESTAMP WITH TIME ZONE FROM orders LIMIT $3::INTEGER",
            List.of());

    assertThat(query.oids())
        .containsExactly(PgType.INT4.oid, PgType.TIMESTAMPTZ.oid, PgType.INT8.oid);
    assertThat(query.bound(List.of("1", "2", "3")))
        .isEqualToIgnoringWhitespace("SELECT 1::INT, 2::TIMESTAMP FROM orders LIMIT 3");
  }

  @Test
  void nullIsNeitherTrueNorFalse() {
    assertThat(rows("SELECT 1 FROM pg_class WHERE relname NOT IN ('a', NULL)")).isEmpty();
    assertThat(rows("SELECT 1 FROM pg_class WHERE NOT relacl = 'a' OR relacl IS NOT NULL"))
        .isEmpty();
  }

  @Test
  void whatIsNotKnownIsRefusedByName() {
    Map.of(
            "SELECT * FROM pg_catalog.pg_locks", "the table pg_locks",
            "SELECT relfrozenxid FROM pg_class", "the column relfrozenxid",
            "SELECT pg_sleep(1)", "the function pg_sleep",
            "SELECT count(*) FROM pg_index", "the function count",
            "SELECT relkind FROM pg_class GROUP BY 1", "\"group\"",
            "SELECT 1 FROM pg_class WHERE (oid BETWEEN 1 AND 2)", "\"between\"")
        .forEach((query, name) -> assertThatThrownBy(() -> rows(query)).hasMessageContaining(name));
  }

  @Test
  void depthAndWorkAreBounded() {
    assertThatThrownBy(() -> rows("SELECT " + "(".repeat(500) + "version()" + ")".repeat(500)))
        .hasMessageContaining("levels");
    assertThatThrownBy(() -> rows("SELECT 1 FROM pg_type a, pg_type b, pg_type c, pg_type d"))
        .hasMessageContaining("too many");
  }

  @Test
  void aStreamMayHaveColumnsWithTheNamesOfFunctions() {
    assertThat(Command.of("SELECT user, version FROM pg_orders"))
        .isInstanceOf(Command.Dialect.class);
  }

  @Test
  void aJoinMayBeInParentheses() {
    String classes =
        "(pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace AND relname = 'orders')";

    assertThat(rows("SELECT relname FROM " + classes)).containsExactly("[orders]");
    assertThat(
            rows("SELECT attname FROM (" + classes + " JOIN pg_attribute a ON attrelid = c.oid)"))
        .containsExactly("[id]", "[worth]");
    assertThat(rows("SELECT attname FROM pg_attribute a JOIN " + classes + " ON attrelid = c.oid"))
        .containsExactly("[id]", "[worth]");
  }

  private List<String> rows(String query) {
    List<String> all = new ArrayList<>();
    try (Rows rows = Objects.requireNonNull(queries.open(Command.of(query)))) {
      while (rows.next(Duration.ZERO) instanceof Result.Row row) {
        all.add(row.values().toString());
      }
    }
    return all;
  }
}
