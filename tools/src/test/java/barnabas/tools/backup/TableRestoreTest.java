package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.FormerIds;
import barnabas.tables.catalog.CatalogLog;
import barnabas.tools.TwoClusters;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Restores of topics with Iceberg tables. `./check tables backup` runs real writers.
class TableRestoreTest extends TwoClusters {
  @Test
  void aTopicKeepsItsFormerIdEvenIfTheBackupIsOlderThanAllTables() {
    produce("orders", "a:1\n");
    run(source, "backup " + folder.resolve("backups")).done();
    run(target, "topics create " + CatalogLog.TOPIC).done();

    run(target, "restore --topics orders " + folder.resolve("backups")).done();

    assertThat(run(target, "configs describe --topic orders").out())
        .containsPattern("import.former.ids.*[:,]1\\b.*-epochs:[0,]*1");
  }

  @Test
  void aSecondRestoreKeepsTheLeaderEpochsOfEarlierIds() {
    String config =
        FormerIds.parse("old:9,9 old-epochs:21,0")
            .withLastEpochs("new", List.of(7, -1))
            .configOfCopy("new", List.of(3L, 0L), List.of(3L, 0L));

    assertThat(config).isEqualTo("new:3,0 old:3,0 new-epochs:8,0 old-epochs:21,0");
  }
}
