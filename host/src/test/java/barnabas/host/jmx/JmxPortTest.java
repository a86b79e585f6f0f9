package barnabas.host.jmx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.host.config.ListenerSetting;
import barnabas.host.config.LocalNodes;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.metadata.config.ConfigCatalogue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.rmi.RemoteException;
import java.rmi.registry.LocateRegistry;
import java.util.Map;
import java.util.TreeMap;
import javax.management.Attribute;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.Query;
import javax.management.remote.JMXConnector;
import javax.management.remote.rmi.RMIConnector;
import javax.management.remote.rmi.RMIServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which ports Kafka's variables open, and what a client can do there.
class JmxPortTest {
  private static final String OPTION = " -Dcom.sun.management.jmxremote.";
  private static final String ALLOW = ListenerSetting.ALLOW_INSECURE;
  private static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();

  @TempDir Path folder;

  @Test
  void otherMachinesReachAnInsecurePortOnlyIfThatIsAllowed() throws Exception {
    var asked = Map.of("JMX_PORT", "9999");
    var secure = Map.of("KAFKA_JMX_OPTS", OPTION + "port=9999");
    var unencrypted = Map.of("KAFKA_JMX_PORT", "9999", "KAFKA_JMX_OPTS", OPTION + "ssl=false");

    assertThat(options(asked, Map.of()).address()).hasToString("127.0.0.1:9999");
    assertThat(options(unencrypted, Map.of()).address()).hasToString("127.0.0.1:9999");
    assertThat(options(asked, Map.of(ALLOW, "true")).address()).hasToString("0.0.0.0:9999");
    assertThat(options(secure, Map.of()).address()).hasToString("0.0.0.0:9999");
  }

  @Test
  void aKubernetesServiceLinkIsNotAPort() throws Exception {
    String link = "tcp://127.0.0.1:5556";
    var both = Map.of("JMX_PORT", "9999", "KAFKA_JMX_PORT", link);

    assertThat(options(Map.of("JMX_PORT", link), Map.of()).port()).isNull();
    assertThat(options(both, Map.of()).port()).isEqualTo("9999");
  }

  @Test
  void kafkasVariablesAloneOpenNoPortOnASecuredBroker() throws Exception {
    var secured =
        Map.of(
            ALLOW,
            "true",
            "listeners",
            "SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms",
            "SCRAM-SHA-256");

    assertThatThrownBy(options(Map.of("JMX_PORT", "9999"), secured)::address)
        .hasMessageContaining("BARNABAS_JMX=true");
    assertThat(options(Map.of("JMX_PORT", "9999", "BARNABAS_JMX", "true"), secured).address())
        .hasToString("0.0.0.0:9999");
  }

  @Test
  void aClientNeedsItsPasswordAndCanOnlyRead() throws Exception {
    Path passwords = Files.writeString(folder.resolve("passwords"), "ann secret\n");
    int port = LocalNodes.freePort();
    var options =
        options(
            Map.of(
                "JMX_PORT",
                "" + port,
                "KAFKA_JMX_OPTS",
                OPTION + "ssl=false" + OPTION + "password.file=" + passwords),
            Map.of());
    var memory = new ObjectName("java.lang:type=Memory");

    try (var _ = JmxPort.open(options.address(), options);
        var client =
            connect(port, Map.of(JMXConnector.CREDENTIALS, new String[] {"ann", "secret"}))) {
      var beans = client.getMBeanServerConnection();

      assertThat(beans.queryNames(null, null)).contains(memory);
      assertThat(beans.getAttributes(memory, new String[] {"HeapMemoryUsage"})).hasSize(1);
      assertThatThrownBy(() -> beans.invoke(memory, "gc", null, null))
          .hasMessageContaining("read-only");
      assertThatThrownBy(() -> beans.setAttribute(memory, new Attribute("Verbose", false)))
          .hasMessageContaining("read-only");
      assertThatThrownBy(() -> beans.createMBean("javax.management.timer.Timer", memory))
          .hasMessageContaining("read-only");
      assertThatThrownBy(() -> connect(port, Map.of())).isInstanceOf(SecurityException.class);
      assertHidesOptions(beans);
      var registry = LocateRegistry.getRegistry("127.0.0.1", port);
      assertThatThrownBy(() -> registry.lookup("x".repeat(100_000)))
          .isInstanceOf(RemoteException.class);
      var stub = registry.lookup("jmxrmi");
      assertThatThrownBy(() -> registry.rebind("jmxrmi", stub)).hasMessageContaining("REJECTED");
    }
  }

  private static void assertHidesOptions(MBeanServerConnection beans) throws Exception {
    var runtime = new ObjectName("java.lang:type=Runtime");
    assertThat((String[]) beans.getAttribute(runtime, "InputArguments")).isEmpty();
    assertThat(beans.getAttributes(runtime, new String[] {"SystemProperties"}).toString())
        .contains("SystemProperties")
        .doesNotContain("java.home");
    assertThatThrownBy(
            () -> beans.queryNames(runtime, Query.match(Query.attr("Name"), Query.value("*"))))
        .hasMessageContaining("only by name");
  }

  private static JMXConnector connect(int port, Map<String, ?> login) throws Exception {
    var stub = (RMIServer) LocateRegistry.getRegistry("127.0.0.1", port).lookup("jmxrmi");
    JMXConnector client = new RMIConnector(stub, login);
    client.connect();
    return client;
  }

  private JmxOptions options(Map<String, String> environment, Map<String, String> keys)
      throws StartRefused {
    var given = new TreeMap<>(keys);
    given.put("log.dirs", folder.resolve("data").toString());
    return new JmxOptions(environment, ServerSettings.checked(given, CATALOGUE));
  }
}
