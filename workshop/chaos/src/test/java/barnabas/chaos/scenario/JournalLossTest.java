package barnabas.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.chaos.scenario.JournalFrames.Frame;
import barnabas.record.BatchBuilder;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class JournalLossTest {
  @TempDir private Path directory;

  /// The segment has offsets 0 to 9, and a part of the batch with offsets 10 to 19.
  @BeforeEach
  void writeSegment() throws IOException {
    ByteBuffer segment = ByteBuffer.allocate(1024).put(batch(0)).put(batch(10));
    Path log = Files.createDirectory(directory.resolve("id.0"));
    Files.write(
        log.resolve("00000000000000000000.log"),
        Arrays.copyOf(segment.array(), segment.position() - 1));
  }

  @Test
  void acceptsTheLossOfAFlippedBatchThatNoSegmentHasWhole() throws IOException {
    assertThat(verified(10, 19, 10)).containsExactly(new JournalLoss("id.0", 10, 20));
  }

  @Test
  void rejectsTheLossOfABatchThatASegmentHas() {
    assertThatThrownBy(() -> verified(0, 9, 0))
        .isInstanceOf(Violation.class)
        .hasMessageContaining("has a copy in its segment");
  }

  @Test
  void rejectsALossThatIncludesAnIntactFrame() {
    for (long[] range : new long[][] {{20, 30}, {19, 29}, {30, 39}}) {
      assertThatThrownBy(() -> verified(range[0], range[1], 20))
          .isInstanceOf(Violation.class)
          .hasMessageContaining("outside the flipped frames");
    }
  }

  @Test
  void acceptsALostEndOnlyAtAFlippedLastFrame() throws IOException {
    String output =
        "Any records from these offsets on are lost, unless other replicas have them: a-1 at 7, t-0 at %d";

    assertThat(verified(output.formatted(30), 30))
        .containsExactly(new JournalLoss("id.0", 30, Long.MAX_VALUE));
    assertThat(verified(output.formatted(30), 20)).isEmpty();
    assertThatThrownBy(() -> verified(output.formatted(20), 20))
        .hasMessageContaining("outside the flipped frames");
  }

  private List<JournalLoss> verified(long first, long last, long flipped) throws IOException {
    String output =
        "ERROR LogRecovery - log id.0: offsets %d to %d are damaged: no valid batch%n"
            .formatted(first, last);
    return verified(output, flipped);
  }

  /// The journal has frames at offsets 0, 10, 20 and 30, of which one is flipped.
  private List<JournalLoss> verified(String output, long flipped) throws IOException {
    List<Frame> frames =
        LongStream.of(0, 10, 20, 30).mapToObj(at -> new Frame("id.0", at, at == flipped)).toList();
    return JournalLoss.verified(output, directory, frames, Map.of("t", "id"));
  }

  private static ByteBuffer batch(long baseOffset) {
    BatchBuilder batch = new BatchBuilder().baseOffset(baseOffset);
    for (int i = 0; i < 10; i++) {
      batch.append(0, null, ByteBuffer.allocate(1));
    }
    return batch.build().bytes();
  }
}
