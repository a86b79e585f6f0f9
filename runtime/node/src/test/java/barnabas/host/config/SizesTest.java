package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import barnabas.metadata.config.ConfigCatalogue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the defaults that follow the machine, and that settings replace them.
class SizesTest {
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();
  private static final Sizes.Machine SMALL =
      new Sizes.Machine(512 << 20, 128 << 20, 256 << 20, 1 << 30, 2);

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "256, 256, 32, 16",
    "1024, 512, 128, 16",
    "24576, 768, 192, 192",
    "1048576, 2048, 512, 2048"
  })
  void requestsAndTheWriteCacheFollowTheMemory(
      long memoryMib, long directMib, long requestMib, long cacheMib) throws StartRefused {
    var machine = new Sizes.Machine(memoryMib << 20, 128 << 20, directMib << 20, 1L << 40, 2);

    Sizes sizes = sizes(machine, Map.of());

    assertThat(sizes.requestBytes()).isEqualTo(requestMib << 20);
    assertThat(sizes.cacheBytes()).isEqualTo(cacheMib << 20);
  }

  @ParameterizedTest
  @CsvSource({
    "33554432, 8388608",
    "1000000000, 62496768",
    "4294967296, 268435456",
    "9223372036854775807, 268435456"
  })
  void theJournalTakesASixteenthOfASmallDiskInWholeBlocks(long diskBytes, long journalBytes)
      throws StartRefused {
    var machine = new Sizes.Machine(1L << 40, 128 << 20, 512 << 20, diskBytes, 2);

    assertThat(sizes(machine, Map.of()).journalBytes()).isEqualTo(journalBytes);
  }

  @ParameterizedTest
  @CsvSource({"512, 64, 16", "4096, 64, 128", "24576, 64, 512", "262144, 64, 2048"})
  void theWriteCacheGrowsWithTheCoresWithinTheMemory(long memoryMib, int cores, long cacheMib)
      throws StartRefused {
    var machine = new Sizes.Machine(memoryMib << 20, 128 << 20, 512 << 20, 1L << 40, cores);

    assertThat(sizes(machine, Map.of()).cacheBytes()).isEqualTo(cacheMib << 20);
  }

  @Test
  void replicationFollowsTheDirectMemoryWhateverTheRequestMemory() throws StartRefused {
    var machine = new Sizes.Machine(1L << 40, 128 << 20, 512 << 20, 1L << 40, 64);

    Sizes sizes = sizes(machine, Map.of("queued.max.request.bytes", "4294967296"));

    assertThat(sizes.replicationBytes()).isEqualTo(48 << 20);
  }

  @Test
  void settingsReplaceTheDefaults() throws StartRefused {
    Sizes sizes =
        sizes(
            SMALL,
            Map.of(
                "queued.max.request.bytes", "104857600",
                "log.cache.bytes", "52428800",
                "log.journal.bytes", "536870912"));

    assertThat(sizes.description()).isEqualTo("heap 128 MiB, write cache 50 MiB, requests 100 MiB");
    assertThat(sizes.journalBytes()).isEqualTo(512 << 20);
  }

  @Test
  void theJournalMayBeAsLargeAsItsKeyAllows() throws StartRefused {
    Sizes sizes = sizes(SMALL, Map.of("log.journal.bytes", Long.toString(Long.MAX_VALUE)));

    assertThat(sizes.journalBytes()).isGreaterThan(1L << 62);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "64", "1048575", "9000000000000000"})
  void aWriteCacheThatIsTinyOrLargerThanTheMemoryIsRefused(String bytes) {
    assertThatExceptionOfType(StartRefused.class)
        .isThrownBy(() -> sizes(SMALL, Map.of("log.cache.bytes", bytes)))
        .withMessageContaining("log.cache.bytes is " + bytes);
  }

  @ParameterizedTest
  @CsvSource({"1048576, 0", "9000000000000000, 1"})
  void aJournalThatIsLargerThanTheDiskGetsAWarning(String bytes, int count) throws StartRefused {
    List<String> warnings = new ArrayList<>();

    Sizes.check(Map.of("log.journal.bytes", bytes), List.of(folder), warnings);

    assertThat(warnings).hasSize(count);
  }

  @Test
  void twoFilesOfANewJournalFitIntoItsLimit() throws StartRefused {
    Sizes sizes = sizes(SMALL, Map.of("log.journal.bytes", "1048576"));

    assertThat(2L * sizes.newJournalBytes()).isEqualTo(sizes.journalBytes()).isEqualTo(4 << 20);
  }

  @Test
  void aDirectoryThatDoesNotExistYetHasTheDiskOfItsAncestor() throws IOException {
    assertThat(Sizes.smallestDiskBytes(List.of(folder.resolve("new/data"))))
        .isEqualTo(Files.getFileStore(folder).getTotalSpace());
  }

  private Sizes sizes(Sizes.Machine machine, Map<String, String> given) throws StartRefused {
    var all = new TreeMap<>(given);
    all.put("log.dirs", folder.toString());
    return Sizes.of(ServerSettings.checked(all, CATALOGUE), machine);
  }
}
