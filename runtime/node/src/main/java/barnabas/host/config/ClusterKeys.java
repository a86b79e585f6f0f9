package barnabas.host.config;

import static barnabas.host.config.Listeners.ADVERTISED;
import static barnabas.host.config.Listeners.BOUND;
import static barnabas.host.config.Listeners.CONTROLLER_NAMES;
import static barnabas.host.config.QuorumKeys.BOOTSTRAP;
import static barnabas.host.config.QuorumKeys.VOTERS;

import barnabas.host.os.HostNames;
import barnabas.link.Peer;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.quorum.Discovery;
import barnabas.security.ClientSecurity;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads Kafka's cluster settings for a node, and rejects those that would keep nodes from reaching
/// each other.
///
/// A node that names only itself as a voter may be standalone or the first node of a cluster. If
/// its cluster settings are invalid, it logs a warning and runs standalone instead of failing.
public final class ClusterKeys {
  public static final String CONTROLLER_MECHANISM = "sasl.mechanism.controller.protocol";
  public static final String BROKER_MECHANISM = "sasl.mechanism.inter.broker.protocol";

  private static final String ROLES = "process.roles";
  private static final String INTER_BROKER = "inter.broker.listener.name";
  private static final String INTER_BROKER_PROTOCOL = "security.inter.broker.protocol";
  private static final String AUTO_JOIN = "controller.quorum.auto.join.enable";
  private static final String ADVERTISED_HOST = "advertised.host.name";

  private final SortedMap<String, String> given;
  private final int nodeId;
  private final List<String> warnings = new ArrayList<>();
  private final Listeners listeners;
  private final boolean broker;
  private final boolean controller;
  private List<Peer> voters = List.of();
  private List<Network.Address> bootstrap = List.of();

  /// Whether what was read so far may be the settings of a single node.
  private boolean single;

  private ClusterKeys(SortedMap<String, String> settings, int nodeId, ConfigCatalogue catalogue)
      throws StartRefused {
    this.given = new TreeMap<>(settings);
    this.nodeId = nodeId;
    this.listeners = new Listeners(given, catalogue, warnings);
    this.broker = Membership.roles(given).contains("broker");
    this.controller = Membership.roles(given).contains("controller");
    this.single = controller && !QuorumKeys.nameSeveral(given) && !QuorumKeys.joinsOnly(given);
  }

  static Membership read(
      SortedMap<String, String> given, int nodeId, ConfigCatalogue catalogue, List<String> warnings)
      throws StartRefused {
    var keys = new ClusterKeys(given, nodeId, catalogue);
    try {
      Membership membership = keys.membership();
      warnings.addAll(keys.warnings);
      return membership;
    } catch (StartRefused mistake) {
      if (!keys.single) {
        throw mistake;
      }
      return Membership.aloneDespite(mistake, given, catalogue, warnings);
    }
  }

  private Membership membership() throws StartRefused {
    findQuorum();
    checkRoles();

    if (!single) {
      replaceLoopbackName();
    }
    ListenerSetting own = controller ? controllerListener() : null;
    List<ListenerSetting> forClients = broker ? listeners.read() : List.of();
    List<ListenerSetting> forControllers = new ArrayList<>();
    if (own != null) {
      checkControllerListener(own, forClients);
      forControllers.add(own);
      forControllers.addAll(listeners.furtherControllers());
    }
    for (ListenerSetting each : forControllers) {
      each.checkExposure(given, warnings);
    }
    String interBroker = broker ? interBrokerListener(forClients).name() : null;
    var cluster =
        new ClusterRole(
            new Discovery(
                voters,
                bootstrap,
                controller,
                Boolean.parseBoolean(given.getOrDefault(AUTO_JOIN, "").strip()),
                QuorumKeys.joinsOnly(given)),
            broker,
            forControllers,
            interBroker,
            listeners.controllerNames().stream().findFirst().orElse(""),
            listeners.areAnySecured() ? dialling(forClients, interBroker) : Map.of());
    var membership = new Membership(forClients, cluster, single && broker);
    Listeners.checkPorts(
        BOUND, membership.allListeners().stream().map(ListenerSetting::bind).toList());
    return membership;
  }

