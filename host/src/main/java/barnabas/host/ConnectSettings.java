package barnabas.host;

import barnabas.auth.SecurityProtocol;
import barnabas.host.connect.Plans;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.sockets.HostNetwork;
import barnabas.world.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Reads the `connect.` keys and the files that they name. It reads them anew for each start of a
/// process, so a file that was corrected needs no restart of the broker.
///
/// @param listening where the node's listeners have come to listen, as `NAME://host:port`
record ConnectSettings(
    ServerSettings settings, GivenSettings given, Supplier<List<String>> listening)
    implements Plans {
  private static final String LISTENER = "connect.listener";
  private static final String CLIENT_CONFIG = "connect.client.config";
  private static final String BOOTSTRAP = "bootstrap.servers";
  private static final String NAME = "CONNECT";
  private static final int USUAL_BROKER_PORT = 9092;
  private static final int USUAL_PORT = 8083;

  /// Connect gives its clients only the keys behind their own prefixes.
  private static final List<String> CLIENTS = List.of("", "producer.", "consumer.", "admin.");

  @Override
  public Path directory() throws IOException {
    String named = text("connect.dir");
    Path directory =
        named.isEmpty() ? settings.directories().getFirst().resolve("connect") : Path.of(named);
    Path whole = directory.toAbsolutePath().normalize();
    if (whole.toString().contains(",")) {
      // Connect splits `plugin.path` there, and has no way to quote.
      throw new IOException(
          "Connect can't load plugins from a path with a comma; set connect.dir to another folder"
              + " than "
              + whole);
    }
    DataDirectory.prepare(directory);
    return whole;
  }

  @Override
  public List<String> repositories() throws IOException {
    List<String> named = Listeners.elements(values().getOrDefault("connect.repositories", ""));
    return named.isEmpty() ? List.of("central") : named;
  }

  @Override
  public List<String> jvmOptions() {
    String options = text("connect.jvm.options");
    return options.isEmpty() ? List.of() : List.of(options.split("\\s+", -1));
  }

  @Override
  public SortedMap<String, String> worker() throws IOException {
    SortedMap<String, String> worker = new TreeMap<>();
    file(CLIENT_CONFIG)
        .forEach(
            (key, value) -> {
              if (key.matches("(security|ssl|sasl)\\..*")) {
                CLIENTS.forEach(prefix -> worker.put(prefix + key, value));
              } else if (key.startsWith("config.providers")) {
                worker.put(key, value);
              }
            });
    worker.putAll(file("connect.worker.config"));
    if (!worker.containsKey(BOOTSTRAP)) {
      worker.put(
          BOOTSTRAP, broker(worker.getOrDefault("security.protocol", "PLAINTEXT")).toString());
    }
    if (needsLogin() && !worker.getOrDefault("connect.protocol", "sessioned").equals("sessioned")) {
      throw new IOException(
          "connect.protocol must be sessioned, or anybody could pose as a worker");
    }
    return worker;
  }

  /// It has the first listener's host and TLS, unless it is set.
  @Override
  public ListenerSetting rest() throws IOException {
    SortedMap<String, String> values = withTlsOfFirst(values());
    try {
      HttpSetting http =
          text(LISTENER).isEmpty()
              ? new HttpSetting(usualAddress(), first().tls() != null)
              : HttpSetting.parse(LISTENER, text(LISTENER));
      String host = http.address().host();
      boolean likeFirst = ListenerSetting.isWildcard(host) || host.equals(first().bind().host());
      var listener =
          new ListenerSetting(
              NAME,
              http.address(),
              new Network.Address(likeFirst ? first().advertised().host() : host, 0),
              http.secure() || needsLogin() ? http.logins(LISTENER, NAME, values) : null);
      if (!http.secure()) {
        HttpSetting.isOpen(LISTENER, listener, values);
      }
      return listener;
    } catch (StartRefused e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Else the REST API would be a way around the logins and rights of the listeners.
  private boolean needsLogin() {
    return AccessPolicy.of(settings.fixed()) != null
        || settings.listeners().stream().anyMatch(ListenerSetting::authenticates);
  }

  /// Several brokers on one machine must not race for the usual port.
  private Network.Address usualAddress() {
    var usual = new Network.Address(first().bind().host(), USUAL_PORT);
    try {
      if (first().bind().port() == USUAL_BROKER_PORT) {
        HostNetwork.checkFree(usual);
        return usual;
      }
    } catch (IOException _) {
      // Another Connect has it. The log and `connect workers` tell the port that is taken instead.
    }
    return new Network.Address(usual.host(), 0);
  }

  /// A worker forwards a password to the leader, and can't forward a certificate.
  private SortedMap<String, String> withTlsOfFirst(SortedMap<String, String> values) {
    String ofFirst = "listener.name." + first().name().toLowerCase(Locale.ROOT) + ".ssl.";
    String own = "listener.name.connect.ssl.";
    SortedMap<String, String> all = new TreeMap<>(values);
    if (values.keySet().stream().noneMatch(key -> key.startsWith(own))) {
      values.forEach(
          (key, value) -> {
            if (key.startsWith(ofFirst)) {
              all.put(own + key.substring(ofFirst.length()), value);
            }
          });
    }
    all.put(own + "client.auth", "none");
    return all;
  }

  /// A worker's own broker is the one that is up as long as it is. Of its listeners, that of the
  /// brokers is surest to be reached from here.
  private Network.Address broker(String protocol) throws IOException {
    String ofBrokers = settings.membership().cluster().interBrokerListener();
    ListenerSetting chosen =
        settings.listeners().stream()
            .filter(listener -> protocolOf(listener).name().equalsIgnoreCase(protocol))
            .min(Comparator.comparing(listener -> !listener.name().equals(ofBrokers)))
            .orElseThrow(
                () ->
                    new IOException(
                        "no listener is %s; set %s to a file with the properties of a client"
                            .formatted(protocol, CLIENT_CONFIG)));
    if (chosen.advertised().port() != 0) {
      return chosen.advertised();
    }
    String bound = listening.get().get(settings.listeners().indexOf(chosen));
    return new Network.Address(
        chosen.advertised().host(),
        ListenerSetting.port(bound.substring(bound.lastIndexOf(':') + 1)));
  }

  private static SecurityProtocol protocolOf(ListenerSetting listener) {
    return listener.security() == null
        ? SecurityProtocol.PLAINTEXT
        : listener.security().sessions().protocol();
  }

  private ListenerSetting first() {
    return settings.listeners().getFirst();
  }

  private SortedMap<String, String> file(String key) throws IOException {
    try {
      return text(key).isEmpty() ? new TreeMap<>() : PropertiesText.read(Path.of(text(key)));
    } catch (IOException e) {
      throw new IOException(key + ": " + e.getMessage(), e);
    }
  }

  private String text(String key) {
    return settings.fixed().getOrDefault(key, "").strip();
  }

  /// With the secrets that the node never has.
  private SortedMap<String, String> values() throws IOException {
    try {
      return given.resolved(System.getenv()).values();
    } catch (StartRefused e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
