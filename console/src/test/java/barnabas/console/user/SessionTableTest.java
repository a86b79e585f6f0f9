package barnabas.console.user;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests which sessions end when there are too many.
class SessionTableTest {
  private final SessionTable<String> sessions = new SessionTable<>(_ -> 12_000);

  @Test
  void theSessionsThatWereIdleLongestEndFirst() {
    for (int n = 0; n < 600; n++) {
      sessions.put("t" + n, "login");
      assertThat(sessions.get("t0")).isNotNull();
    }

    assertThat(IntStream.range(1, 250)).allMatch(n -> sessions.get("t" + n) == null);
    assertThat(IntStream.range(300, 600)).allMatch(n -> sessions.get("t" + n) != null);
  }
}
