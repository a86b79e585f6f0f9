package barnabas.tools.backup;

import static barnabas.tools.CraftedLogs.batch;
import static barnabas.tools.CraftedLogs.inTransaction;
import static barnabas.tools.CraftedLogs.marker;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.FormerIds;
import barnabas.copy.backup.SqlTopics;
import barnabas.tools.CommandResult;
import barnabas.tools.TwoClusters;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// SQL's topics in `backup` and `restore`. `SqlBackupTest` runs real queries on them.
class SqlTopicsTest extends TwoClusters {
  private static final String CHECKPOINTS = "_barnabas_sql_checkpoints_Q";

  @BeforeEach
  void backUp() {
    List.of(SqlTopics.CATALOG, SqlTopics.PROGRESS, CHECKPOINTS)
        .forEach(topic -> produce(topic, "a:1\n"));
    run(
            source,
            "groups reset _barnabas_sql_OLD.writer-0 --topic "
                + SqlTopics.PROGRESS
                + " --to-offset 0 --execute")
        .done();
    logs.create("orders", 1, "delete");
    logs.append(
        "orders",
        0,
        0,
        inTransaction(0, 1, "a:early"),
        marker(1, 1, true, 1_000),
        inTransaction(2, 1, "a:late"),
        batch(3, 1_500, "a:plain"),
        marker(4, 1, true, 3_000));
    logs.finish("orders");
    run(source, "backup " + folder.resolve("backups")).done();
  }

  @Test
  void checkpointsAreHeldForABackupAndRestoredWithTheSourcesFormerIds() {
    assertThat(run(source, "topics trim " + CHECKPOINTS + " --to-latest --execute").code()).isOne();

    assertThat(restore("").err()).contains("recreate them: OLD");

    assertSameRecords(CHECKPOINTS);
    assertThat(configs()).containsPattern("import.former.ids.*:5\\b").doesNotContain("-stable");
  }

  @Test
  void anEarlierTimeHasAllProgressAndNoCheckpointsAndNamesItsUndoneTransactions() {
    restore(" --until 1970-01-01T00:00:02Z").done();

    assertSameRecords(SqlTopics.PROGRESS);
    assertSameRecords(SqlTopics.CATALOG);
    assertThat(run(target, "topics describe " + CHECKPOINTS).code()).isOne();
    assertThat(configs()).contains("-stable:2");
  }

  @Test
  void theCatalogueIsNotRestoredWithoutTheProgress() {
    assertThat(restore(" --exclude " + SqlTopics.PROGRESS).refused())
        .contains("would repeat their results");
  }

  @Test
  void theCatalogueIsNotRestoredFromABackupWithoutTheProgress() {
    run(source, "backup --full --exclude x,*_progress " + folder.resolve("backups")).done();

    assertThat(restore("").refused()).contains("would repeat their results");
  }

  @Test
  void transactionsThatASecondRestoreUndoesCountForEarlierIdsToo() {
    assertThat(
            FormerIds.parse("a:9 b:9 b-stable:6 c:1")
                .configOfCopy("new", List.of(8L), List.of(4L))
                .split(" "))
        .containsExactlyInAnyOrder(
            "new:8", "new-stable:4", "a:8", "a-stable:4", "b:8", "b-stable:4", "c:1");
  }

  private CommandResult restore(String options) {
    return run(target, "restore " + folder.resolve("backups") + options);
  }

  private String configs() {
    return run(target, "configs describe --topic orders").out();
  }
}
