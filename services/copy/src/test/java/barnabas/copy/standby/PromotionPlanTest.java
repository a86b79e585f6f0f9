package barnabas.copy.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PromotionPlanTest {
  private final AtomicLong nowMs = new AtomicLong();

  @ParameterizedTest
  @ValueSource(longs = {300, 3_000, 4_900})
  void aPrimaryThatAnswersIsNoticedAlsoIfRoundsAreSlow(long roundMs) {
    assertThatThrownBy(
            () ->
                PromotionPlan.awaitSilence(
                    () -> nowMs.get() / roundMs, 5_000, nowMs::get, nowMs::addAndGet))
        .hasMessageContaining("still answers");
  }

  @Test
  void aPointThatWasUnderWayOnlyProlongsTheWait() {
    PromotionPlan.awaitSilence(
        () -> nowMs.get() < 2_000 ? 1 : 2, 5_000, nowMs::get, nowMs::addAndGet);

    assertThat(nowMs).hasValue(7_000);
  }
}
