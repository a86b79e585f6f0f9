package barnabas.chaos.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.record.BatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that the replica comparison accepts equal replicas and rejects differing ones. A record is
/// written as its offset, key and value; three offsets are committed.
@Tag("slow")
class ReplicaContentTest {
  private static final String LEADER = "0ax 1a 2bx";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"false, 0ax 1a 2bx", "false, 0ax 1a 2bx 3cx", "true, 1a 2bx", "true, 2bx"})
  void replicasMayDifferByCompactionAndBehindTheHighWatermark(boolean compacted, String follower) {
    assertThatCode(() -> compare(compacted, follower)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "false, 0ax 1a 2by, at 2",
    "false, 0ax 2bx, lacks 1",
    "false, 0ax 1a 1a 2bx, repeats",
    "true, 0ax 1a, ends at 2",
    "true, 0ax 2bx, different latest values"
  })
  void anyOtherDifferenceIsNoticed(boolean compacted, String follower, String message) {
    assertThatThrownBy(() -> compare(compacted, follower))
        .hasMessageContainingAll(ReplicaContent.PROMISE, message);
  }

  @Test
  void recordsThatAreNotSortedAreCompared() throws IOException {
    var partition =
        new Replicas.Committed(new TopicPartition("t", 0), "", List.of(1, 2), 0, 3, false);
    ReplicaContent leader = ReplicaContent.read(partition, 1, log(LEADER));

    ReplicaContent same = ReplicaContent.read(partition, 2, unsorted(log(LEADER), 1));
    ReplicaContent other = ReplicaContent.read(partition, 3, unsorted(log("0ax 1a 2by"), 2));

    assertThatCode(() -> same.requireSameAs(leader)).doesNotThrowAnyException();
    assertThatThrownBy(() -> other.requireSameAs(leader)).hasMessageContaining("at 2");
  }

  private void compare(boolean compacted, String follower) throws IOException {
    var partition =
        new Replicas.Committed(new TopicPartition("t", 0), "", List.of(1, 2), 0, 3, compacted);
    ReplicaContent.read(partition, 2, log(follower))
        .requireSameAs(ReplicaContent.read(partition, 1, log(LEADER)));
  }

  /// Moves a log into a frame from byte 10 on. Its file keeps 30 bytes, so the frame is partly
  /// sorted.
  private Path unsorted(Path log, long journalFile) throws IOException {
    Path segment = log.resolve("0".repeat(20) + ".log");
    byte[] bytes = Files.readAllBytes(segment);
    Files.write(segment, Arrays.copyOf(bytes, 30));
    var group =
        ByteBuffer.allocate(4096).putInt(64 + 44, 10).put(128, bytes, 10, bytes.length - 10);
    Path journal = Files.createDirectories(folder.resolve("journal"));
    Files.write(journal.resolve("%020d".formatted(journalFile)), group.array());
    var entry = ByteBuffer.allocate(16).putInt(bytes.length).putLong((journalFile << 26) + 64);
    Files.write(log.resolve("0".repeat(20) + ".extents"), entry.array());
    return log;
  }

  private Path log(String records) throws IOException {
    Path log = Files.createTempDirectory(folder, "log");
    Path segment = Files.createFile(log.resolve("0".repeat(20) + ".log"));
    try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      for (String record : records.split(" ")) {
        ByteBuffer key = UTF_8.encode(record.substring(1, 2));
        ByteBuffer value = record.length() == 2 ? null : UTF_8.encode(record.substring(2));
        file.write(
            new BatchBuilder()
                .baseOffset(record.charAt(0) - '0')
                .append(0, key, value)
                .build()
                .bytes());
      }
    }
    return log;
  }
}
