package barnabas.tools.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.text.ToolFailure;
import barnabas.wire.ErrorCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthWaitTest {
  /// With a limit of 0, the wait gives up at once, and neither pauses nor prints.
  @ParameterizedTest
  @CsvSource({
    "REQUEST_TIMED_OUT, gave up after .*: cause",
    "NETWORK_EXCEPTION, gave up after .*: cause",
    "CLUSTER_AUTHORIZATION_FAILED, cause",
    "NONE, cause"
  })
  void onlyAMissingAnswerIsWaitedFor(ErrorCode code, String message) {
    var wait = new HealthWait(null, null, 0);

    assertThatThrownBy(
            () ->
                wait.untilAnswered(
                    () -> {
                      throw new ToolFailure(code, "cause");
                    }))
        .hasMessageMatching(message);
  }
}
