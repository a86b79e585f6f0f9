package barnabas.replica.model;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.replica.model.HoldPosition.LogOffsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A position is judged against the log also while its coordinator is silent.
class HoldPositionTest {

  @ParameterizedTest
  @CsvSource({"4, false", "5, false", "6, true"})
  void onlyTombstonesFromTheOffsetOnAreMissed(long purged, boolean isMissed) {
    var position = new HoldPosition();
    var before = new LogOffsets(0, 0, 10, true);
    position.update(5, before);
    position.update(5, before);

    assertThat(position.missesTombstones(new LogOffsets(0, purged, 10, true))).isEqualTo(isMissed);
  }
}
