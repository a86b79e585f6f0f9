package barnabas.host.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NonPosixFolderTest {
  /// Like Windows, a zip file has no POSIX modes and can't open a folder.
  @Test
  void aDataDirectoryIsCreatedAndSynced(@TempDir Path folder) throws IOException {
    try (var zip = FileSystems.newFileSystem(folder.resolve("a.zip"), Map.of("create", "true"))) {
      Path data = zip.getPath("/a/data");

      DataDirectory.prepare(data);
      HostFolder.syncFolder(data);

      assertThat(data).isDirectory();
    }
  }
}
