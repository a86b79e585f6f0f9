package barnabas.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiscoveryTest {
  @TempDir Path folder;

  @BeforeEach
  void jars() throws IOException {
    jar("new", "META-INF/services/org.apache.kafka.connect.sink.SinkConnector", "Sink");
    jar("old", "Old.class", "org/apache/kafka/connect/transforms/Transformation");
    jar("driver", "Driver.class", "java/sql/Driver");
  }

  @Test
  void aNewConnectorWithADriverNeedsNoScan() throws IOException {
    assertThat(needsAScan("g:new:1 +g:driver:1")).isFalse();
  }

  @Test
  void anOldTransformationBesideANewConnectorNeedsOne() throws IOException {
    assertThat(needsAScan("g:new:1 +g:old:1")).isTrue();
  }

  @Test
  void anOldPluginThatDependsOnANewOneNeedsOne() throws IOException {
    assertThat(needsAScan("g:old:1")).isTrue();
  }

  private boolean needsAScan(String plugin) throws IOException {
    return Discovery.needsAScan(Map.of(plugin, folder.toString()));
  }

  private void jar(String artifact, String entry, String text) throws IOException {
    Path file = folder.resolve("g." + artifact + "-1.jar");
    try (var zip = new ZipOutputStream(Files.newOutputStream(file))) {
      zip.putNextEntry(new ZipEntry(entry));
      zip.write(text.getBytes(StandardCharsets.UTF_8));
    }
  }
}
