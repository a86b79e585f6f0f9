package barnabas.coordinator.membership;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.wire.GroupRebalances.Rebalance;
import org.junit.jupiter.api.Test;

/// Tests that the rebalance history keeps the newest entries, within limits per group and in total.
class RebalanceHistoryTest {
  private final RebalanceHistory history = new RebalanceHistory();

  @Test
  void theLastTenOfAGroupAreRememberedWhateverOthersDo() {
    for (int epoch = 1; epoch <= 12; epoch++) {
      history.add("g", 1_000 + epoch, epoch, 2, "words " + epoch);
      history.add("other", 1_000 + epoch, epoch, 1, "others");
    }

    assertThat(history.of("g"))
        .extracting(Rebalance::epoch)
        .containsExactly(3, 4, 5, 6, 7, 8, 9, 10, 11, 12);
    assertThat(history.of("g").getLast().words()).isEqualTo("words 12");
    assertThat(history.of("nobody")).isEmpty();
  }

  @Test
  void whatAllTogetherTakeIsBounded() {
    String much = "x".repeat(5_000);
    for (int group = 0; group < 1_000; group++) {
      history.add("g" + group, 1, 1, 1, much);
    }

    assertThat(history.of("g0")).isEmpty();
    assertThat(history.of("g999")).hasSize(1);
    assertThat(history.of("g999").getFirst().words()).hasSizeLessThan(2_100);
  }
}
