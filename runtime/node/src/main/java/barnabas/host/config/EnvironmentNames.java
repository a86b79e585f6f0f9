package barnabas.host.config;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Maps environment variable names to config keys, as Kafka's container images do.
public final class EnvironmentNames {

  /// Variables that the images' own scripts read.
  private static final Set<String> NO_SETTINGS =
      Set.of(
          "KAFKA_VERSION",
          "KAFKA_HEAP_OPTS",
          "KAFKA_OPTS",
          "KAFKA_DEBUG",
          "KAFKA_LOG4J_OPTS",
          "KAFKA_LOG4J_CMD_OPTS",
          "KAFKA_LOG4J_ROOT_LOGLEVEL",
          "KAFKA_LOG4J_LOGGERS",
          "KAFKA_TOOLS_LOG4J_LOGLEVEL",
          "KAFKA_JMX_OPTS",
          "KAFKA_JMX_PORT",
          "KAFKA_JMX_HOSTNAME",
          "KAFKA_JVM_PERFORMANCE_OPTS",
          "KAFKA_GC_LOG_OPTS",
          "KAFKA_HOME");

  /// Variables that Kubernetes sets in every container for a service called `kafka` or `kafka-jmx`.
  private static final Pattern SERVICE_LINKS =
      Pattern.compile("KAFKA_(JMX_)?(SERVICE_(HOST|PORT(_\\w+)?)|PORT(_\\d+_(TCP|UDP)(_\\w+)?)?)");

  private static final String PREFIX = "KAFKA_";

  /// Another image family puts this before its keys.
  private static final String LONG_PREFIX = "KAFKA_CFG_";

  private EnvironmentNames() {}

  /// The key that a variable stands for, or null if it is not a setting.
  public static @Nullable String key(String variable) {
    if (variable.equals("CLUSTER_ID") || variable.equals("KAFKA_KRAFT_CLUSTER_ID")) {
      return "cluster.id";
    }
    if (!variable.startsWith(PREFIX)
        || NO_SETTINGS.contains(variable)
        || SERVICE_LINKS.matcher(variable).matches()) {
      return null;
    }
    String prefix = variable.startsWith(LONG_PREFIX) ? LONG_PREFIX : PREFIX;
    return variable
        .substring(prefix.length())
        .toLowerCase(Locale.ROOT)
        .replace("___", "-")
        .replace("__", "\0")
        .replace('_', '.')
        .replace('\0', '_');
  }
}
