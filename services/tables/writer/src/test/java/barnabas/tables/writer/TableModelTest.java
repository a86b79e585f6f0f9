package barnabas.tables.writer;

import barnabas.testkit.Barnabas;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A running table equals its topic. Otherwise it is blocked, and names what would be lost.
/// `./check table-model N` runs more seeds.
@Tag("slow")
class TableModelTest {
  @TempDir Path folder;

  static LongStream seeds() {
    long first = Long.getLong("barnabas.firstSeed", 0);
    return LongStream.range(first, first + Long.getLong("barnabas.seeds", 5));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aRunningTableEqualsItsTopic(long seed) throws IOException {
    try (var rig =
        new TableRig(folder, Barnabas.builder().config("log.cleaner.backoff.ms", "1000").start())) {
      new TableModel(rig, seed).run();
    }
  }
}
