package barnabas.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalLossTest {
  @TempDir private Path directory;

  /// The segment has offsets 0 to 9, and a part of the batch with offsets 10 to 19.
  @BeforeEach
  void writeSegment() throws IOException {
    ByteBuffer segment = ByteBuffer.allocate(180);
    segment.putLong(0, 0).putInt(8, 88).putInt(23, 9);
    segment.putLong(100, 10).putInt(108, 88).putInt(123, 9);
    Path log = Files.createDirectory(directory.resolve("id.0"));
    Files.write(log.resolve("00000000000000000000.log"), segment.array());
  }

  @Test
  void acceptsTheLossOfABatchThatNoSegmentHasWhole() throws IOException {
    assertThat(JournalLoss.verified(report(10, 19), directory))
        .containsExactly(new JournalLoss("id.0", 10, 20));
  }

  @Test
  void rejectsTheLossOfABatchThatASegmentHas() {
    assertThatThrownBy(() -> JournalLoss.verified(report(0, 19), directory))
        .isInstanceOf(Violation.class)
        .hasMessageContaining("has a copy in its segment");
  }

  @Test
  void rejectsMoreLossesThanOneFlipCanCause() {
    String output = report(10, 19) + report(30, 39) + report(50, 59);

    assertThatThrownBy(() -> JournalLoss.verified(output, directory))
        .isInstanceOf(Violation.class)
        .hasMessageContaining("one flip has cost");
  }

  private static String report(long first, long last) {
    return "ERROR LogRecovery - log id.0: offsets %d to %d are damaged: no valid batch%n"
        .formatted(first, last);
  }
}
