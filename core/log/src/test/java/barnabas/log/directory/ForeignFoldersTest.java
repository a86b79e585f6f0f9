package barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which folders of a log directory a start treats as its own.
class ForeignFoldersTest {
  private final LogWorld w = LogWorld.calm();

  @ParameterizedTest
  @CsvSource({
    "exports.deleted, true",
    "exports.1.deleted, true",
    "kafka-backup-of-monday.1, true",
    "kafka-backup-of-monday.1.deleted, true",
    "kafka-backup-of-monday.1.future, true",
    "AAAAAAAAAAAAAAAAAAAAAQ.01, true",
    "AAAAAAAAAAAAAAAAAAAAAQ.1.deleted, false",
    "AAAAAAAAAAAAAAAAAAAAAQ.1.2.deleted, false"
  })
  void onlyTheFoldersOfDeletedLogsAreDeleted(String name, boolean stays) throws IOException {
    w.appendSynced("a");
    w.onDisk(
        folder -> {
          folder.makeFolders(name);
          folder.open(name + "/mine.csv").close();
          return true;
        });

    w.restart();

    assertThat(w.medium().list("").contains(name)).isEqualTo(stays);
    assertThat(w.records(0, 1 << 20)).containsExactly("0=a");
  }
}
