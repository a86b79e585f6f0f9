package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ListenerSettingTest {
  @Test
  void anAllowedHostMayBeTypedAsAUrl() {
    var given = "a.example, https://b.example:8443/console ,c:80";

    assertThat(ListenerSetting.allowedHosts(given)).containsExactly("a.example", "b.example", "c");
  }
}
