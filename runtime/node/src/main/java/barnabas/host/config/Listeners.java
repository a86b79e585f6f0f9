package barnabas.host.config;

import barnabas.metadata.config.ConfigCatalogue;
import barnabas.security.options.Options;
import barnabas.world.Network;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Resolves the bind and advertised addresses of a node's listeners. If only one of `listeners` and
/// `advertised.listeners` is set, the other takes its names and ports. If neither is set, Kafka's
/// legacy keys apply: `host.name`, `advertised.host.name`, `port` and `advertised.port`.
public final class Listeners {
  public static final String BOUND = "listeners";
  static final String ADVERTISED = "advertised.listeners";
  static final String CONTROLLER_NAMES = "controller.listener.names";

  private final SortedMap<String, String> given;
  private final List<String> warnings;
  private final Network.Address usual;
  private final List<String> controllers;
  private final ListenerProtocols protocols;

  Listeners(SortedMap<String, String> given, ConfigCatalogue catalogue, List<String> warnings)
      throws StartRefused {
    this.given = given;
    this.warnings = warnings;
    this.usual =
        addresses(BOUND, ServerSettings.defaultOf(catalogue, BOUND)).values().iterator().next();
    this.controllers = Options.elements(text(CONTROLLER_NAMES).toUpperCase(Locale.ROOT));
    this.protocols = new ListenerProtocols(given);
    // As in Kafka, a controller listener needs no entry unless another listener is secured.
    if (!areAnySecured()) {
      controllers.forEach(protocols::assumePlain);
    }
  }

  /// The listeners for clients.
  ///
  /// @param warnings receives a line if an advertised address is bound only to loopback
  static List<ListenerSetting> of(
      SortedMap<String, String> given, ConfigCatalogue catalogue, List<String> warnings)
      throws StartRefused {
    return new Listeners(given, catalogue, warnings).read();
  }

  /// The listeners for clients.
  List<ListenerSetting> read() throws StartRefused {
    Map<String, Network.Address> advertised = forClients(ADVERTISED);
    Map<String, Network.Address> bound = forClients(BOUND);
    boolean follows = text(BOUND).isEmpty();
    if (follows) {
      bound = bindAddressesFor(advertised);
    } else if (bound.isEmpty()) {
      throw StartRefused.of(BOUND, "listeners has no listener for clients: " + text(BOUND));
    }
    for (String name : advertised.keySet()) {
      if (!bound.containsKey(name)) {
        throw StartRefused.of(
            ADVERTISED, "advertised.listeners names " + name + ", which listeners does not have");
      }
    }
    checkPorts(follows ? ADVERTISED : BOUND, bound.values());
    List<ListenerSetting> listeners = new ArrayList<>();
    for (var entry : bound.entrySet()) {
      String name = entry.getKey();

      Network.Address reported = advertised.get(name);
      listeners.add(
          new ListenerSetting(
              name,
              entry.getValue(),
              reported == null ? advertisedDefault(entry.getValue(), follows) : reachable(reported),
              protocols.server(name)));
    }
    return List.copyOf(listeners);
  }

  /// Whether `listeners` is given and has only those of controllers.
  boolean excludeClients() throws StartRefused {
    return !text(BOUND).isEmpty() && forClients(BOUND).isEmpty();
  }

  /// Whether `advertised.listeners` has this host.
  boolean advertise(String host) throws StartRefused {
    return addresses(ADVERTISED, text(ADVERTISED)).values().stream()
        .anyMatch(address -> address.host().equals(host));
  }

  /// The first of `controller.listener.names`.
  ///
  /// @param voter where `controller.quorum.voters` sends the others, if it names this node
  ListenerSetting controller(Network.@Nullable Address voter) throws StartRefused {
    if (controllers.isEmpty()) {
      throw StartRefused.of(
          CONTROLLER_NAMES,
          CONTROLLER_NAMES
              + " is not set; a controller needs a listener of its own, such as CONTROLLER");
    }
    return controller(controllers.getFirst(), voter);
  }

  /// The others of `controller.listener.names`, as far as `listeners` has them.
  List<ListenerSetting> furtherControllers() throws StartRefused {
    List<ListenerSetting> further = new ArrayList<>();
    for (String name : addresses(BOUND, text(BOUND)).keySet()) {
      if (controllers.indexOf(name) > 0) {
        further.add(controller(name, null));
      }
    }
    return further;
  }

  List<String> controllerNames() {
    return controllers;
  }

  ListenerProtocols protocols() {
    return protocols;
  }

  /// Whether any listener, including those of remote controllers, uses TLS or SASL.
  boolean areAnySecured() throws StartRefused {
    List<String> names = new ArrayList<>(controllers);
    names.addAll(addresses(ADVERTISED, text(ADVERTISED)).keySet());
    names.addAll(addresses(BOUND, text(BOUND)).keySet());
    return names.stream().anyMatch(protocols::secures);
  }

