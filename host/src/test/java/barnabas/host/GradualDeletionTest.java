package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class GradualDeletionTest {
  private final byte[] bytes = new byte[5 << 20];
  private final GradualDeletion deletion = new GradualDeletion(Runnable::run);
  private Path segment;

  @BeforeEach
  void write(@TempDir Path folder) throws IOException {
    new Random(1).nextBytes(bytes);
    segment = Files.write(folder.resolve("segment"), bytes);
  }

  @Test
  void aReaderKeepsTheWholeFile() throws IOException {
    try (InputStream reader = Files.newInputStream(segment)) {
      deletion.delete(segment);
      assertThat(segment).doesNotExist();
      assertThat(reader.readAllBytes()).isEqualTo(bytes);
    }
  }

  @Test
  void aHardLinkKeepsTheWholeFile() throws IOException {
    Path backup = Files.createLink(segment.resolveSibling("backup"), segment);
    deletion.delete(segment);
    assertThat(Files.readAllBytes(backup)).isEqualTo(bytes);
  }

  @Test
  void aFileWithoutNameOrReaderCanBeCut() throws IOException {
    try (var held = new HeldFile(segment)) {
      Files.delete(segment);
      assertThat(held.hasName()).isFalse();
      assertThat(held.isHeldAlone()).isTrue();
      held.cutTo(1);
      assertThat(Files.size(held.path())).isEqualTo(HeldFile.CUT_BYTES);
    }
  }
}
