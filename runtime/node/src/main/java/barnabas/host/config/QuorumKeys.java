package barnabas.host.config;

import barnabas.link.Peer;
import barnabas.security.options.Options;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/// Reads the settings that locate the controller quorum.
public final class QuorumKeys {
  public static final String VOTERS = "controller.quorum.voters";
  static final String BOOTSTRAP = "controller.quorum.bootstrap.servers";

  private QuorumKeys() {}

  /// Whether any names a controller.
  public static boolean areGiven(SortedMap<String, String> given) {
    return !Options.elements(voterText(given)).isEmpty() || !elements(given, BOOTSTRAP).isEmpty();
  }

  /// Whether the node must never form a cluster. `controller.quorum.voters` takes precedence.
  static boolean joinsOnly(SortedMap<String, String> given) {
    return InitialControllers.isNone(given) && elements(given, VOTERS).isEmpty();
  }

  /// Whether any names more than one, also with a wrong separator: that mistake must not turn a
  /// cluster into three single nodes.
  static boolean nameSeveral(SortedMap<String, String> given) {
    return Stream.of(voterText(given), given.getOrDefault(BOOTSTRAP, ""))
        .anyMatch(text -> text.matches("(?s).*\\w.*[,;\\s].*\\w.*"));
  }

  /// `id@host:port`, with commas between.
  static List<Peer> voters(SortedMap<String, String> given) throws StartRefused {
    List<Peer> voters = new ArrayList<>();
    String key = voterKey(given);
    for (String element : Options.elements(voterText(given))) {
      Peer voter = voter(key, element);
      for (Peer other : voters) {
        if (other.nodeId() == voter.nodeId()) {
          throw StartRefused.of(key, key + " names node " + voter.nodeId() + " twice");
        }
        if (other.address().equals(voter.address())) {
          throw StartRefused.of(
              key,
              "%s has %s for the nodes %d and %d; each needs its own address"
                  .formatted(key, voter.address(), other.nodeId(), voter.nodeId()));
        }
      }
      voters.add(voter);
    }
    return voters;
  }

  /// `host:port`, with commas between.
  static List<Network.Address> bootstrap(SortedMap<String, String> given) throws StartRefused {
    List<Network.Address> addresses = new ArrayList<>();
    for (String element : elements(given, BOOTSTRAP)) {
      addresses.add(address(BOOTSTRAP, element, element));
    }
    return addresses;
  }

  /// The key that names the first voters. `controller.quorum.voters` takes precedence.
  static String voterKey(SortedMap<String, String> given) {
    return elements(given, VOTERS).isEmpty() && !InitialControllers.list(given).isEmpty()
        ? InitialControllers.KEY
        : VOTERS;
  }

  private static String voterText(SortedMap<String, String> given) {
    return voterKey(given).equals(VOTERS)
        ? given.getOrDefault(VOTERS, "")
        : InitialControllers.list(given);
  }

  private static Peer voter(String key, String element) throws StartRefused {
    int at = element.indexOf('@');
    int id;
    try {
      id = Integer.parseInt(element.substring(0, Math.max(0, at)));
    } catch (NumberFormatException _) {
      throw malformed(key, element);
    }
    if (id < 0) {
      throw malformed(key, element);
    }
    return new Peer(id, address(key, element, element.substring(at + 1)));
  }

  /// It may be prefixed with a listener's name.
  private static Network.Address address(String key, String element, String text)
      throws StartRefused {
    String plain = text.replaceFirst("^\\w+://", "");
    int colon = plain.lastIndexOf(':');
    int port = ListenerSetting.port(plain.substring(colon + 1));
    if (colon < 0 || port < 1 || plain.matches(".*[@;/\\s].*")) {
      throw malformed(key, element);
    }
    String host = ListenerSetting.withoutBrackets(plain.substring(0, colon));
    if (ListenerSetting.isWildcard(host)) {
      throw StartRefused.of(
          key, key + " must have addresses that other nodes can reach, not " + element);
    }
    return new Network.Address(host, port);
  }

  private static StartRefused malformed(String key, String element) {
    String form = key.equals(BOOTSTRAP) ? "host:port" : "id@host:port";
    return StartRefused.of(key, key + " needs " + form + " separated by commas, not " + element);
  }

  private static List<String> elements(SortedMap<String, String> given, String key) {
    return Options.elements(given.getOrDefault(key, ""));
  }
}
