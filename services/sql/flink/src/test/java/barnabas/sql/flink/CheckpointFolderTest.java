package barnabas.sql.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.FileSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which checkpoint a job resumes from, and what is deleted first.
class CheckpointFolderTest {
  @TempDir Path directory;

  @Test
  void newestCompleteCheckpointStaysWithItsFiles() throws IOException {
    var folder = CheckpointFolder.of(Configurations.of(directory.resolve("a b"), Map.of()), "Q_1");
    write(folder, "chk-9/_metadata", "shared/old");
    write(folder, "chk-10/_metadata", "shared/needed");
    write(folder, "chk-11/._metadata.inprogress", "shared/orphan");
    for (String name : List.of("old", "needed", "orphan")) {
      write(folder, "shared/" + name, "");
    }

    Path newest = folder.tidy();

    assertThat(newest).isEqualTo(directory.resolve("a b/checkpoints/Q_1/chk-10"));
    assertThat(folder.path().toFile().list()).containsExactlyInAnyOrder("chk-10", "shared");
    assertThat(folder.path().resolve("shared").toFile().list()).containsExactly("needed");
  }

  @Test
  void pathsOfStateFilesFollowTheFolderAndOtherBytesStay() throws IOException {
    var folder = CheckpointFolder.of(Configurations.of(directory.resolve("a #"), Map.of()), "Q_1");
    String shared = "shared/" + new UUID(1, 2);
    String inline = "file:/old/checkpoints/Q_1/shared/" + new UUID(3, 4);
    write(folder, shared, "");
    write(folder, "chk-1/_metadata", "");
    Path metadata = folder.path().resolve("chk-1/_metadata");
    Files.write(metadata, strings("a file:", "file:/ö/checkpoints/Q_1/" + shared, inline, "file:"));

    for (int round = 0; round < 2; round++) {
      folder.relocate(metadata.getParent());

      assertThat(metadata)
          .hasBinaryContent(
              strings("a file:", "file:" + folder.path().resolve(shared), inline, "file:"));
    }
  }

  @Test
  void idMustNotLeadOutOfTheFolder() {
    Configuration configuration = Configurations.of(directory, Map.of());

    assertThatThrownBy(() -> CheckpointFolder.of(configuration, ".."))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void flinkWritesFilesThroughOurFileSystem() throws IOException {
    FileSystem files = FileSystem.get(directory.toUri());

    assertThat(files.getClass().getEnclosingClass()).isEqualTo(DurableFiles.class);
  }

  private static void write(CheckpointFolder folder, String name, String text) throws IOException {
    Files.createDirectories(folder.path().resolve(name).getParent());
    Files.writeString(folder.path().resolve(name), text);
  }

  private static byte[] strings(String... all) throws IOException {
    var bytes = new ByteArrayOutputStream();
    for (String each : all) {
      new DataOutputStream(bytes).writeUTF(each);
    }
    return bytes.toByteArray();
  }
}
