package barnabas.host.jmx;

import barnabas.host.config.ListenerSetting;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.world.Network;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The JMX port and the agents that Kafka's variables ask for, and the rules for opening them.
/// Immutable.
final class JmxOptions {
  private static final Logger LOG = LoggerFactory.getLogger(JmxOptions.class);
  private static final String REMOTE = "com.sun.management.jmxremote";
  private static final String AGENT = "-javaagent:";
  private static final String SWITCH = "BARNABAS_JMX";
  static final String HOSTNAME = "java.rmi.server.hostname";

  private final Map<String, String> environment;
  private final ServerSettings settings;
  private final Map<String, String> properties = new HashMap<>();
  private final List<String> agents = new ArrayList<>();

  JmxOptions(Map<String, String> environment, ServerSettings settings) {
    this.environment = environment;
    this.settings = settings;
    if (variable("KAFKA_JMX_OPTS").isEmpty()) {
      // Kafka's defaults. The JDK's are the opposite.
      properties.put(REMOTE + ".authenticate", "false");
      properties.put(REMOTE + ".ssl", "false");
    }
    read("KAFKA_JMX_OPTS");
    override(HOSTNAME, "KAFKA_JMX_HOSTNAME");
    override(REMOTE + ".port", "JMX_PORT");
    override(REMOTE + ".port", "KAFKA_JMX_PORT");
    read("KAFKA_OPTS");
    read("EXTRA_ARGS");
  }

  /// @throws StartRefused if only Kafka's variables ask for them, and those do not suffice
  boolean wantsBeans() throws StartRefused {
    if (variable(SWITCH).equalsIgnoreCase("false")) {
      return false;
    }
    if (Boolean.parseBoolean(variable(SWITCH))
        || ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(each -> each.startsWith(AGENT) || each.startsWith("-D" + REMOTE))) {
      return true;
    }
    boolean asked = port() != null || !agents.isEmpty() || properties.containsKey(REMOTE);
    if (asked) {
      checkConsent();
    }
    return asked;
  }

  /// Each as `JAR=ARGUMENTS`.
  List<String> agents() {
    return agents.stream().distinct().toList();
  }

  @Nullable String port() {
    return remote("port");
  }

  @Nullable String property(String name) {
    return properties.get(name);
  }

  /// An option of the JDK's management agent, by the end of its name.
  @Nullable String remote(String name) {
    return property(REMOTE + "." + name);
  }

  /// A value other than `false` turns a protection on.
  boolean isOn(String name, boolean byDefault) {
    String value = remote(name);
    return value == null ? byDefault : !value.equalsIgnoreCase("false");
  }

  /// Where the JMX port may listen.
  Network.Address address() throws StartRefused {
    boolean secure =
        isOn("ssl", true) && (isOn("authenticate", true) || isOn("ssl.need.client.auth", false));
    return permitted("the JMX port", remote("host"), String.valueOf(port()), secure);
  }

  /// Applies the rule for insecure listeners.
  ///
  /// @param host null for all interfaces
  /// @param secure whether it has TLS and authentication
  /// @return the loopback address, if other machines may not reach the port
  Network.Address permitted(String subject, @Nullable String host, String port, boolean secure)
      throws StartRefused {
    checkConsent();
    if (ListenerSetting.port(port) <= 0) {
      throw new StartRefused("'" + port + "' is not a port");
    }
    var asked = new Network.Address(host == null ? "0.0.0.0" : host, ListenerSetting.port(port));
    if (secure || ListenerSetting.isLoopback(asked.host())) {
      return asked;
    }
    if (Boolean.parseBoolean(settings.fixed().get(ListenerSetting.ALLOW_INSECURE))) {
      LOG.warn("{} is open to every machine that reaches {}", subject, asked);
      return asked;
    }
    LOG.warn(
        "{} is only for this machine; {}=true opens it to others",
        subject,
        ListenerSetting.ALLOW_INSECURE);
    return new Network.Address("127.0.0.1", asked.port());
  }

  /// Kafka's variables may be left over, and the image allows insecure listeners by default.
  private void checkConsent() throws StartRefused {
    boolean secured =
        settings.allListeners().stream().anyMatch(each -> each.security() != null)
            || !settings.fixed().getOrDefault("authorizer.class.name", "").isBlank();
    if (secured && !Boolean.parseBoolean(variable(SWITCH))) {
      throw new StartRefused(
          "a broker with TLS, authentication or ACLs also needs "
              + SWITCH
              + "=true in its environment");
    }
  }

  private void read(String variable) {
    for (String word : variable(variable).split("\\s+", -1)) {
      if (word.startsWith(AGENT)) {
        agents.add(word.substring(AGENT.length()));
      } else if (word.startsWith("-D")) {
        String[] parts = word.substring(2).split("=", 2);
        properties.put(parts[0], parts.length == 2 ? unquoted(parts[1]) : "");
      }
    }
  }

  private void override(String property, String variable) {
    String value = variable(variable);
    // Kubernetes sets KAFKA_JMX_PORT=tcp://… if there is a service called kafka-jmx.
    if (!value.isEmpty() && !value.startsWith("tcp://")) {
      properties.put(property, value);
    }
  }

  private String variable(String name) {
    return unquoted(environment.getOrDefault(name, "").strip());
  }

  /// Environment files leave quotes in values.
  private static String unquoted(String text) {
    return text.replaceFirst("(?s)^([\"'])(.*)\\1$", "$2");
  }
}
