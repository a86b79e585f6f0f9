package barnabas.host.disk;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class SharedFileSystemSyncTest {
  private final List<String> syncs = new ArrayList<>();
  @TempDir Path root;

  @Test
  void onlyWhatIsOnAnotherFileSystemGetsItsOwnSync() throws IOException {
    Files.createFile(Files.createDirectory(root.resolve("here")).resolve("file"));
    Files.createSymbolicLink(root.resolve("linked"), Path.of("/proc/self"));
    FileOptimizations fileSystem =
        new FileOptimizations() {
          @Override
          public void syncFileSystem() {
            syncs.add("the file system");
          }
        };
    var shared = new SharedFileSystemSync(recording(Folder.class, ""), root, fileSystem);

    shared.add(recording(DiskFile.class, "here/file"));
    shared.add(recording(DiskFile.class, "linked/status"));
    shared.finish(List.of("here", "linked"));

    assertThat(syncs).containsExactly("linked/status", "the file system", "linked");
  }

  /// A file or folder that only notes its syncs, which the real ones don't show.
  private <T> T recording(Class<T> type, String path) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              if (method.getName().equals("sync")) {
                syncs.add(arguments == null ? path : (String) arguments[0]);
              }
              return path;
            }));
  }
}
