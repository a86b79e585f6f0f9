package barnabas.host.config;

import barnabas.auth.SecurityProtocol;
import barnabas.security.ClientSecurity;
import barnabas.security.ListenerKeys;
import barnabas.security.ServerSecurity;
import barnabas.security.options.Options;
import barnabas.security.tls.TlsContext;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads `listener.security.protocol.map` and the security settings of each secured listener.
final class ListenerProtocols {
  private static final String KEY = "listener.security.protocol.map";

  private final SortedMap<String, String> given;
  private final Map<String, SecurityProtocol> protocols = new TreeMap<>();
  private final Map<String, ServerSecurity> secured = new TreeMap<>();

  ListenerProtocols(SortedMap<String, String> given) throws StartRefused {
    this.given = given;
    for (String pair : Options.elements(given.getOrDefault(KEY, ""))) {
      add(pair);
    }
    if (protocols.isEmpty()) {
      for (SecurityProtocol protocol : SecurityProtocol.values()) {
        protocols.put(protocol.name(), protocol);
      }
    }
  }

  /// Defaults a listener without an entry to PLAINTEXT.
  void assumePlain(String listener) {
    protocols.putIfAbsent(listener, SecurityProtocol.PLAINTEXT);
  }

  boolean secures(String listener) {
    return protocols.getOrDefault(listener, SecurityProtocol.PLAINTEXT)
        != SecurityProtocol.PLAINTEXT;
  }

  SecurityProtocol of(String listener) throws StartRefused {
    SecurityProtocol protocol = protocols.get(listener);
    if (protocol == null) {
      throw StartRefused.of(
          KEY,
          "%s has no security protocol for the listener %s; add %s:PLAINTEXT, or another protocol"
              .formatted(KEY, listener, listener));
    }
    return protocol;
  }

  /// The security of one of this node's listeners; null for plaintext.
  @Nullable ServerSecurity server(String listener) throws StartRefused {
    if (of(listener) != SecurityProtocol.PLAINTEXT && !secured.containsKey(listener)) {
      try {
        secured.put(listener, new ListenerKeys(listener, of(listener), given).server());
      } catch (IllegalArgumentException e) {
        throw new StartRefused("the listener " + listener + ": " + e.getMessage());
      }
    }
    return secured.get(listener);
  }

  /// The client security for other nodes' listeners of this name. Call after [#server].
  ///
  /// @param mechanismKey the setting that names the SASL mechanism
  /// @param needed whether the node depends on reaching others there
  ClientSecurity client(String listener, String mechanismKey, boolean needed) throws StartRefused {
    try {
      ClientSecurity client =
          new ListenerKeys(listener, of(listener), given)
              .client(mechanismKey, secured.get(listener));
      TlsContext tls = client.tls();
      if (needed && tls != null) {
        tls.useBetweenNodes();
      }
      return client;
    } catch (IllegalArgumentException e) {
      throw new StartRefused(
          "invalid settings for connecting to other nodes' listener "
              + listener
              + ": "
              + e.getMessage());
    }
  }

  private void add(String pair) throws StartRefused {
    int colon = pair.indexOf(':');
    for (SecurityProtocol protocol : SecurityProtocol.values()) {
      if (colon > 0 && protocol.name().equalsIgnoreCase(pair.substring(colon + 1).strip())) {
        protocols.put(pair.substring(0, colon).strip().toUpperCase(Locale.ROOT), protocol);
        return;
      }
    }
    throw StartRefused.of(KEY, KEY + " needs pairs NAME:PROTOCOL, not " + pair);
  }
}
