package barnabas.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.file.LogFiles;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class LostSegmentTest {
  private final LogWorld w = LogWorld.calm();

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
