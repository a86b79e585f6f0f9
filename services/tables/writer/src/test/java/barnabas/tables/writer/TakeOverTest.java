package barnabas.tables.writer;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tables.catalog.CatalogLog;
import barnabas.tables.catalog.MetadataChecksum;
import barnabas.tables.catalog.WriterOptions;
import barnabas.tables.files.Cleanup;
import barnabas.tables.files.Deletions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tables of a cluster whose catalog is older than its warehouse, or that may not be its owner.
@Tag("slow")
class TakeOverTest {
  @TempDir Path folder;
  @AutoClose TableRig rig;

  @BeforeEach
  void start() throws IOException {
    rig = new TableRig(folder);
  }

  @Test
  void aTableWhoseMetadataIsGoneIsWrittenAgain() {
    var topic = rig.topic();
    String older = write(topic, 1);
    write(topic, 12);

    takeOver(topic, older);

    topic.resume("only copy of later rows: " + older.split("/metadata/", -1)[0]);
    assertThat(topic.rows()).hasSize(13);
  }

  @Test
  void aTableWhoseRowsAreGoneIsWrittenAgain() throws IOException {
    var topic = rig.topic();
    String older = write(topic, 1);
    Files.delete(path(TableRig.filesWithoutDeletes(topic.table().table()).getFirst().location()));

    takeOver(topic, older);

    topic.resume("writes the table again");
    assertThat(topic.rows()).hasSize(1);
  }

  @Test
  void aTableContinuesWithoutTheSnapshotsThatAreGone() throws IOException {
    var topic = rig.topic();
    write(topic, 1);
    Table first = topic.table().table();
    String older = write(topic, 1);
    Files.delete(path(first.currentSnapshot().manifestListLocation()));

    takeOver(topic, older);

    topic.resume("was recovered");
    assertThat(topic.table().table().location()).isEqualTo(first.location());
    assertThat(topic.table().table().snapshot(first.currentSnapshot().snapshotId())).isNull();
    assertThat(topic.rows()).hasSize(2);
  }

  @Test
  void aTakeOverNamesTheRowsThatDifferFromTheTopic() {
    var topic = rig.topic();
    write(topic, 1);
    var table = topic.table();
    table.append(table.position(), TableRig.filesWithoutDeletes(table.table()));

    topic.configs.put(WriterOptions.RECOVERIES, "1");

    topic.resume("1 records differ");
  }

  @Test
  void aTakeOverNamesTheRowsThatOnlyTheWarehouseHas() throws IOException {
    var topic = rig.topic();
    String older = write(topic, 1);
    write(topic, 2);
    var table = topic.table();
    // As if it had read five more records, which the cluster has lost.
    String ahead = table.position().replace("\"offsets\":[3", "\"offsets\":[8");
    table.append(ahead, List.of());
    String later = table.metadata().metadataFileLocation();
    // The former owner has crashed while it wrote the next file.
    Files.writeString(
        path(later)
            .resolveSibling(new MetadataChecksum().name(99, System.currentTimeMillis() + 1_000)),
        "{");

    takeOver(topic, older);

    topic.resume(
        "a later state of the table, %s, with the rows of 7 more offsets, of which the topic lacks at least 5. A resume writes only the topic's records again, and leaves the files of the other rows in %s"
            .formatted(later, table.table().location()));
    assertThat(topic.rows()).hasSize(3);
    new Cleanup(topic.table()).deleteOrphans(System.currentTimeMillis() + 3 * 86_400_000L);
    assertThat(path(later)).exists();
  }

  @Test
  void aComparisonOfABlockedTableCountsTheRecordsThatItLacks() {
    var topic = rig.topic();
    write(topic, 1);
    topic.send(null, "b");
    topic.send(null, "c");

    topic.configs.put(WriterOptions.RECOVERIES, "1");

    assertThat(topic.verify().uncompared()).isEqualTo(2);
    assertThat(topic.writer.status().recoveries()).isEqualTo("1");
  }

  @Test
  void aDeletionWaitsForATokenThatWasBegunAfterIt() {
    var topic = rig.topic();
    Deletions deletions = rig.context.catalog().deletions();
    deletions.waitForTokens();
    Path obsolete = path(write(topic, 1));
    write(topic, 12);

    deletions.follow(new Deletions.Claim(0, 0, 5, 6));
    deletions.follow(new Deletions.Claim(Long.MAX_VALUE, 0, 6, 8));
    deletions.follow(new Deletions.Claim(Long.MAX_VALUE, 0, 7, 8));
    assertThat(obsolete).exists();

    deletions.follow(new Deletions.Claim(Long.MAX_VALUE, 0, 8, 9));
    assertThat(obsolete).doesNotExist();
  }

  @Test
  void aDeletionFromBeforeATakeOverIsForgotten() {
    var topic = rig.topic();
    Deletions deletions = rig.context.catalog().deletions();
    deletions.waitForTokens();
    Path obsolete = path(write(topic, 1));
    write(topic, 12);
    deletions.follow(new Deletions.Claim(Long.MAX_VALUE, 0, 5, 6));

    deletions.follow(new Deletions.Claim(Long.MAX_VALUE, 1, 9, 10));

    assertThat(obsolete).exists();
  }

  /// @return the location of the table's metadata after that many commits
  private static String write(TableRig.Topic topic, int count) {
    for (int i = 0; i < count; i++) {
      topic.send(null, "a");
      topic.write();
    }
    return topic.table().metadata().metadataFileLocation();
  }

  private void takeOver(TableRig.Topic topic, String metadata) {
    CatalogLog log = rig.context.log().catchUp();
    CatalogLog.Entry entry = log.entry("kafka." + topic.name);
    assertThat(log.replace(entry, entry.next(topic.name, metadata)))
        .isEqualTo(CatalogLog.Outcome.REPLACED);
    topic.configs.put(WriterOptions.RECOVERIES, "1");
  }

  private static Path path(String location) {
    return Path.of(URI.create(location));
  }
}
