package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.engine.Job;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.plan.Jobs;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.testkit.Barnabas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Language versions in the catalogue.
class StoredLanguageTest {
  private static final String PETS =
      "CREATE OR REPLACE STREAM pets (name STRING, owner STRING KEY, age INT) WITH (KAFKA_TOPIC='pets', VALUE_FORMAT='DELIMITED', PARTITIONS=1)";
  private static final String BY_NAME =
      "CREATE OR REPLACE STREAM by_name AS SELECT * FROM pets PARTITION BY name";

  @Test
  void newDefinitionsKeepTheNewestVersionAfterARestart() {
    try (var sql = new SqlFixture(Barnabas.start())) {
      sql.run(PETS);
      var done = (Answer.Done) sql.run(BY_NAME);

      sql.restart();

      assertThat(done.warnings()).isEmpty();
      assertThat(Jobs.parse(sql.job()).select().language()).isEqualTo(Language.NEWEST);
      assertThat(description(sql, "by_name").source().language()).isEqualTo(Language.NEWEST);
      assertThat(description(sql, "by_name").writers())
          .extracting(Answer.QueryInfo::statement)
          .containsExactly(BY_NAME);
    }
  }

  @Test
  void definitionsOfRelease02KeepTheirOrderUntilTheyAreReplaced() throws IOException {
    try (var sql = new SqlFixture(Barnabas.builder().topic("pets").topic("BY_NAME").start())) {
      loadCatalogueOf02(sql);
      Job stored = sql.job();

      sql.run("INSERT INTO pets VALUES ('rex', 'lena', 3)");
      var kept = (Answer.Done) sql.run(BY_NAME);
      Job replaced = sql.job();
      var raised = (Answer.Done) sql.run(PETS);
      sql.run("INSERT INTO pets VALUES ('lena', 'rex', 3)");

      assertThat(Jobs.parse(stored).planner().columns())
          .extracting(Field::name)
          .containsExactly("OWNER", "NAME", "AGE");
      assertThat(replaced).isEqualTo(stored);
      assertThat(kept.warnings()).singleElement().asString().contains("language version 1");
      assertThat(raised.warnings()).singleElement().asString().contains("keys first");
      assertThat(sql.results("SELECT owner, name FROM pets"))
          .containsExactly("[lena, rex]", "[lena, rex]");
    }
  }

  @Test
  void aSourceIsAlteredWithAWarningAndAKeyMayHideAPseudoColumn() {
    try (var sql = new SqlFixture(Barnabas.start())) {
      sql.run(PETS.replace("OR REPLACE", "SOURCE"));
      sql.run("CREATE STREAM placed AS SELECT * FROM pets PARTITION BY ROWOFFSET");

      var altered = (Answer.Done) sql.run("ALTER STREAM pets ADD COLUMN kind STRING");
      sql.restart();
      sql.run("INSERT INTO placed VALUES (7, 'rex', 3, 'lena')");

      assertThat(altered.warnings()).singleElement().asString().contains("ksqlDB would reject");
      assertThat(description(sql, "pets").statement()).startsWith("CREATE SOURCE STREAM");
      assertThat(description(sql, "pets").source().language()).isEqualTo(Language.NEWEST);
      assertThat(sql.results("SELECT * FROM placed WHERE ROWOFFSET = 7"))
          .containsExactly("[7, rex, 3, lena]");
    }
  }

  @Test
  void aPushQueryThatNamesTheKeyOfAnEarlierJoinRunsInVersion3() {
    try (var sql = new SqlFixture(Barnabas.start())) {
      sql.run(PETS);

      sql.run(
          "SELECT ROWKEY, ROWKEY_1 FROM pets a FULL JOIN pets b WITHIN 1 HOUR ON a.age = b.age FULL JOIN pets c WITHIN 1 HOUR ON a.age = c.age EMIT CHANGES");

      assertThat(Jobs.parse(sql.job()).select().language()).isEqualTo(Language.V3);
    }
  }

  @Test
  void aStatementThatIsNotStoredHasTheNewestLiteralsAlsoOnAnOldStream() throws IOException {
    try (var sql = new SqlFixture(Barnabas.builder().topic("pets").topic("BY_NAME").start())) {
      loadCatalogueOf02(sql);

      sql.run("INSERT INTO pets VALUES ('rex', 'lena', '3.0')");

      assertThat(sql.results("SELECT age FROM pets WHERE ROWTIME > '2001-02-03 04:05 UTC'"))
          .containsExactly("[3]");
    }
  }

  @Test
  void aNewFormOfLiteralDoesNotHideTheFaultOfAPushQueryWithSeveralJoins() {
    try (var sql = new SqlFixture(Barnabas.start())) {
      sql.run(PETS);
      String query =
          "SELECT DATE '2026/12/20', weight FROM pets a JOIN pets b WITHIN 1 HOUR ON a.age = b.age JOIN pets c WITHIN 1 HOUR ON a.age = c.age EMIT CHANGES";

      assertThatThrownBy(() -> sql.run(query)).hasMessageContaining("WEIGHT");
    }
  }

  /// The resource has the records that release 0.2 has stored for PETS and BY_NAME.
  private static void loadCatalogueOf02(SqlFixture sql) throws IOException {
    Catalog.createCompacted(
        new Topics(sql.cluster()), QueryCounters.TOPIC, QueryCounters.PARTITIONS, 1);
    for (String line : Files.readAllLines(Path.of("src/test/resources/catalogue-0.2.txt"))) {
      String[] keyAndValue = line.split("\t", 2);
      sql.write(Catalog.TOPIC, keyAndValue[0], List.of(keyAndValue[1]));
    }
    sql.restart();
  }

  private static Answer.Description description(SqlFixture sql, String name) {
    return ((Answer.Described) sql.run("DESCRIBE " + name)).description();
  }
}
