package barnabas.host;

import barnabas.host.config.HttpSetting;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.StartRefused;
import barnabas.host.disk.DataDirectory;
import barnabas.host.node.ChildSettings;
import barnabas.host.sql.SqlPlan;
import barnabas.process.SqlStartup;
import barnabas.security.options.Options;
import barnabas.sockets.HostNetwork;
import barnabas.world.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the `sql.` keys and the files that they name.
record SqlSettings(ChildSettings keys) implements SqlPlan.Source {
  private static final String CLIENT_CONFIG = "sql.client.config";
  private static final String FLINK_ADDRESS = "sql.flink.address";
  private static final String NAME = "SQL";

  /// ksqlDB's.
  private static final int USUAL_REST_PORT = 8088;

  /// Not PostgreSQL's own, which a database on the same machine may want later.
  private static final int USUAL_POSTGRES_PORT = 5488;

  @Override
  public SqlPlan read() throws IOException {
    ListenerSetting rest = withAcceptedHosts(keys.listener(SqlStartup.REST, NAME, USUAL_REST_PORT));
    Path directory = keys.directory("sql.dir", "sql");
    DataDirectory.prepare(directory);
    try {
      return new SqlPlan(
          directory,
          rest,
          postgres(rest),
          rest.tls() == null ? Map.of() : tls(),
          keys.hasAcls(),
          client(),
          jvmOptions("sql.jvm.options"),
          jvmOptions("sql.flink.jvm.options"),
          flink());
    } catch (StartRefused e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public Map<String, String> login() {
    return keys.watched(CLIENT_CONFIG);
  }

  private List<String> jvmOptions(String key) {
    List<String> options = new ArrayList<>(keys.words(key));
    String folder = keys.text("sql.extension.dir");
    if (!folder.isEmpty()) {
      options.add("-D" + SqlStartup.EXTENSIONS + "=" + Path.of(folder).toAbsolutePath());
    }
    Set<String> hosts = ListenerSetting.allowedHosts(keys.text(ListenerSetting.ALLOWED_HOSTS));
    if (!hosts.isEmpty()) {
      options.add("-D" + SqlStartup.ALLOWED_HOSTS + "=" + String.join(",", hosts));
    }
    return options;
  }

  /// On loopback without authentication, the server rejects host names other than its own.
  private static ListenerSetting withAcceptedHosts(ListenerSetting rest) {
    String bound = rest.bind().host();
    if (rest.security() != null || !ListenerSetting.isLoopback(bound)) {
      return rest;
    }
    Map<String, String> hosts = new TreeMap<>(rest.hosts());
    hosts.replaceAll(
        (_, host) ->
            ListenerSetting.isLoopback(host) || HostNetwork.literal(host) != null ? host : bound);
    return new ListenerSetting(
        rest.name(), rest.bind(), rest.advertised(), null, hosts, rest.allowedHosts());
  }

  /// It shares the REST API's TLS and authentication, and by default also its host.
  private @Nullable ListenerSetting postgres(ListenerSetting rest)
      throws IOException, StartRefused {
    String key = SqlStartup.POSTGRES;
    String text = keys.text(key);
    if (text.equalsIgnoreCase("off")) {
      return null;
    }
    if (text.contains("://")) {
      throw new IOException(key + " must be host:port or off; it uses TLS if sql.listener does");
    }
    Network.Address address =
        text.isEmpty()
            ? keys.usualAddress(rest.bind().host(), USUAL_POSTGRES_PORT)
            : HttpSetting.parse(key, text).address();
    ListenerSetting listener = keys.endpoint(NAME, address, rest.security());
    if (rest.tls() == null) {
      listener.checkOpen(
          key,
          key + " " + address + " would be open to other machines without encryption",
          "an https:// prefix on sql.listener enables TLS and authentication",
          keys.values());
    }
    return listener;
  }

  private Map<String, String> tls() throws IOException {
    SortedMap<String, String> values = keys.withTlsOfFirst(NAME);
    SortedMap<String, String> tls = new TreeMap<>(values);
    tls.putAll(Options.below("listener.name.sql.", values));
    tls.keySet().removeIf(key -> !key.startsWith("ssl."));
    return tls;
  }

  private Map<String, String> client() throws IOException {
    Map<String, String> file = keys.file(CLIENT_CONFIG);
    Map<String, String> client = keys.kafkaClient(CLIENT_CONFIG, file);
    keys.registryClient(file).forEach((key, value) -> client.put(SqlStartup.REGISTRY + key, value));
    return client;
  }

  private Map<String, String> flink() throws IOException, StartRefused {
    SortedMap<String, String> flink = keys.file("sql.flink.config");
    String text = keys.text(FLINK_ADDRESS);
    if (!text.isEmpty()) {
      Network.Address address = HttpSetting.parse(FLINK_ADDRESS, text).address();
      flink.put("rest.address", address.host());
      flink.put("rest.port", Integer.toString(address.port()));
    }
    String client = keys.text(CLIENT_CONFIG);
    if (!client.isEmpty() && flink.getOrDefault(SqlStartup.CLIENT_FILE, "").isEmpty()) {
      flink.put(SqlStartup.CLIENT_FILE, Path.of(client).toAbsolutePath().toString());
    }
    return flink;
  }
}
