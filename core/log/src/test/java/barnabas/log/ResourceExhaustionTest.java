package barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResourceExhaustionTest {
  @ParameterizedTest
  @CsvSource({
    "glibc, No space left on device, true, false",
    "glibc, Disk quota exceeded, true, false",
    "glibc, Too many open files, true, true",
    "glibc, Too many open files in system, true, true",
    "musl, No file descriptors available, true, true",
    "musl, Quota exceeded, true, false",
    "macOS, Disc quota exceeded, true, false",
    "Windows, There is not enough space on the disk, true, false",
    "Windows, The disk is full, true, false",
    "Windows, The system cannot open the file, true, true",
    "glibc, Input/output error, false, false",
    "musl, I/O error, false, false"
  })
  void theWordsOfEachSystemAreKnown(
      String system, String reason, boolean exhausted, boolean ofFiles) {
    var ofPath = new FileSystemException("/data/0.log", null, reason);

    for (IOException cause : List.of(new IOException(reason), ofPath)) {
      assertThat(ResourceExhaustion.causedBy(cause)).as(system).isEqualTo(exhausted);
      assertThat(ResourceExhaustion.ofFiles(cause)).as(system).isEqualTo(ofFiles);
    }
  }
}