  /// While a cluster changes its listener for brokers, others may be reached at any of them.
  private Map<String, ClientSecurity> dialling(
      List<ListenerSetting> forClients, @Nullable String interBroker) throws StartRefused {
    if (listeners.controllerNames().isEmpty()) {
      throw StartRefused.of(
          CONTROLLER_NAMES,
          CONTROLLER_NAMES + " is not set, so the controllers' security protocol is unknown");
    }
    ListenerProtocols protocols = listeners.protocols();
    Map<String, ClientSecurity> dialling = new TreeMap<>();
    for (String name : listeners.controllerNames()) {
      dialling.put(name, protocols.client(name, CONTROLLER_MECHANISM, !single));
    }
    for (ListenerSetting each : forClients) {
      boolean needed = !single && each.name().equals(interBroker);
      try {
        dialling.put(each.name(), protocols.client(each.name(), BROKER_MECHANISM, needed));
      } catch (StartRefused lack) {
        // A listener that only clients use needs no credentials for the node.
        if (each.name().equals(interBroker)) {
          throw lack;
        }
      }
    }
    return dialling;
  }

  private void findQuorum() throws StartRefused {
    voters = QuorumKeys.voters(given);
    bootstrap = QuorumKeys.bootstrap(given);
    if (single && !bootstrap.isEmpty() && ownVoterAddress() == null) {
      single = isOwn(bootstrap.getFirst(), controllerListener());
      if (single) {
        // This is the form in Kafka's own server.properties, which relies on `format --standalone`.
        voters = List.of(new Peer(nodeId, bootstrap.getFirst()));
        bootstrap = List.of();
      }
    }
    if (voters.isEmpty() && controller && InitialControllers.isStandalone(given)) {
      voters = List.of(new Peer(nodeId, standaloneAddress()));
      return;
    }
    single |= !QuorumKeys.nameSeveral(given) && ownVoterAddress() != null;
  }

  /// The node's entry among the bootstrap servers, or else its advertised controller listener.
  private Network.Address standaloneAddress() throws StartRefused {
    replaceLoopbackName();
    ListenerSetting own = controllerListener();
    for (Network.Address address : bootstrap) {
      if (isOwn(address, own)) {
        return address;
      }
    }
    return own.advertised();
  }

  private boolean isOwn(Network.Address address, ListenerSetting own) throws StartRefused {
    if (address.equals(own.bind()) || address.equals(own.advertised())) {
      return true;
    }
    String bound = own.bind().host();
    return address.port() == own.bind().port()
        && (ListenerSetting.isWildcard(bound)
            ? listeners.advertise(address.host()) || HostNames.isThisMachine(address.host())
            : HostNames.areSame(bound, address.host()));
  }

  private void checkRoles() throws StartRefused {
    if (!single && !given.containsKey("node.id") && !given.containsKey("broker.id")) {
      throw StartRefused.of("node.id", "node.id is not set; each node of a cluster needs its own");
    }
    if (!controller && ownVoterAddress() != null) {
      throw StartRefused.of(
          ROLES,
          "node %d is in %s, but %s lacks controller; add that role, or choose another node.id"
              .formatted(nodeId, QuorumKeys.voterKey(given), ROLES));
    }
    if (controller && ownVoterAddress() == null && bootstrap.isEmpty()) {
      throw StartRefused.of(
          VOTERS,
          ("node %d has the role controller, but is not in %s; correct node.id, set %s=broker, or"
                  + " set %s for a controller that joins later")
              .formatted(nodeId, QuorumKeys.voterKey(given), ROLES, BOOTSTRAP));
    }
    if (voters.size() == 2) {
      warnings.add(
          QuorumKeys.voterKey(given)
              + " has two voters, which tolerate no failure; three tolerate one");
    }
  }

