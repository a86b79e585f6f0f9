package barnabas.client;

import barnabas.auth.SecurityProtocol;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What every client needs to know. Keys and defaults are Kafka's, but for `connection.silence.ms`.
///
/// @param bootstrap `bootstrap.servers`
/// @param protocol `security.protocol`; its further keys go into the [Connector]
/// @param clientId `client.id`
/// @param requestTimeoutMs `request.timeout.ms`
/// @param connectTimeoutMs `socket.connection.setup.timeout.ms`
/// @param silenceMs `connection.silence.ms`: how long a new connection may stay without an answer
///   before that is logged as trouble; as long as it may take to be made where nothing is said
/// @param reconnectBackoffMs `reconnect.backoff.ms`, doubled with each failure
/// @param reconnectBackoffMaxMs `reconnect.backoff.max.ms`
/// @param retryBackoffMs `retry.backoff.ms`, doubled with each failure
/// @param retryBackoffMaxMs `retry.backoff.max.ms`
/// @param metadataMaxAgeMs `metadata.max.age.ms`
/// @param apiTimeoutMs `default.api.timeout.ms`: how long a deed with all its retries may take
public record ClientSettings(
    List<Network.Address> bootstrap,
    SecurityProtocol protocol,
    String clientId,
    long requestTimeoutMs,
    long connectTimeoutMs,
    long silenceMs,
    long reconnectBackoffMs,
    long reconnectBackoffMaxMs,
    long retryBackoffMs,
    long retryBackoffMaxMs,
    long metadataMaxAgeMs,
    long apiTimeoutMs) {

  private static final int PORT_DEFAULT = 9092;
  private static final String PROTOCOL = "security.protocol";
  private static final List<String> OF_CONNECTOR =
      List.of(PROTOCOL, "sasl.", "ssl.", "config.providers");

  /// Settings without TLS and SASL, as release 0.1 has them.
  public ClientSettings(
      List<Network.Address> bootstrap,
      String clientId,
      long requestTimeoutMs,
      long connectTimeoutMs,
      long reconnectBackoffMs,
      long reconnectBackoffMaxMs,
      long retryBackoffMs,
      long retryBackoffMaxMs,
      long metadataMaxAgeMs,
      long apiTimeoutMs) {
    this(
        bootstrap,
        SecurityProtocol.PLAINTEXT,
        clientId,
        requestTimeoutMs,
        connectTimeoutMs,
        connectTimeoutMs,
        reconnectBackoffMs,
        reconnectBackoffMaxMs,
        retryBackoffMs,
        retryBackoffMaxMs,
        metadataMaxAgeMs,
        apiTimeoutMs);
  }

  /// Settings by their keys; those that don't concern every client are left alone.
  ///
  /// @throws IllegalArgumentException that names the key and what is wrong
  public static ClientSettings of(Map<String, String> values) {
    return of(new SettingMap(values));
  }

  /// The keys among these that no client has, sorted.
  public static List<String> unknownKeys(Map<String, String> values) {
    SettingMap map = new SettingMap(values);
    of(map);
    return map.unread();
  }

  /// Whether a key has a say in how connections are secured.
  public static boolean concernsConnector(String key) {
    return OF_CONNECTOR.stream().anyMatch(key::startsWith);
  }

  static ClientSettings of(SettingMap map) {

    List<Network.Address> bootstrap = new ArrayList<>();
    for (String server : map.list("bootstrap.servers")) {
      bootstrap.add(address(server));
    }
    if (bootstrap.isEmpty()) {
      throw new IllegalArgumentException("bootstrap.servers: at least one host:port is needed");
    }
    int connectTimeoutMs = map.number("socket.connection.setup.timeout.ms", 10_000, 1);
    return new ClientSettings(
        List.copyOf(bootstrap),
        protocol(map),
        map.text("client.id", "barnabas"),
        map.number("request.timeout.ms", 30_000, 1),
        connectTimeoutMs,
        map.number("connection.silence.ms", connectTimeoutMs, 1),
        map.number("reconnect.backoff.ms", 50, 0),
        map.number("reconnect.backoff.max.ms", 1_000, 0),
        map.number("retry.backoff.ms", 100, 0),
        map.number("retry.backoff.max.ms", 1_000, 0),
        map.number("metadata.max.age.ms", 300_000, 1),
        map.number("default.api.timeout.ms", 60_000, 1));
  }

  /// Who has settings for TLS or a login, but names no protocol, has most likely forgotten it.
  private static SecurityProtocol protocol(SettingMap map) {
    for (String key : map.takeAll(ClientSettings::concernsConnector)) {
      if (map.text(PROTOCOL) == null && (key.startsWith("sasl.") || key.startsWith("ssl."))) {
        throw new IllegalArgumentException(
            key
                + ": has no effect without security.protocol; set that to SSL, SASL_SSL or"
                + " SASL_PLAINTEXT");
      }
    }
    return map.choice(PROTOCOL, SecurityProtocol.PLAINTEXT, List.of(SecurityProtocol.values()));
  }

  /// The pause before the next attempt after so many failures in a row.
  static long backoffMs(long firstMs, long maxMs, int failures) {
    int doublings = Math.clamp(failures - 1, 0, 20);
    return Math.min(maxMs, firstMs << doublings);
  }

  /// The pause before asking again after so many failures in a row.
  long retryBackoffMs(int failures) {
    return backoffMs(retryBackoffMs, retryBackoffMaxMs, failures);
  }

  /// Reads `host:port`. A protocol in front, as brokers' listeners have it, is passed over, as
  /// Kafka's clients do.
  private static Network.Address address(String given) {
    String server = given.replaceFirst("^\\w+://", "");
    int colon = server.lastIndexOf(':');
    boolean bare =
        colon < 0
            || server.endsWith("]")
            || server.indexOf(':') != colon && !server.startsWith("[");
    String host = bare ? server : server.substring(0, colon);
    String port = bare ? "" + PORT_DEFAULT : server.substring(colon + 1);
    try {
      int number = Integer.parseInt(port);
      if (number >= 1 && number <= 0xffff) {
        return new Network.Address(host.replaceAll("^\\[|]$", ""), number);
      }
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("bootstrap.servers: '" + server + "' has no port", e);
    }
    throw new IllegalArgumentException(
        "bootstrap.servers: '" + server + "' has an impossible port");
  }
}
