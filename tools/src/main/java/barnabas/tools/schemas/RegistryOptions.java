package barnabas.tools.schemas;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.auth.ClientMechanism;
import barnabas.auth.PlainClient;
import barnabas.auth.Secret;
import barnabas.client.NodeAdmin;
import barnabas.client.Topology;
import barnabas.security.ConfigProviders;
import barnabas.security.options.Options;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.RestEndpoint;
import barnabas.wire.DescribeNodeResponse;
import barnabas.wire.DescribeNodeResponse.SchemaRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that names a schema registry. Without it, the brokers are asked for theirs.
public final class RegistryOptions {
  public static final String URL = "--schema-registry";

  /// Confluent's clients have their credentials in this setting, as `USER:PASSWORD`.
  static final String USER_INFO = "basic.auth.user.info";

  /// Marks the settings for the registry in a file that also has a Kafka client's.
  private static final String PREFIX = "schema.registry.";

  @Option(
      names = URL,
      paramLabel = "URL",
      description = "The schema registry (default: the one that the brokers report).")
  public @Nullable String url;

  /// @throws ToolFailure if the URL is malformed
  public void check() {
    if (url != null) {
      RestEndpoint.checkedUrl(URL, url);
    }
  }

  /// The names of all subjects, for completion.
  ///
  /// @throws ToolFailure if the registry does not answer in time
  public List<String> subjects(ConnectionOptions connecting, long timeoutMs) {
    return TimeLimit.call(timeoutMs, () -> connect(connecting).subjects("", false));
  }

  /// The registry's port, which also has the catalog of tables.
  public RestEndpoint endpoint(ConnectionOptions connecting) {
    return url == null ? reported(connecting) : at(RestEndpoint.checkedUrl(URL, url), connecting);
  }

  /// Whether the registry is that of the brokers, and not one that the user has named.
  boolean isOfCluster() {
    return url == null;
  }

  Registry connect(ConnectionOptions connecting) {
    RestEndpoint rest = endpoint(connecting);
    return new Registry(rest, rest.unauthorized());
  }

  /// A registry that may belong to another system, with credentials of its own.
  static RestEndpoint at(String url, ConnectionOptions connecting) {
    Map<String, String> given = connecting.given();
    Map<String, String> settings = new TreeMap<>(given);
    settings.putAll(Options.below(PREFIX, given));
    try {
      return new RestEndpoint(url, login(settings, connecting), settings);
    } catch (IllegalArgumentException e) {
      throw ToolFailure.usage("the settings for " + url + ": " + e.getMessage());
    }
  }

  private static @Nullable ClientMechanism login(
      Map<String, String> settings, ConnectionOptions connecting) {
    String userInfo = settings.get(USER_INFO);
    if (userInfo == null) {
      try (var admin = connecting.adminForSingleNodes()) {
        return admin.mechanism();
      }
    }
    String[] parts =
        new ConfigProviders(settings, System.getenv()).resolve(USER_INFO, userInfo).split(":", 2);
    if (parts.length < 2) {
      throw ToolFailure.usage(USER_INFO + " has the form USER:PASSWORD");
    }
    return new PlainClient(parts[0], Secret.of(parts[1]));
  }

  /// Asks the brokers that the user named first, since those are known to be reachable.
  private static RestEndpoint reported(ConnectionOptions connecting) {
    try (var admin = connecting.admin()) {
      Topology cluster = admin.ask((one, reply) -> one.describe(List.of(), reply));
      var reasons = new ArrayList<String>();
      for (Topology.Broker broker : connecting.namedFirst(cluster)) {
        SchemaRegistry registry = ask(admin, broker);
        if (!registry.url().isEmpty()) {
          return new RestEndpoint(registry.url(), admin.mechanism(), connecting.given());
        }
        reasons.add("node " + broker.id() + ": " + registry.reason());
      }
      throw new ToolFailure(
          "no broker reports a schema registry (%s); %s URL names one"
              .formatted(reasons.isEmpty() ? "none is up" : reasons.getFirst(), URL));
    }
  }

  private static SchemaRegistry ask(BlockingAdmin admin, Topology.Broker broker) {
    try {
      DescribeNodeResponse node =
          admin.probe(broker.id(), broker.address(), NodeAdmin::describeSchemaRegistry);
      SchemaRegistry registry = node.schemaRegistry();
      return registry == null ? SchemaRegistry.DEFAULT.withReason("it has none") : registry;
    } catch (ToolFailure unanswered) {
      return SchemaRegistry.DEFAULT.withReason(String.valueOf(unanswered.getMessage()));
    }
  }
}
