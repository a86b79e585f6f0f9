package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tables.catalog.CatalogLog;
import barnabas.tools.TwoClusters;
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
        .containsPattern("import.former.ids.*[:,]1\\b");
  }
}
