package barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A node that ends without a clean stop leaves no file open in the test's JVM.
@EnabledOnOs(OS.LINUX)
class OpenFilesTest {
  @TempDir Path folder;

  @Test
  void aFailedStartClosesItsFiles() throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var builder = Barnabas.builder().inFolder(folder).port(taken.getLocalPort());

      assertThatThrownBy(builder::start).hasMessageContaining("cannot listen");

      assertThat(openFiles()).isEmpty();
    }
  }

  @Test
  void aKilledNodeClosesItsFiles() throws IOException {
    try (var broker = Barnabas.builder().inFolder(folder).start()) {
      assertThat(openFiles()).isNotEmpty();

      broker.kill(broker.nodes().getFirst());

      assertThat(openFiles()).isEmpty();
    }
  }

  private List<Path> openFiles() throws IOException {
    List<Path> files = new ArrayList<>();
    try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          files.add(Files.readSymbolicLink(descriptor));
        } catch (NoSuchFileException _) {
          // Another thread has closed it meanwhile.
        }
      }
    }
    Path root = folder.toRealPath();
    return files.stream().filter(file -> file.startsWith(root)).toList();
  }
}
