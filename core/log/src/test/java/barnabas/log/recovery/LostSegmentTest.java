package barnabas.log.recovery;

import static barnabas.log.LogSettingsBuilder.changing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import barnabas.log.directory.LogWorld;
import barnabas.log.file.Damage;
import barnabas.log.file.LogFiles;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LostSegmentTest {
  private final LogWorld w = LogWorld.calm();

  @Test
  void theFirstStartReportsAllOfSeveralLostLastSegments() throws IOException {
    w.onLoop(() -> w.log.settings(changing(w.settings).segmentBytes(20_000).build()));
    IntStream.range(0, 4).forEach(_ -> w.appendSynced("x".repeat(15_000)));
    w.stop();
    w.medium().lose(LogFiles.segment(LogWorld.LOG, 2));
    w.medium().lose(LogFiles.segment(LogWorld.LOG, 3));

    w.restart();

    assertThat(w.log.damages())
        .extracting(Damage::fromOffset, Damage::toOffset)
        .containsExactly(tuple(2L, 4L));
  }

  /// The kill comes before the journal has noted that the last batch is durable.
  @Test
  void offsetsThatTheJournalHasAreNotAssignedAgainIfTheirSegmentIsLost() throws IOException {
    w.appendSynced("a");
    w.appendSynced("b", "c");
    w.node.kill();
    w.medium().lose(LogFiles.segment(LogWorld.LOG, 0));

    w.restart();

    assertThat(w.append("d")).isEqualTo(3);
  }
}