  /// The container image advertises `localhost` where no host is given, which is good for one node
  /// only.
  private void replaceLoopbackName() {
    Network.Address own = ownVoterAddress();
    if (ListenerSetting.isLoopback(given.getOrDefault(ADVERTISED_HOST, ""))
        && !controllers().stream().allMatch(each -> ListenerSetting.isLoopback(each.host()))) {
      given.put(ADVERTISED_HOST, own == null ? "" : own.host());
    }
  }

  private ListenerSetting controllerListener() throws StartRefused {
    return listeners.controller(ownVoterAddress());
  }

  private void checkControllerListener(ListenerSetting own, List<ListenerSetting> forClients)
      throws StartRefused {
    if (!broker && !listeners.excludeClients()) {
      throw StartRefused.of(
          BOUND,
          "%s does not include broker, so %s may contain only the listeners in %s"
              .formatted(ROLES, BOUND, CONTROLLER_NAMES));
    }

    Network.Address voter = ownVoterAddress();
    if (voter != null && voter.port() != own.bind().port()) {
      String line =
          "%s has port %d for this node, but its listener %s has port %d"
              .formatted(VOTERS, voter.port(), own.name(), own.bind().port());
      if (forClients.stream().anyMatch(each -> each.bind().port() == voter.port())) {
        throw StartRefused.of(VOTERS, line + "; voters cannot use the client port");
      }
      warnings.add(line + "; that works only if the port is forwarded");
    }
    requireReachable(BOUND, "the controller listener " + own.name() + " listens at", own.bind());
    requireReachable(
        voter == null ? ADVERTISED : VOTERS, "other nodes are sent to", own.advertised());
  }

  private ListenerSetting interBrokerListener(List<ListenerSetting> forClients)
      throws StartRefused {
    String asked = given.getOrDefault(INTER_BROKER, "").strip();
    String protocol = given.getOrDefault(INTER_BROKER_PROTOCOL, "PLAINTEXT").strip();
    String usual = forClients.size() == 1 ? forClients.getFirst().name() : protocol;
    String name = asked.isEmpty() ? usual : asked.toUpperCase(Locale.ROOT);

    for (ListenerSetting each : forClients) {
      if (each.name().equals(name)) {
        requireProtocol(name, protocol);
        String message = "the listener " + name + ", which brokers use (" + INTER_BROKER + "),";
        requireReachable(BOUND, message + " listens at", each.bind());
        requireReachable(ADVERTISED, message + " is advertised as", each.advertised());
        return each;
      }
    }
    throw StartRefused.of(
        INTER_BROKER,
        "%s is %s; it must name the listener by which brokers reach each other: %s"
            .formatted(
                INTER_BROKER,
                asked.isEmpty() ? "not set" : asked,
                String.join(" or ", forClients.stream().map(ListenerSetting::name).toList())));
  }

  private void requireProtocol(String listener, String asked) throws StartRefused {
    String protocol = listeners.protocols().of(listener).name();
    if (!asked.equals("PLAINTEXT") && !asked.equals(protocol)) {
      throw StartRefused.of(
          INTER_BROKER_PROTOCOL,
          "%s is %s, but the listener %s, which brokers use, has %s"
              .formatted(INTER_BROKER_PROTOCOL, asked, listener, protocol));
    }
  }

  /// A node on another machine that dials a loopback address reaches itself.
  private void requireReachable(String key, String message, Network.Address address)
      throws StartRefused {
    if (single || !ListenerSetting.isLoopback(address.host())) {
      return;
    }
    for (Network.Address other : controllers()) {
      if (!HostNames.isThisMachine(other.host())) {
        throw StartRefused.of(
            key,
            "%s %s, which a node on %s can't reach; give this machine's address in %s"
                .formatted(message, address, other.host(), key));
      }
    }
  }

  private List<Network.Address> controllers() {
    List<Network.Address> addresses = new ArrayList<>(bootstrap);
    voters.forEach(voter -> addresses.add(voter.address()));
    return addresses;
  }

  private Network.@Nullable Address ownVoterAddress() {
    return voters.stream()
        .filter(voter -> voter.nodeId() == nodeId)
        .map(Peer::address)
        .findAny()
        .orElse(null);
  }
}
