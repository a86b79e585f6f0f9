package barnabas.security.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyFilesTest {
  @ParameterizedTest
  @CsvSource({"rw-r-----, rw-r-----", "rw-r--r--, rw-------"})
  void aRenewedKeyStaysWithItsGroupButNotWithEverybody(
      String before, String after, @TempDir Path folder) throws IOException {
    Path key = KeyFiles.writeSecret(folder.resolve("key"), "old");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString(before));
    KeyFiles.writeSecret(key, "new");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key))).isEqualTo(after);
  }
}
