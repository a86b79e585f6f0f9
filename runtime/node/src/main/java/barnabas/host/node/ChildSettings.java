package barnabas.host.node;

import barnabas.auth.ListenerSecurity;
import barnabas.auth.PasswordLogin;
import barnabas.auth.PrincipalRules;
import barnabas.auth.SecurityProtocol;
import barnabas.host.config.GivenSettings;
import barnabas.host.config.HttpSetting;
import barnabas.host.config.ListenerSetting;
import barnabas.host.config.ServerSettings;
import barnabas.host.config.StartRefused;
import barnabas.host.os.HostNames;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.process.text.PropertiesText;
import barnabas.security.ServerSecurity;
import barnabas.security.tls.TlsContext;
import barnabas.sockets.HostNetwork;
import barnabas.world.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the settings that the Kafka Connect and SQL child processes share. They are read again
/// each time a child process starts, so correcting a file needs no broker restart.
///
/// @param listening the node's bound listener addresses, as `NAME://host:port`
/// @param schemaRegistryUrl this node's; null if it serves none
public record ChildSettings(
    ServerSettings settings,
    GivenSettings given,
    Supplier<List<String>> listening,
    @Nullable String schemaRegistryUrl) {
  private static final Logger LOG = LoggerFactory.getLogger(ChildSettings.class);
  private static final int USUAL_BROKER_PORT = 9092;
  private static final String CLIENT_AUTH = "client.auth";
  private static final String TRUSTSTORE = "truststore.";

  /// Matches no certificate.
  private static final PrincipalRules NO_PRINCIPAL = PrincipalRules.parse("RULE:x^/x/");

  /// The settings of a node without a schema registry, or of the registry itself.
  public ChildSettings(
      ServerSettings settings, GivenSettings given, Supplier<List<String>> listening) {
    this(settings, given, listening, null);
  }

  /// The directory that a key names, or a default in the first log directory. It need not exist.
  public Path directory(String key, String usualName) {
    Path directory =
        text(key).isEmpty()
            ? settings.directories().getFirst().resolve(usualName)
            : Path.of(text(key));
    return directory.toAbsolutePath().normalize();
  }

  public List<String> words(String key) {
    return text(key).isEmpty() ? List.of() : List.of(text(key).split("\\s+", -1));
  }

  /// An HTTP endpoint. Its host and TLS settings default to those of the first listener.
  ///
  /// @param name as in `listener.name.connect.ssl.keystore.location`
  public ListenerSetting listener(String key, String name, int usualPort) throws IOException {
    return listener(
        key,
        name,
        new HttpSetting(usualAddress(first().bind().host(), usualPort), first().tls() != null));
  }

  /// The same with another default.
  public ListenerSetting listener(String key, String name, HttpSetting usual) throws IOException {
    SortedMap<String, String> values = withTlsOfFirst(name);
    try {
      HttpSetting http = text(key).isEmpty() ? usual : HttpSetting.parse(key, text(key));
      var listener =
          endpoint(
              name,
              http.address(),
              http.secure() || needsLogin()
                  ? withUsersOfFirst(name, http.logins(key, name, values), values)
                  : null);
      if (!http.secure()) {
        HttpSetting.isOpen(key, listener, values);
      }
      if (!HttpSetting.hasOwnUsers(name, values)) {
        loginNotice(key).ifPresent(LOG::info);
      }
      return listener;
    } catch (StartRefused e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// An endpoint with its advertised hosts. A client of one of the broker's listeners gets the host
  /// of that listener, if the endpoint listens there and its certificate is valid for it. Other
  /// workers get the host of the inter-broker listener in the same way.
  public ListenerSetting endpoint(
      String name, Network.Address bind, @Nullable ServerSecurity security) {
    boolean everywhere = ListenerSetting.isWildcard(bind.host());
    boolean likeFirst = everywhere || bind.host().equals(first().bind().host());
    String fallback = likeFirst ? first().advertised().host() : bind.host();
    TlsContext tls = security == null ? null : security.tls();
    Map<String, String> hosts = new TreeMap<>();
    for (ListenerSetting each : settings.listeners()) {
      String host = each.advertised().host();
      boolean listensThere = everywhere || bind.host().equals(each.bind().host());
      hosts.put(each.name(), listensThere && (tls == null || tls.isFor(host)) ? host : fallback);
    }
    var advertised = new Network.Address(hosts.getOrDefault(listenerOfChildren(), fallback), 0);
    return new ListenerSetting(
        name,
        bind,
        advertised,
        security,
        hosts,
        ListenerSetting.allowedHosts(text(ListenerSetting.ALLOWED_HOSTS)));
  }

  public boolean hasAcls() {
    return AccessPolicy.of(settings.fixed()) != null;
  }

  /// Otherwise an endpoint would bypass the listeners' authentication and ACLs.
  public boolean needsLogin() {
    return hasAcls() || settings.listeners().stream().anyMatch(ListenerSetting::authenticates);
  }

  /// Several brokers on one machine must not race for the usual port.
  public Network.Address usualAddress(String host, int usualPort) {
    return first().bind().port() == USUAL_BROKER_PORT
        ? ifFree(new Network.Address(host, usualPort))
        : new Network.Address(host, 0);
  }

  /// The address if it is free, or else any port of its host.
  static Network.Address ifFree(Network.Address usual) {
    try {
      HostNetwork.checkFree(usual);
      return usual;
    } catch (IOException _) {
      // The port is in use. The log and DescribeNode report the port that is chosen instead.
    }
    return new Network.Address(usual.host(), 0);
  }

  /// An endpoint uses the users of the first SASL listener, unless it has its own `sasl.` keys. A
  /// certificate authenticates a client only if it does so on the first listener.
  private ServerSecurity withUsersOfFirst(
      String name, ServerSecurity own, SortedMap<String, String> values) {
    boolean ownUsers = HttpSetting.hasOwnUsers(name, values);
    ListenerSecurity sessions = own.sessions();
    ListenerSecurity users =
        listenerWithUsers()
            .filter(_ -> !ownUsers)
            .map(ListenerSetting::security)
            .map(ServerSecurity::sessions)
            .orElse(sessions);
    var login = new PasswordLogin(users, protocolOf(first()) == SecurityProtocol.SSL);
    return own.withSessions(
        new ListenerSecurity(
            sessions.protocol(),
            List.of(new ListenerSecurity.EnabledMechanism(login, 0)),
            login.orCertificate() ? sessions.principalRules() : NO_PRINCIPAL,
            sessions.limits()));
  }

  private Optional<ListenerSetting> listenerWithUsers() {
    return HttpSetting.listenerWithUsers(settings.membership(), settings.fixed());
  }

  /// Explains why an endpoint requires authentication although the first listener does not.
  public Optional<String> loginNotice(String key) {
    if (!needsLogin() || first().authenticates() || listenerWithUsers().isPresent()) {
      return Optional.empty();
    }
    String reason =
        settings.listeners().stream()
            .filter(ListenerSetting::authenticates)
            .map(each -> "the listener " + each.name() + " authenticates its clients")
            .findFirst()
            .orElse("the cluster has ACLs");
    return Optional.of(
        "%s requires the name and password of a SCRAM user, since %s; 'barnabas users add NAME'"
                .formatted(key, reason)
            + " creates one");
  }

  /// All values, with the TLS of an endpoint. It asks for, trusts and maps client certificates as
  /// the first listener does, unless that is set for it.
  public SortedMap<String, String> withTlsOfFirst(String name) throws IOException {
    SortedMap<String, String> values = values();
    String ofFirst = "listener.name." + first().name().toLowerCase(Locale.ROOT) + ".ssl.";
    String own = "listener.name." + name.toLowerCase(Locale.ROOT) + ".ssl.";
    SortedMap<String, String> all = new TreeMap<>(values);
    List<String> ownKeys =
        values.keySet().stream()
            .filter(key -> key.startsWith(own) && !key.equals(own + CLIENT_AUTH))
            .toList();
    // A truststore's location, type and password belong together.
    boolean ownTrust = ownKeys.stream().anyMatch(key -> key.startsWith(own + TRUSTSTORE));
    values.forEach(
        (key, value) -> {
          if (key.startsWith(ofFirst)
              && (ownKeys.isEmpty()
                  || key.equals(ofFirst + "principal.mapping.rules")
                  || (!ownTrust && key.startsWith(ofFirst + TRUSTSTORE)))) {
            all.putIfAbsent(own + key.substring(ofFirst.length()), value);
          }
        });
    TlsContext tls = first().tls();
    // Without a truststore, the listener accepts any publicly issued certificate.
    ServerSecurity security = first().security();
    boolean verifies = security != null && security.hasTrustStore();
    String usual =
        tls == null || !verifies
            ? "none"
            : tls.requiresClientCertificate()
                ? "required"
                : tls.serverParameters().getWantClientAuth() ? "requested" : "none";
    all.put(own + CLIENT_AUTH, values.getOrDefault(own + CLIENT_AUTH, usual));
    return all;
  }

  /// The bootstrap address for a child process. A child uses its own broker, which is up whenever
  /// the child is, and prefers the inter-broker listener as the most likely to be reachable.
  ///
  /// @param clientKey the setting that supplied the protocol
  public Network.Address broker(String protocol, String clientKey) throws IOException {
    String ofBrokers = listenerOfChildren();
    ListenerSetting chosen =
        settings.listeners().stream()
            .filter(listener -> protocolOf(listener).name().equalsIgnoreCase(protocol))
            .min(Comparator.comparing(listener -> !listener.name().equals(ofBrokers)))
            .orElseThrow(
                () ->
                    new IOException(
                        "no listener uses the protocol %s; set %s to a client properties file"
                            .formatted(protocol, clientKey)));
    if (chosen.advertised().port() != 0) {
      return chosen.advertised();
    }
    String bound = listening.get().get(settings.listeners().indexOf(chosen));
    return new Network.Address(
        chosen.advertised().host(),
        ListenerSetting.port(bound.substring(bound.lastIndexOf(':') + 1)));
  }

  /// The inter-broker listener, or else its default `PLAINTEXT`. A single node starts even if it
  /// can't reach that one, so it counts only if it is nearer than the first listener without
  /// security. The two have the same principal.
  private String listenerOfChildren() {
    String named = HttpSetting.interBrokerListener(settings.membership(), settings.fixed());
    List<ListenerSetting> plain =
        settings.listeners().stream()
            .filter(each -> protocolOf(each) == SecurityProtocol.PLAINTEXT)
            .toList();
    if (!named.isEmpty()) {
      return named;
    }
    return plain.stream()
        .skip(1)
        .filter(each -> each.name().equals("PLAINTEXT"))
        .filter(each -> Route.to(each).compareTo(Route.to(plain.getFirst())) < 0)
        .map(ListenerSetting::name)
        .findFirst()
        .orElse("");
  }

  private static SecurityProtocol protocolOf(ListenerSetting listener) {
    return listener.security() == null
        ? SecurityProtocol.PLAINTEXT
        : listener.security().sessions().protocol();
  }

  private ListenerSetting first() {
    return settings.listeners().getFirst();
  }

  /// The address and the security settings of a child's Kafka clients. The file that the key names
  /// may be one that a producer or a consumer uses too.
  public SortedMap<String, String> kafkaClient(String key, Map<String, String> file)
      throws IOException {
    SortedMap<String, String> client = new TreeMap<>(file);
    client
        .keySet()
        .removeIf(name -> !name.matches("(security|ssl|sasl)\\..*|config\\.providers.*"));
    client.put(
        "bootstrap.servers",
        broker(client.getOrDefault("security.protocol", "PLAINTEXT"), key).toString());
    return client;
  }

  /// The settings for the registry that a client's file names, or else for this node's.
  public Map<String, String> registryClient(Map<String, String> file) {
    return file.containsKey("schema.registry.url") ? file : ownRegistry(file);
  }

  /// The settings of a client of this node's schema registry, with the password and the
  /// certificates of a Kafka client. Empty if the node has no registry.
  public Map<String, String> ownRegistry(Map<String, String> client) {
    String url = schemaRegistryUrl();
    if (url == null) {
      return Map.of();
    }
    Map<String, String> registry = new TreeMap<>();
    registry.put("schema.registry.url", url);
    registry.put("basic.auth.credentials.source", "SASL_INHERIT");
    client.forEach(
        (key, value) -> {
          if (key.startsWith("ssl.")) {
            registry.put("schema.registry." + key, value);
          } else if (key.startsWith("sasl.") || key.startsWith("config.providers")) {
            registry.put(key, value);
          }
        });
    return registry;
  }

  public SortedMap<String, String> file(String key) throws IOException {
    try {
      return text(key).isEmpty() ? new TreeMap<>() : PropertiesText.read(Path.of(text(key)));
    } catch (IOException e) {
      throw new IOException(key + ": " + e.getMessage(), e);
    }
  }

  /// A file's current content, for detecting changes. Empty if it is unreadable or a pipe.
  public Map<String, String> watched(String key) {
    try {
      return Files.isRegularFile(Path.of(text(key))) ? file(key) : Map.of();
    } catch (IOException _) {
      return Map.of();
    }
  }

  public String text(String key) {
    return settings.fixed().getOrDefault(key, "").strip();
  }

  /// All values, including the secrets that are withheld from the node.
  public SortedMap<String, String> values() throws IOException {
    try {
      return given.resolved(System.getenv()).values();
    } catch (StartRefused e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// The route from this machine to a listener's advertised address, most reliable first.
  private enum Route {
    DIRECT,
    /// Through another host, such as a load balancer.
    REMOTE,
    /// An unknown host, or a port that is mapped only outside of a container.
    DOUBTFUL;

    static Route to(ListenerSetting listener) {
      String host = listener.advertised().host();
      int port = listener.advertised().port();
      String bound = listener.bind().host();
      if (!HostNames.isKnown(host)) {
        return DOUBTFUL;
      } else if (!HostNames.isThisMachine(host)) {
        return REMOTE;
      }
      boolean listensThere = ListenerSetting.isWildcard(bound) || HostNames.areSame(host, bound);
      return listensThere && (port == 0 || port == listener.bind().port()) ? DIRECT : DOUBTFUL;
    }
  }
}
