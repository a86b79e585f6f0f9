package barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/// Proves that the offsets of a log keep their order.
class LogOffsetsTest {

  private final LogOffsets offsets = new LogOffsets(3, 10);

  @Test
  void eachEndFollowsTheOneBeforeIt() {
    offsets.appended(12);
    assertOutOfOrder(() -> offsets.written(13));

    offsets.written(11);
    assertOutOfOrder(() -> offsets.synced(12));
    assertOutOfOrder(() -> offsets.safe(12));

    assertThat(offsets.safe(11)).isTrue();
    assertThat(offsets.safe(11)).isFalse();
    assertThat(offsets.safe()).isEqualTo(11);
  }

  @Test
  void nothingGoesBack() {
    assertOutOfOrder(() -> offsets.appended(10));
    assertOutOfOrder(() -> offsets.written(9));
    assertOutOfOrder(() -> offsets.synced(9));
  }

  @Test
  void onlyWhatIsNotWrittenCanBeUndone() {
    offsets.appended(14);
    offsets.written(12);

    assertOutOfOrder(() -> offsets.undone(11));
    offsets.undone(12);

    assertThat(offsets.end()).isEqualTo(12);
  }

  @Test
  void theStartStaysWithinWhatIsSafe() {
    offsets.appended(14);

    assertOutOfOrder(() -> offsets.startsAt(11));
  }

  private static void assertOutOfOrder(ThrowingCallable change) {
    assertThatThrownBy(change).isInstanceOf(IllegalStateException.class);
  }
}
