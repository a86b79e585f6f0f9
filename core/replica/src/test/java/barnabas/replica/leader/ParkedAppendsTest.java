package barnabas.replica.leader;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.replica.Answers;
import barnabas.replica.model.AppendAnswer;
import barnabas.replica.model.AppendListener;
import barnabas.replica.model.AppendRequest;
import barnabas.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Waiting appends are answered in their order, once, and never before the log is safe up to their
/// end.
class ParkedAppendsTest {
  private final ParkedAppends parked = new ParkedAppends();
  private final Answers answers = new Answers();
  private final List<String> heard = answers.heard;

  @Test
  void thoseWhoseEndIsSafeAreAnsweredInOrder() {
    park(1, 10, 100);
    park(2, 20, 100);
    park(3, 30, 100);

    parked.release(20);

    assertThat(heard).containsExactly("1 NONE", "2 NONE");
  }

  @Test
  void aDuplicateOfSomethingSafeWaitsBehindThoseBeforeIt() {
    park(1, 20, 100);
    park(2, 10, 100);

    parked.release(10);
    assertThat(heard).isEmpty();
    parked.release(20);

    assertThat(heard).containsExactly("1 NONE", "2 NONE");
  }

  @Test
  void whatWasUndoneIsRefusedAndTheRestStays() {
    park(1, 10, 100);
    park(2, 20, 100);

    parked.refuseAfter(10, AppendAnswer.refused(ErrorCode.KAFKA_STORAGE_ERROR, "full"));
    parked.release(10);

    assertThat(heard).containsExactly("2 KAFKA_STORAGE_ERROR", "1 NONE");
    assertThat(parked.isEmpty()).isTrue();
  }

  @Test
  void whoHasWaitedTooLongIsRefused() {
    park(1, 10, 100);
    park(2, 20, 50);

    parked.refuseOverdue(60, AppendAnswer.refused(ErrorCode.REQUEST_TIMED_OUT, "late"));

    assertThat(heard).containsExactly("2 REQUEST_TIMED_OUT");
    assertThat(parked.isEmpty()).isFalse();
  }

  @Test
  void whoHearsAnAnswerMayParkAgainAtOnce() {
    AppendListener parksAgain =
        new AppendListener() {
          @Override
          public void appended(int slot, AppendAnswer answer) {
            answers.appended(slot, answer);
            parked.park(request(2), 20, AppendAnswer.refused(ErrorCode.NONE, null), 100);
          }

          @Override
          public boolean awaits(int slot) {
            return answers.awaits(slot);
          }
        };
    AppendRequest first = request(1, parksAgain);
    parked.park(first, 10, AppendAnswer.refused(ErrorCode.NONE, null), 100);

    parked.release(10);
    parked.release(20);

    assertThat(heard).containsExactly("1 NONE", "2 NONE");
  }

  private void park(int slot, long end, long deadlineNanos) {
    parked.park(request(slot), end, AppendAnswer.refused(ErrorCode.NONE, null), deadlineNanos);
  }

  private AppendRequest request(int slot) {
    return request(slot, answers);
  }

  private static AppendRequest request(int slot, AppendListener listener) {
    return new AppendRequest(
        ByteBuffer.allocate(0), AppendRequest.ACKS_ALL, 0, true, slot, listener);
  }
}
