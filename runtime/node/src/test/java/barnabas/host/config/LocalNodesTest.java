package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class LocalNodesTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void chosenPortsAreReservedForTheirNodes() throws Exception {
    InetAddress host = InetAddress.getByName(LocalNodes.HOST);
    List<Integer> chosen = LocalNodes.of(150, 0).ports();

    var others = new HashSet<Integer>();
    for (int i = 0; i < 500; i++) {
      try (var other = new ServerSocket(0, 1, host)) {
        others.add(other.getLocalPort());
      }
    }

    assertThat(others).doesNotContainAnyElementsOf(chosen);
    for (int port : chosen) {
      new ServerSocket(port, 1, host).close();
    }
  }
}
