package barnabas.replica.tier;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadOutageTest {
  @ParameterizedTest
  @ValueSource(ints = {5, 60, 120, 600})
  void twoTimeoutsInARowAreALastingOutage(int timeoutSeconds) {
    var failure = new IOException("timed out");
    long timeout = SECONDS.toNanos(timeoutSeconds);

    ReadOutage first = ReadOutage.after(null, failure, 0, timeout);
    ReadOutage second = ReadOutage.after(first, failure, timeout, 2 * timeout);

    assertThat(first.isLasting(timeout)).isFalse();
    assertThat(second.isLasting(2 * timeout)).isTrue();
    assertThat(second.isLasting(3 * timeout)).as("during the third attempt").isTrue();
    assertThat(second.isLasting(3 * timeout + SECONDS.toNanos(120))).as("without one").isFalse();
  }
}
