package barnabas.releases;

import static barnabas.releases.StoredJournalWorkload.PARTITIONS;
import static barnabas.releases.StoredJournalWorkload.TOPIC;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.harness.Folders;
import barnabas.host.Server;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the folders of nodes that [StoredJournalWorkload] has left with records only in the
/// journal.
///
/// The test reads the ring as `docs/format/journal.md` describes it, without the broker's classes,
/// so that it stays valid when the broker writes another journal.
class StoredJournalsTest {
  private static final String RING = "journal.ring";
  private static final int SECTOR_BYTES = 4096;
  private static final int HEADS_BYTES = 2 * SECTOR_BYTES;
  private static final int GROUP_MAGIC = 0x424A_4752;

  @TempDir Path folder;

  static Stream<Path> rings() throws IOException {
    return Files.list(Today.JOURNALS);
  }

  static Stream<Path> backlogs() throws IOException {
    return Files.list(Today.BACKLOGS);
  }

  @ParameterizedTest
  @MethodSource("rings")
  void theStoredRingIsFullHasWrappedAndHasTheOnlyCopyOfRecords(Path archive) throws IOException {
    int acknowledged = unpack(archive);
    var ring = ByteBuffer.wrap(Files.readAllBytes(folder.resolve("data").resolve(RING)));
    long capacity = ring.getLong(32);
    long start = ring.getLong(56) - ring.getLong(40);
    long end = endPosition(ring) - ring.getLong(40);
    Set<String> inOtherFiles = labelsOutsideTheJournal();

    long bytesOnlyInRing =
        IntStream.range(0, acknowledged)
            .filter(number -> !inOtherFiles.contains(StoredJournalWorkload.label(number)))
            .mapToLong(number -> StoredJournalWorkload.value(number).length())
            .sum();

    assertThat(ring.getInt(12)).as("the flag of a clean stop").isZero();
    assertThat(start).as("the start, after the first lap").isGreaterThan(capacity);
    assertThat((end - 1) / capacity).as("the end's lap").isEqualTo(start / capacity + 1);
    assertThat(end - start).as("the bytes in use").isGreaterThan(capacity * 95 / 100);
    // The rest of the ring is padding, and records that were flushed before the stall.
    assertThat(bytesOnlyInRing).isGreaterThan(capacity / 2);
    assertThat(inOtherFiles).contains(StoredJournalWorkload.label(0));
  }

  @ParameterizedTest
  @MethodSource("backlogs")
  void theStoredBacklogHasExtentsAndTheOnlyCopyOfRecords(Path archive) throws IOException {
    int acknowledged = unpack(archive);
    var header = ByteBuffer.wrap(Files.readAllBytes(folder.resolve("data").resolve(RING)));
    boolean isStopped = archive.toString().endsWith("-stopped.zip");

    assertThat(header.getInt(12) & 1).as("the flag of a clean stop").isEqualTo(isStopped ? 1 : 0);
    assertThat(folder).isDirectoryRecursivelyContaining("glob:**.extents");
    assertThat(folder.resolve("data/journal")).isNotEmptyDirectory();
    assertThat(labelsOutsideTheJournal().size()).isLessThan(acknowledged * 3 / 4);
  }

  @ParameterizedTest
  @MethodSource({"rings", "backlogs"})
  @Timeout(120)
  void everyAcknowledgedRecordIsReadAtEveryStart(Path archive) throws Exception {
    int acknowledged = unpack(archive);
    List<String> failures = new CopyOnWriteArrayList<>();

    for (int start = 0; start < 2; start++) {
      Server server = Today.start(List.of(folder.resolve("data")), failures::add);
      try {
        for (int partition = 0; partition < PARTITIONS; partition++) {
          List<String> expected =
              IntStream.iterate(partition, n -> n < acknowledged, n -> n + PARTITIONS)
                  .mapToObj(StoredJournalWorkload::value)
                  .toList();
          assertThat(Today.values(server, new TopicPartition(TOPIC, partition)))
              .isEqualTo(expected);
        }
      } finally {
        server.stop();
      }
    }

    assertThat(failures).isEmpty();
  }

  /// Returns the number of acknowledged records.
  private int unpack(Path archive) throws IOException {
    Folders.unpack(archive, folder);
    return Integer.parseInt(
        Files.readString(folder.resolve(StoredJournalWorkload.ACKNOWLEDGED)).strip());
  }

  /// The stream position after the last group.
  private static long endPosition(ByteBuffer ring) {
    return IntStream.iterate(HEADS_BYTES, at -> at < ring.limit(), at -> at + SECTOR_BYTES)
        .filter(at -> ring.getInt(at) == GROUP_MAGIC)
        .mapToLong(at -> ring.getLong(at + 24) + ring.getInt(at + 32))
        .max()
        .orElseThrow();
  }

  private Set<String> labelsOutsideTheJournal() throws IOException {
    Set<String> labels = new HashSet<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.endsWith(RING) && !file.getParent().endsWith("data/journal")) {
          StoredJournalWorkload.LABEL
              .matcher(Files.readString(file, ISO_8859_1))
              .results()
              .forEach(label -> labels.add(label.group()));
        }
      }
    }
    return labels;
  }
}
