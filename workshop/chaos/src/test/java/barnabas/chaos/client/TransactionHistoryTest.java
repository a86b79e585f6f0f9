package barnabas.chaos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.chaos.client.TransactionHistory.Content;
import barnabas.chaos.client.TransactionHistory.State;
import barnabas.chaos.process.Statistics;
import barnabas.sim.check.Violation;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that the transaction check accepts correct histories and names each kind of violation.
@Tag("slow")
class TransactionHistoryTest {
  private static final TopicPartition IN = new TopicPartition("in", 0);
  private static final TopicPartition OUT = new TopicPartition("out", 0);
  private static final String ORIGINALS = "done:0 done:1";
  private static final String COPIES = "copy:0<done:0 copy:1<done:1";

  private final TransactionHistory history = new TransactionHistory();

  @BeforeEach
  void producersHaveReported() {
    reported("done", 2, State.COMMITTED);
    reported("copy", 2, State.COMMITTED);
    reported("aborted", 1, State.ABORTED);
    reported("open", 1, State.OPEN);
    reported("doubt", 1, State.COMMITTING);
    reported("maybe", 1, State.COMMITTING);
    reported("pair", 2, State.COMMITTING);
  }

  @Test
  void aCommitInDoubtMayGoEitherWayAndAReaderMayBeginAnywhere() {
    history.seeks("reader", IN, 1);
    history.read("reader", IN, 1, "done:1");

    Statistics figures = history.judge(last(ORIGINALS + " doubt:0", COPIES + " maybe:0<doubt:0"));

    assertThat(figures.counted("commits in doubt, visible")).isEqualTo(2);
    assertThat(figures.counted("commits in doubt, not visible")).isEqualTo(1);
    assertThat(figures.counted("records copied exactly once")).isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({
    "done:0," + TransactionHistory.WHOLE,
    "done:0 done:1 pair:1," + TransactionHistory.WHOLE,
    "done:0 done:1 done:1," + TransactionHistory.ONCE,
    "doubt:0," + TransactionHistory.KEPT,
    "done:0 done:1 aborted:0," + TransactionHistory.ONLY_COMMITTED,
    "done:0 done:1 open:0," + TransactionHistory.ONLY_COMMITTED
  })
  void whatIsHalfVisibleDoubledLostOrNotCommittedIsFound(String input, String promise) {
    assertBroken(last(input, COPIES), promise);
  }

  @Test
  void aCopyThatIsMissingDoubledOrOfAnAbortedRecordIsFound() {
    assertBroken(last(ORIGINALS + " doubt:0", COPIES), TransactionHistory.KEPT);
    assertBroken(last(ORIGINALS, COPIES + " maybe:0<done:1"), TransactionHistory.ONCE);
    assertBroken(last(ORIGINALS, COPIES + " maybe:0<aborted:0"), TransactionHistory.ONLY_COMMITTED);
  }

  @ParameterizedTest
  @CsvSource({
    "0,1,done:1," + TransactionHistory.SAME,
    "1,0,done:0," + TransactionHistory.SAME,
    "2,2,doubt:0," + TransactionHistory.SAME,
    "2,2,aborted:0," + TransactionHistory.ONLY_COMMITTED
  })
  void aReaderThatSkipsGoesBackOrSeesMoreThanTheFinalReadIsFound(
      long from, long offset, String key, String promise) {
    history.seeks("reader", IN, from);

    history.read("reader", IN, offset, key);

    assertBroken(last(ORIGINALS, COPIES), promise);
  }

  @Test
  void aHangingTransactionIsFound() {
    assertBroken(
        Map.of(IN, content(ORIGINALS, 1), OUT, content(COPIES, 0)), TransactionHistory.ENDS);
  }

  private void reported(String transaction, int records, State state) {
    history.begun(transaction, records);
    history.reached(transaction, state);
  }

  private void assertBroken(Map<TopicPartition, Content> last, String promise) {
    assertThatThrownBy(() -> history.judge(last))
        .isInstanceOf(Violation.class)
        .hasMessageStartingWith("violated \"" + promise);
  }

  private static Map<TopicPartition, Content> last(String input, String output) {
    return Map.of(IN, content(input, 0), OUT, content(output, 0));
  }

  private static Content content(String keys, long unstable) {
    TreeMap<Long, String> byOffset = new TreeMap<>();
    for (String key : keys.split(" ")) {
      byOffset.put((long) byOffset.size(), key);
    }
    return new Content(byOffset, unstable);
  }
}
