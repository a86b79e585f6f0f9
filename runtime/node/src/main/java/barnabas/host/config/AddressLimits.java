package barnabas.host.config;

import barnabas.security.options.Options;
import barnabas.sockets.HostNetwork;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Parses the per-address connection limits of `max.connections.per.ip.overrides`.
public final class AddressLimits {
  public static final String KEY = "max.connections.per.ip.overrides";

  /// Parses comma-separated `host:count` pairs. A host may be a name or a bracketed IPv6 address.
  /// Resolves names, which may block for seconds.
  static Map<InetAddress, Integer> overrides(String text) throws StartRefused {
    Map<InetAddress, Integer> overrides = new HashMap<>();
    for (String pair : Options.elements(text)) {
      try {
        int count = Integer.parseInt(pair.substring(pair.lastIndexOf(':') + 1).strip());
        String host = host(pair);
        if (host.isEmpty() || count < 0) {
          throw new NumberFormatException(pair);
        }
        for (InetAddress address : InetAddress.getAllByName(host)) {
          overrides.put(address, count);
        }
      } catch (NumberFormatException _) {
        throw StartRefused.of(KEY, KEY + " must be host:count,host:count, not " + pair);
      } catch (UnknownHostException _) {
        throw StartRefused.of(KEY, KEY + " names an unknown host: " + pair).temporary();
      }
    }
    return overrides;
  }

  /// Whether there are names to look up.
  public static boolean haveNames(String text) {
    return Stream.of(text.split(",", -1))
        .map(AddressLimits::host)
        .anyMatch(host -> !host.isEmpty() && HostNetwork.literal(host) == null);
  }

  private static String host(String pair) {
    return pair.substring(0, Math.max(0, pair.lastIndexOf(':'))).strip();
  }

  private AddressLimits() {}
}
