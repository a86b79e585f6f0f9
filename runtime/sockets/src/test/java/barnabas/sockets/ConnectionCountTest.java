package barnabas.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectionCountTest {
  private static final InetAddress SPECIAL = InetAddress.ofLiteral("127.0.0.7");
  private static final InetAddress BARRED = InetAddress.ofLiteral("::1");
  private static final InetAddress USUAL = InetAddress.ofLiteral("127.0.0.8");

  private final ConnectionCount count =
      new ConnectionCount(new ConnectionLimits(1, Map.of(SPECIAL, 2, BARRED, 0), 100, 0, Map.of()));

  @Test
  void someAddressesMayHaveOtherLimits() {
    assertThat(count.enter("", SPECIAL)).isTrue();
    assertThat(count.enter("", SPECIAL)).isTrue();
    assertThat(count.enter("", SPECIAL)).isFalse();
    assertThat(count.enter("", BARRED)).isFalse();
    assertThat(count.enter("", USUAL)).isTrue();
    assertThat(count.enter("", USUAL)).isFalse();
  }

  @Test
  void otherLimitsCountTheConnectionsThatThereAre() {
    count.enter("", USUAL);

    count.limit(new ConnectionLimits(2, 2));

    assertThat(count.enter("", USUAL)).isTrue();
    assertThat(count.enter("", SPECIAL)).isFalse();
    count.leave("", USUAL);
    assertThat(count.enter("", SPECIAL)).isTrue();
  }
}
