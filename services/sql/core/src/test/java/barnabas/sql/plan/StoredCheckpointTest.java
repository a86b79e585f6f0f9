package barnabas.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that the current stages resume from state that released code has stored. The files are
/// never changed: see docs/format/sql.md.
class StoredCheckpointTest {
  private static final int FURTHER_STEPS = 30;

  @ParameterizedTest
  @MethodSource("checkpoints")
  void aRestoredQueryGivesWhatOneGivesThatNeverStopped(StoredCheckpoint stored) {
    MemoryEngine unbroken = StoredCheckpoint.play(stored.emptyEngine(), 0, stored.steps());
    unbroken.take();
    MemoryEngine restored = stored.emptyEngine().restore(stored.state());

    List<String> results = goOn(restored, stored);

    assertThat(results).isEqualTo(goOn(unbroken, stored));
    assertThat(results).as("without the state").isNotEqualTo(goOn(stored.emptyEngine(), stored));
    assertThat(restored.problems()).isEmpty();
    assertThat(restored.stateCount()).isEqualTo(unbroken.stateCount());
  }

  static List<StoredCheckpoint> checkpoints() throws IOException {
    List<StoredCheckpoint> all = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("src/test/resources/checkpoints"))) {
      for (Path file : files.sorted().toList()) {
        StoredCheckpoint.read(Files.readString(file)).forEach(all::add);
      }
    }
    return all;
  }

  /// At the end, all windows close.
  private static List<String> goOn(MemoryEngine engine, StoredCheckpoint stored) {
    return StoredCheckpoint.play(engine, stored.steps(), stored.steps() + FURTHER_STEPS)
        .advance(MemoryEngine.NOW_MS)
        .takeTexts();
  }
}
