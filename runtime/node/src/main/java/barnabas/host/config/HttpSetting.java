package barnabas.host.config;

import barnabas.auth.ListenerSecurity;
import barnabas.auth.ListenerSecurity.EnabledMechanism;
import barnabas.auth.PasswordLogin;
import barnabas.auth.SecurityProtocol;
import barnabas.security.ListenerKeys;
import barnabas.security.ServerSecurity;
import barnabas.security.oauth.OAuth;
import barnabas.world.Network;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The configured address of an HTTP endpoint: `host:port` with an optional `http://` or `https://`
/// prefix, or a port alone, which means the loopback address.
public record HttpSetting(Network.Address address, boolean secure) {
  private static final String METRICS_KEY = "metrics.listener";
  private static final String SCHEME = "http://";
  private static final String SECURE_SCHEME = "https://";

  public static HttpSetting parse(String key, String text) throws StartRefused {
    boolean secure = text.startsWith(SECURE_SCHEME);
    String scheme = secure ? SECURE_SCHEME : SCHEME;
    String plain = text.startsWith(scheme) ? text.substring(scheme.length()) : text;
    int colon = plain.lastIndexOf(':');
    String host =
        colon < 0 ? "127.0.0.1" : ListenerSetting.withoutBrackets(plain.substring(0, colon));
    int port = ListenerSetting.port(plain.substring(colon + 1));
    if (port < 0) {
      throw StartRefused.of(key, key + " needs host:port, not " + text);
    }
    return new HttpSetting(new Network.Address(host, port), secure);
  }

  /// Null if metrics are disabled. Without `https://` there is no authentication, so a non-loopback
  /// address needs the same opt-in as a plaintext listener.
  static @Nullable ListenerSetting metrics(
      SortedMap<String, String> given, Membership membership, List<String> warnings)
      throws StartRefused {
    String text = given.getOrDefault(METRICS_KEY, "").strip();
    if (text.isEmpty()) {
      return null;
    }
    HttpSetting setting = parse(METRICS_KEY, text);
    Network.Address address = setting.address();
    ServerSecurity security =
        setting.secure()
            ? following(setting.logins(METRICS_KEY, "METRICS", given), membership, given)
            : null;
    var listener =
        new ListenerSetting(
            "METRICS",
            address,
            address,
            security,
            Map.of(),
            ListenerSetting.allowedHosts(given.getOrDefault(ListenerSetting.ALLOWED_HOSTS, "")));
    if (security == null && isOpen(METRICS_KEY, listener, given)) {
      warnings.add(
          "metrics are open, without authentication, to every machine that reaches " + address);
    }
    return listener;
  }

  /// Metrics that share their PLAIN users with a listener follow its dynamic configs. Others take
  /// the tokens of the first listener with SASL.
  private static ServerSecurity following(
      ServerSecurity own, Membership membership, SortedMap<String, String> given) {
    if (hasOwnUsers("METRICS", given)) {
      return own;
    }
    EnabledMechanism passwords = own.sessions().offers().getFirst();
    for (ListenerSetting listener : membership.allListeners()) {
      if (listener.security() instanceof ServerSecurity its
          && its.sessions().offers().stream()
              .anyMatch(each -> each.mechanism().equals(passwords.mechanism()))) {
        return withUsers(own, its.sessions());
      }
    }
    return listenerWithUsers(membership, given)
        .map(ListenerSetting::security)
        .map(its -> its.sessions().offer(OAuth.NAME))
        .map(tokens -> withUsers(own, offering(own, passwords, tokens)))
        .orElse(own);
  }

  /// The first SASL listener. A later listener used between brokers is private, and is skipped.
  public static Optional<ListenerSetting> listenerWithUsers(
      Membership membership, Map<String, String> given) {
    List<ListenerSetting> listeners = membership.listeners();
    String interBroker = interBrokerListener(membership, given);
    return listeners.stream()
        .filter(each -> each.security() != null && each.security().sessions().protocol().hasSasl())
        .filter(
            each -> each.equals(listeners.getFirst()) || !each.name().equalsIgnoreCase(interBroker))
        .findFirst();
  }

  /// A single node has no such listener for other brokers, but its settings may still name one.
  public static String interBrokerListener(Membership membership, Map<String, String> given) {
    return membership.cluster().interBrokerListener() instanceof String name
        ? name
        : given.getOrDefault("inter.broker.listener.name", "").strip().toUpperCase(Locale.ROOT);
  }

  private static ServerSecurity withUsers(ServerSecurity own, ListenerSecurity users) {
    return own.withSessions(offering(own, new EnabledMechanism(new PasswordLogin(users, true), 0)));
  }

  private static ListenerSecurity offering(ServerSecurity own, EnabledMechanism... offers) {
    ListenerSecurity sessions = own.sessions();
    return new ListenerSecurity(
        sessions.protocol(), List.of(offers), sessions.principalRules(), sessions.limits());
  }

  /// Whether an endpoint has `sasl.` keys under its own prefix.
  public static boolean hasOwnUsers(String name, SortedMap<String, String> given) {
    String prefix = "listener.name." + name.toLowerCase(Locale.ROOT) + ".";
    return given.keySet().stream()
        .anyMatch(key -> key.startsWith(prefix) && key.contains(".sasl."));
  }

  /// Whether other machines reach an endpoint without TLS.
  ///
  /// @throws StartRefused if they do, and that was not allowed
  public static boolean isOpen(
      String key, ListenerSetting listener, SortedMap<String, String> given) throws StartRefused {
    String danger =
        "%s %s would be open to other machines without %s"
            .formatted(
                key,
                listener.bind(),
                listener.security() == null ? "authentication" : "encryption");
    return listener.checkOpen(
        key, danger, "an https:// prefix enables TLS and authentication", given);
  }

  /// The value for the same listener at another port.
  public static String text(ListenerSetting listener, int port) {
    return (listener.security() == null ? SCHEME : SECURE_SCHEME)
        + new Network.Address(listener.bind().host(), port);
  }

  /// HTTP's Basic authentication has what PLAIN has: a name and a password.
  ///
  /// @param name as in `listener.name.metrics.ssl.client.auth`
  public ServerSecurity logins(String key, String name, SortedMap<String, String> given)
      throws StartRefused {
    SortedMap<String, String> keys = new TreeMap<>(given);
    keys.put(
        "listener.name." + name.toLowerCase(Locale.ROOT) + "." + ListenerKeys.MECHANISMS, "PLAIN");
    var protocol = secure ? SecurityProtocol.SASL_SSL : SecurityProtocol.SASL_PLAINTEXT;
    try {
      ServerSecurity security = new ListenerKeys(name, protocol, keys).server();
      if (security.acceptsPublicCertificates()) {
        throw StartRefused.of(key, key + ": client certificates need ssl.truststore.location");
      }
      return security;
    } catch (IllegalArgumentException e) {
      throw StartRefused.of(key, key + ": " + e.getMessage());
    }
  }
}
