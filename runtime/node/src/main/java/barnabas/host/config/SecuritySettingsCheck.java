package barnabas.host.config;

import static barnabas.metadata.acl.AccessPolicy.AUTHORIZER_KEY;
import static barnabas.metadata.acl.AccessPolicy.SUPER_USERS_KEY;
import static barnabas.metadata.config.ConfigCatalogue.LISTENER_PREFIX;

import barnabas.auth.Principal;
import barnabas.auth.SecurityProtocol;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Subjects;
import barnabas.security.ClientSecurity;
import barnabas.security.ServerSecurity;
import barnabas.security.options.Options;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Detects security settings that are individually valid but grant or deny access in ways the
/// operator is unlikely to intend.
final class SecuritySettingsCheck {
  private static final List<String> AUTHORIZERS =
      List.of(
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "kafka.security.authorizer.AclAuthorizer");
  private static final Pattern PLAIN_URL = Pattern.compile("(?i)http://(\\[[^]]*]|[^:/?]*)");

  private final SortedMap<String, String> given;
  private final List<ListenerSetting> listeners;
  private final List<String> warnings = new ArrayList<>();

  private SecuritySettingsCheck(SortedMap<String, String> given, List<ListenerSetting> listeners) {
    this.given = given;
    this.listeners = listeners;
  }

  /// @param listeners all of the node
  /// @return the warnings
  static List<String> check(
      SortedMap<String, String> given, Membership membership, List<ListenerSetting> listeners)
      throws StartRefused {
    var keys = new SecuritySettingsCheck(given, listeners);
    keys.checkAuthorizer();
    keys.checkProviderKeys();
    keys.checkSuperUsers();
    keys.checkPrefixes();
    keys.checkThatKeysAreUsed(membership.cluster());
    if (!membership.isAlone() && !membership.optional()) {
      keys.checkAnonymousNodes(membership.cluster());
    }
    return keys.warnings;
  }

  private void checkAuthorizer() throws StartRefused {
    String name = text(AUTHORIZER_KEY);
    if (name.isEmpty() && listeners.stream().anyMatch(ListenerSetting::authenticates)) {
      warnings.add(
          "ACLs are not enforced, so every authenticated user has full access; set "
              + AUTHORIZER_KEY
              + "="
              + AUTHORIZERS.getFirst());
    } else if (!name.isEmpty() && !AUTHORIZERS.contains(name)) {
      throw StartRefused.of(
          AUTHORIZER_KEY,
          "%s is %s, but no plug-ins are loaded; ACLs are enforced with %s"
              .formatted(AUTHORIZER_KEY, name, AUTHORIZERS.getFirst()));
    }
  }

  /// An attacker who alters an OAuth provider's keys in transit can authenticate as any user.
  private void checkProviderKeys() throws StartRefused {
    for (String key : given.keySet()) {
      Matcher url = PLAIN_URL.matcher(text(key));
      if (key.endsWith("sasl.oauthbearer.jwks.endpoint.url")
          && url.lookingAt()
          && !ListenerSetting.isLoopback(url.group(1).replaceAll("[\\[\\]]", ""))
          && !Boolean.parseBoolean(text(ListenerSetting.ALLOW_INSECURE))) {
        throw StartRefused.of(
            key,
            "%s is read without TLS, so the network could supply keys for any user; use https, or allow it by %s=true"
                .formatted(key, ListenerSetting.ALLOW_INSECURE));
      }
    }
  }

  private void checkSuperUsers() {
    AccessPolicy policy = AccessPolicy.of(given);
    if (policy != null && policy.superUsers().isEmpty() && !policy.allowsWithoutAcls()) {
      warnings.add(SUPER_USERS_KEY + " is not set, so no user can create the first ACL");
    }
    for (String principal : AccessPolicy.superUsers(given)) {
      if (!principal.startsWith("User:") || principal.lastIndexOf("User:") > 0) {
        warnings.add(
            "%s contains %s, which matches no principal; the format is User:alice;User:bob"
                .formatted(SUPER_USERS_KEY, principal));
      }
      String misspelling = Subjects.misspelling(principal);
      if (misspelling != null) {
        warnings.add(SUPER_USERS_KEY + ": " + misspelling);
      }
    }
  }

  private void checkPrefixes() {
    List<String> names = new ArrayList<>(Options.elements(text(Listeners.CONTROLLER_NAMES)));
    listeners.forEach(each -> names.add(each.name()));
    for (String key : keysWith(LISTENER_PREFIX)) {
      if (names.stream().noneMatch(name -> isFor(name, key))) {
        warnings.add(
            key
                + " is ignored: this node has no such listener or mechanism"
                + " (in a variable's name, _ is written __ and - is written ___)");
      }
    }
  }

  private static boolean isFor(String listener, String key) {
    String prefix = LISTENER_PREFIX + listener.toLowerCase(Locale.ROOT) + ".";
    return key.startsWith(prefix) && !key.startsWith(prefix + "scram.");
  }

  private void checkAnonymousNodes(ClusterRole cluster) {
    AccessPolicy policy = AccessPolicy.of(given);
    if (policy == null
        || policy.allowsWithoutAcls()
        || policy.superUsers().contains(Principal.ANONYMOUS.toString())) {
      return;
    }
    for (ListenerSetting each : listeners) {
      boolean forNodes =
          each.name().equals(cluster.votersListener())
              || each.name().equals(cluster.interBrokerListener());
      if (forNodes && each.security() == null) {
        warnings.add(
            "other nodes connect as %s on %s, and will be denied; secure that listener, or add them to %s"
                .formatted(Principal.ANONYMOUS, each.name(), SUPER_USERS_KEY));
      }
    }
  }

  private void checkThatKeysAreUsed(ClusterRole cluster) {
    List<SecurityProtocol> used = new ArrayList<>();
    for (ClientSecurity dialling : cluster.dialling().values()) {
      used.add(dialling.protocol());
    }
    for (ListenerSetting listener : listeners) {
      ServerSecurity security = listener.security();
      if (security != null) {
        used.add(security.sessions().protocol());
        checkClientAuth(listener.name(), security);
      }
    }
    if (used.stream().noneMatch(SecurityProtocol::hasTls) && !keysWith("ssl.key").isEmpty()) {
      warnings.add(keysWith("ssl.key").getFirst() + " is set, but no listener has TLS");
    }
    if (used.stream().noneMatch(SecurityProtocol::hasSasl)
        && !text("sasl.enabled.mechanisms").isEmpty()) {
      warnings.add("sasl.enabled.mechanisms is set, but no listener has SASL");
    }
  }

  private void checkClientAuth(String listener, ServerSecurity security) {
    String own = LISTENER_PREFIX + listener.toLowerCase(Locale.ROOT) + ".ssl.client.auth";
    boolean expected =
        text("ssl.client.auth").equalsIgnoreCase("required") && !given.containsKey(own);
    if (expected && security.sessions().protocol() == SecurityProtocol.SASL_SSL) {
      warnings.add(
          "ssl.client.auth does not apply to %s, which uses SASL; set %s".formatted(listener, own));
    }
  }

  private List<String> keysWith(String prefix) {
    return List.copyOf(given.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
  }

  private String text(String key) {
    return given.getOrDefault(key, "").strip();
  }
}
