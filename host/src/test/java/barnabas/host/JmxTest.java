package barnabas.host;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.config.LocalNodes;
import java.nio.file.Path;
import java.rmi.registry.LocateRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.rmi.RMIConnector;
import javax.management.remote.rmi.RMIServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a broker process that has Kafka's JMX variables.
class JmxTest {
  @TempDir Path folder;

  @Test
  void thePortServesKafkasNamesAndAMissingAgentIsOnlyAWarning() throws Exception {
    int port = LocalNodes.freePort();
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Dbarnabas.jmx=true",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName());
    builder.environment().put("KAFKA_LISTENERS", "PLAINTEXT://127.0.0.1:0");
    builder.environment().put("KAFKA_LOG_DIRS", folder.toString());
    builder.environment().put("JMX_PORT", "" + port);
    builder.environment().put("KAFKA_OPTS", "-javaagent:missing.jar=7071:rules.yaml");
    Process broker = builder.redirectErrorStream(true).start();
    CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES).execute(broker::destroyForcibly);

    try {
      assertThat(broker.inputReader().lines().anyMatch(line -> line.contains("missing.jar is off")))
          .isTrue();
      var stub = (RMIServer) LocateRegistry.getRegistry("127.0.0.1", port).lookup("jmxrmi");
      try (JMXConnector client = new RMIConnector(stub, null)) {
        client.connect();
        var beans = client.getMBeanServerConnection();
        var active =
            new ObjectName("kafka.controller:type=KafkaController,name=ActiveControllerCount");
        var offline = new ObjectName("kafka.log:type=LogManager,name=OfflineLogDirectoryCount");
        var bytes = new ObjectName("kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec");

        assertThat(beans.getAttribute(active, "Value")).isEqualTo(1);
        assertThat(beans.getAttribute(bytes, "Count")).isEqualTo(0L);
        assertThat(beans.getAttribute(offline, "Value")).isEqualTo(0);
      }
    } finally {
      broker.destroyForcibly().waitFor();
    }
  }
}
