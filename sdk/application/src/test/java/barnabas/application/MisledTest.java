package barnabas.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.testkit.Barnabas;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests an application whose broker advertises an unreachable address.
class MisledTest {

  @Test
  void theExceptionNamesTheAddressAndTheSettingThatItComesFrom(@TempDir Path folder)
      throws Exception {
    String nowhere;
    try (var free = new ServerSocket(0)) {
      nowhere = "127.0.0.1:" + free.getLocalPort();
    }
    var keys = Map.of("advertised.listeners", "PLAINTEXT://" + nowhere);

    Barnabas server = Barnabas.builder().configs(keys).inFolder(folder).start();
    String address = server.bootstrapServers();

    try (Cluster cluster = Cluster.at(address)) {
      // The delivery timeout may expire before the producer has tried the address.
      Throwable failure = failureOfSend(cluster, 1_000);
      for (int ms = 4_000; ms <= 64_000 && !failure.toString().contains(nowhere); ms *= 4) {
        failure = failureOfSend(cluster, ms);
      }

      assertThat(failure)
          .hasMessageContaining("broker 1 can't be reached at " + nowhere + " (connection refused)")
          .hasMessageContaining("advertised.listeners");
    } finally {
      server.close();
    }
  }

  private static Throwable failureOfSend(Cluster cluster, int timeoutMs) {
    try (Producer producer = cluster.producer(Map.of("delivery.timeout.ms", "" + timeoutMs))) {
      return assertThatThrownBy(() -> producer.send("t", "value").join()).actual();
    }
  }
}
