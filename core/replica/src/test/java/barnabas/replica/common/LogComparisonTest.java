package barnabas.replica.common;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.file.EpochHistory;
import barnabas.replica.schema.Poll;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A log is written as the epoch of each record, with a dot for one that is deleted.
class LogComparisonTest {
  @Test
  void aPrefixIsContinued() {
    assertThat(corrected("00113", "001", true)).isEqualTo("001");
    assertThat(corrected("00113", "", false)).isEmpty();
  }

  @Test
  void whatTheLeaderLacksIsCut() {
    assertThat(corrected("0011", "00000", true)).isEqualTo("00");
    assertThat(corrected("00", "0011", true)).isEqualTo("00");
  }

  @Test
  void epochsThatOnlyOneOfThemHasTakeSeveralRounds() {
    assertThat(corrected("0022446", "0113355", false)).isEqualTo("0");
  }

  @Test
  void withoutACommonEpochNothingIsKept() {
    assertThat(corrected("33", "11111", false)).isEmpty();
    assertThat(corrected("11", "22222", false)).isEmpty();
    assertThat(corrected("", "22", false)).isEmpty();
  }

  @Test
  void aFollowerBehindTheStartBeginsThere() {
    assertThat(corrected("....11", "00", false)).isEqualTo("....");
  }

  @Test
  void recordsThatCannotBeComparedStayOnlyIfTheyAreCommitted() {
    assertThat(corrected("...22", "0000", true)).isEqualTo("000");
    assertThat(corrected("...22", "0000", false)).isEqualTo("...");
  }

  @Test
  void anEmptyLogGoesBackOnlyIfItCannotBeElected() {
    assertThat(corrected(".0000", "...", true)).isEqualTo("...");
    assertThat(corrected(".0000", "...", false)).isEqualTo(".");
  }

  @Test
  void aCopyThatMayHaveMissedTombstonesBeginsAnewAtAnotherLeader() {
    var leader = new LogComparison(epochs("00000"), 0, 5, 4);

    assertThat(leader.correction(position("00"), false).restartOffset()).isZero();
    assertThat(leader.correction(position("00").withResumes(true), false)).isNull();
    assertThat(leader.correction(position("0000"), false)).isNull();
  }

  @Test
  void afterAnyUncleanElectionsExactlyTheCommonPrefixIsKept() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      String[] logs = {"", "", ""};
      for (int epoch = 0; epoch < 10; epoch++) {
        int leader = random.nextInt(3);
        int follower = (leader + 1 + random.nextInt(2)) % 3;
        logs[leader] += String.valueOf(epoch).repeat(random.nextInt(4));
        int common =
            Arrays.mismatch(
                (logs[leader] + "a").toCharArray(), (logs[follower] + "b").toCharArray());

        assertThat(corrected(logs[leader], logs[follower], false)).hasSize(common);

        if (random.nextBoolean()) {
          logs[follower] =
              logs[leader].substring(0, random.nextInt(common, logs[leader].length() + 1));
        }
      }
    }
  }

  /// The follower's log once the leader has nothing more to correct.
  private static String corrected(String leader, String follower, boolean complete) {
    var correction =
        new LogComparison(epochs(leader), start(leader), leader.length(), 0)
            .correction(position(follower), complete);
    if (correction == null) {
      return follower;
    }
    String next =
        correction.restartOffset() >= 0
            ? ".".repeat((int) correction.restartOffset())
            : follower.substring(
                0, (int) LogComparison.commonEnd(epochs(follower), follower.length(), correction));
    assertThat(next).isNotEqualTo(follower);
    return corrected(leader, next, complete);
  }

  private static Poll.Open position(String log) {
    return Poll.Open.DEFAULT
        .withStartOffset(start(log))
        .withEndOffset(log.length())
        .withLastEpoch(epochs(log).latest());
  }

  private static int start(String log) {
    return log.lastIndexOf('.') + 1;
  }

  private static EpochHistory epochs(String log) {
    EpochHistory epochs = new EpochHistory(List.of());
    for (int offset = start(log); offset < log.length(); offset++) {
      epochs.wrote(log.charAt(offset) - '0', offset);
    }
    return epochs;
  }
}