  private ListenerSetting controller(String name, Network.@Nullable Address voter)
      throws StartRefused {
    Network.Address reported = addresses(ADVERTISED, text(ADVERTISED)).get(name);
    Network.Address bound =
        reported != null && text(BOUND).isEmpty()
            ? bindAddressesFor(Map.of(name, reported)).get(name)
            : addresses(BOUND, text(BOUND)).get(name);
    if (bound == null) {
      throw StartRefused.of(
          BOUND,
          "listeners lacks %s of %s; add %s://%s"
              .formatted(name, CONTROLLER_NAMES, name, voter == null ? "host:port" : voter));
    }
    if (voter != null) {
      return new ListenerSetting(name, bound, voter, protocols.server(name));
    }
    return new ListenerSetting(
        name,
        bound,
        reported == null ? advertisedDefault(bound, false) : reachable(reported),
        protocols.server(name));
  }

  private Map<String, Network.Address> forClients(String key) throws StartRefused {
    Map<String, Network.Address> addresses = addresses(key, text(key));
    addresses.keySet().removeAll(controllers);
    return addresses;
  }

  /// Derives bind addresses from the advertised ones.
  private Map<String, Network.Address> bindAddressesFor(Map<String, Network.Address> advertised)
      throws StartRefused {
    Map<String, Network.Address> bound = new LinkedHashMap<>();
    String host = text("host.name");
    if (advertised.isEmpty()) {
      bound.put(
          "PLAINTEXT",
          new Network.Address(host.isEmpty() ? usual.host() : host, port("port", usual.port())));
    }
    boolean open = Boolean.parseBoolean(text(ListenerSetting.ALLOW_INSECURE));
    for (var entry : advertised.entrySet()) {
      Network.Address reported = entry.getValue();
      boolean local = ListenerSetting.isLoopback(reported.host());
      String chosen = !host.isEmpty() ? host : open && !local ? "0.0.0.0" : usual.host();
      bound.put(entry.getKey(), new Network.Address(chosen, reported.port()));
      if (!local && ListenerSetting.isLoopback(chosen)) {
        warnings.add(
            ("advertised.listeners sends clients to %s, but only this machine reaches %s; set"
                    + " listeners, too")
                .formatted(reported, bound.get(entry.getKey())));
      }
    }
    return bound;
  }

  /// The advertised address if `advertised.listeners` has none.
  ///
  /// @param older whether Kafka's legacy keys also determine the bind address
  private Network.Address advertisedDefault(Network.Address bound, boolean older)
      throws StartRefused {
    String host = text("advertised.host.name");
    boolean wildcard = ListenerSetting.isWildcard(bound.host());
    int port = older ? port("advertised.port", bound.port()) : bound.port();
    return !host.isEmpty() && (older || wildcard)
        ? new Network.Address(host, port)
        : new Network.Address(wildcard ? ownName() : bound.host(), port);
  }

  private Network.Address reachable(Network.Address reported) throws StartRefused {
    if (reported.host().isEmpty()) {
      return advertisedDefault(reported, false);
    }
    if (ListenerSetting.isWildcard(reported.host())) {
      throw StartRefused.of(
          ADVERTISED,
          "advertised.listeners must have an address that clients can reach, not " + reported);
    }
    return reported;
  }

  private static String ownName() throws StartRefused {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException _) {
      throw StartRefused.of(
              BOUND, "cannot resolve this machine's host name: set advertised.listeners")
          .temporary();
    }
  }

  /// Otherwise a duplicate port would be detected only after the data was opened.
  public static void checkPorts(String key, Collection<Network.Address> bound) throws StartRefused {
    List<Network.Address> seen = new ArrayList<>();
    for (Network.Address address : bound) {
      for (Network.Address other : seen) {
        boolean sameHost =
            address.host().equals(other.host())
                || ListenerSetting.isWildcard(address.host())
                || ListenerSetting.isWildcard(other.host());
        if (address.port() != 0 && address.port() == other.port() && sameHost) {
          throw StartRefused.of(
              key, key + " has port " + address.port() + " twice; each needs its own");
        }
      }
      seen.add(address);
    }
  }

  private String text(String key) {
    return given.getOrDefault(key, "").strip();
  }

  private int port(String key, int fallback) throws StartRefused {
    return text(key).isEmpty() ? fallback : port(key, text(key), text(key));
  }

  private static Map<String, Network.Address> addresses(String key, String text)
      throws StartRefused {
    Map<String, Network.Address> addresses = new LinkedHashMap<>();
    for (String element : Options.elements(text)) {
      int scheme = element.indexOf("://");
      int colon = element.lastIndexOf(':');
      if (scheme < 1 || colon < scheme + 3) {
        throw StartRefused.of(key, key + " needs NAME://host:port, not " + element);
      }
      String host = ListenerSetting.withoutBrackets(element.substring(scheme + 3, colon));
      var address = new Network.Address(host, port(key, element, element.substring(colon + 1)));
      String name = element.substring(0, scheme).toUpperCase(Locale.ROOT);
      if (addresses.put(name, address) != null) {
        throw StartRefused.of(key, key + " names " + name + " twice");
      }
    }
    return addresses;
  }

  private static int port(String key, String element, String digits) throws StartRefused {
    int port = ListenerSetting.port(digits);
    if (port < 0) {
      throw StartRefused.of(key, key + " has no valid port in " + element);
    }
    return port;
  }
}
