package barnabas.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/// Settings of the whole process that are changed while it runs, by Kafka's own administrator.
class LiveSettingsTest {
  private static final ConfigResource ALL = new ConfigResource(ConfigResource.Type.BROKER, "");

  private static void set(Admin admin, String key, String value)
      throws ExecutionException, InterruptedException {
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(ALL, List.of(change))).all().get();
  }

  /// Whether the broker closes a new connection at once.
  private static boolean refused(Barnabas broker) throws IOException {
    return refusedWithin(broker, 200);
  }

  private static boolean refusedWithin(Barnabas broker, int timeoutMs) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", broker.port())) {
      socket.setSoTimeout(timeoutMs);
      return socket.getInputStream().read() < 0;
    } catch (java.net.SocketTimeoutException _) {
      return false;
    }
  }

  private static void awaitRefused(Barnabas broker, boolean expected) throws IOException {
    long endNanos = System.nanoTime() + 60_000_000_000L;
    while (refused(broker) != expected) {
      assertThat(System.nanoTime()).as("refused in time").isLessThan(endNanos);
    }
  }

  @Test
  void limitsOfConnectionsHoldForTheNextConnection() throws Exception {
    try (var broker = Barnabas.start();
        var admin = Clients.admin(broker)) {
      assertThat(refused(broker)).isFalse();

      for (String limit : List.of("max.connections", "max.connections.per.ip")) {
        set(admin, limit, "1");
        assertThat(refusedWithin(broker, 60_000)).as(limit).isTrue();
        set(admin, limit, "100");
        assertThat(refused(broker)).as(limit).isFalse();
      }
      set(admin, "max.connections.per.ip.overrides", "127.0.0.1:0");
      assertThat(refusedWithin(broker, 60_000)).isTrue();
      assertThatThrownBy(() -> set(admin, "max.connections.per.ip.overrides", "127.0.0.1"))
          .hasMessageContaining("it must be host:count");
    }
  }

  @Test
  void namesOfHostsAreLookedUpBesideTheLoops() throws Exception {
    String overrides = "max.connections.per.ip.overrides";
    try (var broker = Barnabas.start();
        var admin = Clients.admin(broker)) {
      set(admin, overrides, SlowNames.SLOW + ":0");
      assertThat(refused(broker)).isFalse();

      SlowNames.FOUND.complete(InetAddress.getByName("127.0.0.1"));

      awaitRefused(broker, true);
      set(admin, overrides, "no.such.name.invalid:0");
      set(admin, overrides, "");
      awaitRefused(broker, false);
    }
  }

  @Test
  void howLogsAreCompactedIsChangedWhileTheBrokerRuns() throws Exception {
    try (var broker = Barnabas.start();
        var admin = Clients.admin(broker)) {
      for (Map.Entry<String, String> each :
          Map.of(
                  "log.cleaner.backoff.ms", "100",
                  "log.cleaner.dedupe.buffer.size", "2097152",
                  "log.cleaner.io.buffer.load.factor", "0.5",
                  "log.cleaner.io.max.bytes.per.second", "1000000.0")
              .entrySet()) {
        set(admin, each.getKey(), each.getValue());
      }

      var described = admin.describeConfigs(List.of(ALL)).all().get().get(ALL);

      assertThat(described.get("log.cleaner.backoff.ms").value()).isEqualTo("100");
      assertThatThrownBy(() -> set(admin, "log.cleaner.io.buffer.load.factor", "0"))
          .hasMessageContaining("0.01..1");
    }
  }
}
