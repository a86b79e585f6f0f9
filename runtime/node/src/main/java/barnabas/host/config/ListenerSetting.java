package barnabas.host.config;

import barnabas.metadata.config.ConfigRange;
import barnabas.process.text.LauncherName;
import barnabas.security.ServerSecurity;
import barnabas.security.tls.TlsContext;
import barnabas.sockets.HostNetwork;
import barnabas.world.Network;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A configured listener.
///
/// @param name in upper case
/// @param bind the bind address; an empty host means all interfaces
/// @param advertised the advertised address; port 0 stands for the bound port
/// @param security null for plaintext
/// @param hosts for a Connect or SQL endpoint: the host advertised to each broker listener's
///   clients
/// @param allowedHosts for an HTTP endpoint: see [#ALLOWED_HOSTS]
public record ListenerSetting(
    String name,
    Network.Address bind,
    Network.Address advertised,
    @Nullable ServerSecurity security,
    Map<String, String> hosts,
    Set<String> allowedHosts) {

  /// The setting with further values of the `Host` header.
  public static final String ALLOWED_HOSTS = "http.allowed.hosts";

  public static final String ALLOW_INSECURE = "allow.insecure.public.listener";

  private static final Set<String> WILDCARDS = Set.of("", "0.0.0.0", "::", "0:0:0:0:0:0:0:0");
  private static final int PORT_MAX = 65_535;

  public ListenerSetting(
      String name,
      Network.Address bind,
      Network.Address advertised,
      @Nullable ServerSecurity security) {
    this(name, bind, advertised, security, Map.of(), Set.of());
  }

  /// Parses [#ALLOWED_HOSTS]. Of a URL, only the host counts.
  public static Set<String> allowedHosts(String list) {
    Set<String> names = new TreeSet<>();
    for (String each : ConfigRange.elements(list)) {
      names.add(each.replaceFirst("^\\w+://", "").replaceFirst("[:/].*", ""));
    }
    return names;
  }

  /// The names under which an HTTP endpoint answers without authentication.
  public Set<String> hostNames() {
    Set<String> names = new TreeSet<>(allowedHosts);
    names.addAll(hosts.values());
    return names;
  }

  /// An address of this endpoint for a client of one of the broker's listeners.
  ///
  /// @param address `host:port` or `scheme://host:port`; empty if there is none yet
  public String addressFor(String listener, String address) {
    String host = hosts.get(listener);
    if (host == null || address.isEmpty()) {
      return address;
    }
    String scheme = address.substring(0, address.lastIndexOf('/') + 1);
    return scheme
        + new Network.Address(host, port(address.substring(address.lastIndexOf(':') + 1)));
  }

  public @Nullable TlsContext tls() {
    return security == null ? null : security.tls();
  }

  /// Whether clients must authenticate.
  public boolean authenticates() {
    return security != null && security.authenticates();
  }

  /// Refuses it if other machines reach it, it lacks encryption or authentication, and that was not
  /// allowed. Warns if it was.
  void checkExposure(SortedMap<String, String> given, List<String> warnings) throws StartRefused {
    if (authenticates() && tls() != null) {
      return;
    }
    String message = "the listener " + name + "://" + bind;
    String lack = authenticates() ? "encryption" : "authentication";
    String remedy =
        security == null
            ? LauncherName.in("./barnabas secure sets up TLS and authentication")
            : "SASL_SSL is safe, and so is SSL with ssl.client.auth=required and a trust store";
    if (checkOpen(
        "listeners", message + " would be open to other machines without " + lack, remedy, given)) {
      warnings.add(
          message + " is open, without " + lack + ", to every machine that reaches this one");
    }
  }

  /// Parses a port number; -1 if the text is not one.
  public static int port(String text) {
    try {
      int port = Integer.parseInt(text);
      return port >= 0 && port <= PORT_MAX ? port : -1;
    } catch (NumberFormatException _) {
      return -1;
    }
  }

  /// A host without the brackets that an address of IPv6 has in front of a port.
  static String withoutBrackets(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  /// Refuses to listen where other machines reach this one, unless that was allowed.
  ///
  /// @param key of the setting that has the address
  /// @return whether other machines reach it
  public boolean checkOpen(
      String key, String danger, String remedy, SortedMap<String, String> given)
      throws StartRefused {
    if (onlyThisMachineReaches(key, bind.host())) {
      return false;
    }
    if (!Boolean.parseBoolean(given.getOrDefault(ALLOW_INSECURE, "false"))) {
      throw StartRefused.of(
          key,
          "%s; listen on 127.0.0.1, or allow it by %s=true (%s)"
              .formatted(danger, ALLOW_INSECURE, remedy));
    }
    return true;
  }

  /// Whether other machines can connect without authenticating.
  public boolean allowsAnonymousRemoteAccess() throws StartRefused {
    return !authenticates() && !onlyThisMachineReaches(Listeners.BOUND, bind.host());
  }

  private static boolean onlyThisMachineReaches(String key, String host) throws StartRefused {
    try {
      return !isWildcard(host) && InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException _) {
      throw StartRefused.of(key, key + ": unknown host " + host).temporary();
    }
  }

  /// Whether a host stands for every address of the machine.
  public static boolean isWildcard(String host) {
    return WILDCARDS.contains(host);
  }

  /// Whether a host is a loopback address, judged without a DNS lookup.
  public static boolean isLoopback(String host) {
    InetAddress address = host.isEmpty() ? null : HostNetwork.literal(host);
    return host.equalsIgnoreCase("localhost") || address != null && address.isLoopbackAddress();
  }
}
