package barnabas.host;

import barnabas.auth.SecurityProtocol;
import barnabas.security.ListenerKeys;
import barnabas.security.ServerSecurity;
import barnabas.world.Network;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads `metrics.listener`: `host:port`, with `http://` or `https://` in front if one likes, or a
/// port alone, which is one of this machine's loopback address.
final class MetricsSetting {
  private static final String KEY = "metrics.listener";
  private static final String SCHEME = "http://";
  private static final String SECURE_SCHEME = "https://";

  /// As in `listener.name.metrics.ssl.client.auth`.
  private static final String NAME = "METRICS";

  private MetricsSetting() {}

  /// Null if metrics are told nowhere. Without `https://`, nobody has to say who they are, so an
  /// address that other machines reach needs the same leave as a plain listener.
  static @Nullable ListenerSetting parse(SortedMap<String, String> given, List<String> warnings)
      throws StartRefused {
    String text = given.getOrDefault(KEY, "").strip();
    if (text.isEmpty()) {
      return null;
    }
    boolean secure = text.startsWith(SECURE_SCHEME);
    String scheme = secure ? SECURE_SCHEME : SCHEME;
    String plain = text.startsWith(scheme) ? text.substring(scheme.length()) : text;
    int colon = plain.lastIndexOf(':');
    String host =
        colon < 0 ? "127.0.0.1" : ListenerSetting.withoutBrackets(plain.substring(0, colon));
    int port = ListenerSetting.port(plain.substring(colon + 1));
    if (port < 0) {
      throw StartRefused.of(KEY, KEY + " needs host:port, not " + text);
    }
    var address = new Network.Address(host, port);
    var listener = new ListenerSetting(NAME, address, address, secure ? security(given) : null);
    String danger = KEY + " " + address + " would be open to other machines without authentication";
    if (!secure
        && listener.checkOpen(KEY, danger, "https:// in front gives it TLS and logins", given)) {
      warnings.add(
          "metrics are open, without authentication, to every machine that reaches " + address);
    }
    return listener;
  }

  /// The value for the same listener at another port.
  static String text(ListenerSetting listener, int port) {
    return (listener.security() == null ? SCHEME : SECURE_SCHEME)
        + new Network.Address(listener.bind().host(), port);
  }

  /// HTTP's Basic authentication has what PLAIN has: a name and a password.
  private static ServerSecurity security(SortedMap<String, String> given) throws StartRefused {
    SortedMap<String, String> keys = new TreeMap<>(given);
    keys.put("listener.name.metrics." + ListenerKeys.MECHANISMS, "PLAIN");
    try {
      ServerSecurity security = new ListenerKeys(NAME, SecurityProtocol.SASL_SSL, keys).server();
      if (security.takesPublicCertificates()) {
        throw StartRefused.of(KEY, KEY + ": client certificates need ssl.truststore.location");
      }
      return security;
    } catch (IllegalArgumentException e) {
      throw StartRefused.of(KEY, KEY + ": " + e.getMessage());
    }
  }
}
