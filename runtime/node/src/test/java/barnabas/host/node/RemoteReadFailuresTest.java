package barnabas.host.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.wire.Problem;
import barnabas.world.MissingObject;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RemoteReadFailuresTest {
  private final RemoteReadFailures failures = new RemoteReadFailures(1);

  @Test
  void failuresAreAProblemOnceTheyLastAndUntilAReadSucceeds() {
    failAt(0, 0, 1);
    assertThat(causeAt(5)).isEmpty();

    failAt(5);
    assertThat(causeAt(5)).contains("refused");

    failures.succeeded();
    assertThat(causeAt(5)).isEmpty();
  }

  @Test
  void theProblemEndsWhenNobodyReadsAnyMore() {
    failAt(0, 5);

    assertThat(causeAt(125)).isEmpty();
    failAt(130);
    assertThat(causeAt(130)).isEmpty();
  }

  @Test
  void aMissingObjectShowsThatTheStoreAnswers() {
    failAt(0, 5);

    failures.failed(new MissingObject("a"), SECONDS.toNanos(6));

    assertThat(causeAt(6)).isEmpty();
  }

  private void failAt(int... seconds) {
    for (int second : seconds) {
      failures.failed(new IOException("refused"), SECONDS.toNanos(second));
    }
  }

  private Optional<String> causeAt(int second) {
    return failures.problem(SECONDS.toNanos(second)).map(Problem::cause);
  }
}
