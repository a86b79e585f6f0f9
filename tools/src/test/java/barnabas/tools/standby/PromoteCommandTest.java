package barnabas.tools.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PromoteCommandTest {
  private final AtomicLong nowMs = new AtomicLong();

  @ParameterizedTest
  @ValueSource(longs = {300, 3_000, 4_900})
  void aPrimaryThatAnswersIsNoticedAlsoIfRoundsAreSlow(long roundMs) {
    assertThatThrownBy(
            () ->
                PromoteCommand.awaitSilence(
                    () -> nowMs.get() / roundMs, nowMs::get, nowMs::addAndGet))
        .hasMessageContaining("still answers");
  }

  @Test
  void aPointThatWasUnderWayOnlyProlongsTheWait() {
    PromoteCommand.awaitSilence(() -> nowMs.get() < 2_000 ? 1 : 2, nowMs::get, nowMs::addAndGet);

    assertThat(nowMs).hasValue(7_000);
  }
}
