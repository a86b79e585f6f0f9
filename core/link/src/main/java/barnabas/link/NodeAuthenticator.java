package barnabas.link;

import barnabas.auth.Audit;
import barnabas.auth.ClientMechanism;
import barnabas.auth.ListenerSecurity;
import barnabas.auth.LoginContext;
import barnabas.auth.Principal;
import barnabas.auth.ServerLogin;
import barnabas.auth.ServerMechanism;
import barnabas.auth.UserIdentity;
import barnabas.world.Certificate;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Admits only cluster nodes to the links of a listener. Owned by one of the listener's loops.
///
/// A peer is a node if it has this node's own principal, is a super user, or is granted
/// `CLUSTER_ACTION` by an ACL. A peer whose certificate names a node's host counts too, unless it
/// is denied that permission. The node's principal, super users and configured hosts need no
/// metadata, so a quorum can form. The empty principal is accepted only with such a certificate.
public final class NodeAuthenticator {
  /// The limit on concurrent authentications. Each may buffer a message of the maximum size.
  static final int LOGINS_MAX = 64;

  private final Links links;
  private final Listener listener;
  private final NodeTrust trust;
  private final Audit audit;
  private final OwnPrincipal own;
  private final LoginContext logins;
  private final List<AcceptedLogin> underWay = new ArrayList<>();
  private final Map<AcceptedLogin, Runnable> awaitingOwnUser = new LinkedHashMap<>();

  /// A listener of this node.
  ///
  /// @param dialling this node's credentials for other nodes' listeners of the same name
  public record Listener(String name, ListenerSecurity security, DialCredentials dialling) {}

  /// @param context for authenticating this node at its own listener
  public NodeAuthenticator(
      Links links,
      Listener listener,
      NodeTrust trust,
      Audit audit,
      ClientMechanism.Context context) {
    this.links = links;
    this.listener = listener;
    this.trust = trust;
    this.audit = audit;
    this.own = new OwnPrincipal(listener, context, this::resumeLogins);
    this.logins =
        new LoginContext(
            links.loop(), context.work(), context.randomness(), () -> own.before(trust.users()));
  }

  /// The handler for a connection that uses the inter-node protocol.
  public ConnectionHandler accept() {
    return new AcceptedLogin(this);
  }

  /// Whether the listener admits unauthenticated peers as nodes.
  public boolean letsAnybodyIn() {
    return isOwn(Principal.ANONYMOUS) && isNodeBySettings(Principal.ANONYMOUS);
  }

  Loop loop() {
    return links.loop();
  }

  String listener() {
    return listener.name;
  }

  ListenerSecurity security() {
    return listener.security;
  }

  Audit audit() {
    return audit;
  }

  void enter(AcceptedLogin login) {
    if (underWay.size() == LOGINS_MAX) {
      oldestOfBusiestHost().abort("too many concurrent authentications");
    }
    underWay.add(login);
  }

  void leave(AcceptedLogin login) {
    underWay.remove(login);
    awaitingOwnUser.remove(login);
  }

  /// @param begun not called once the peer has left
  void beginLogin(AcceptedLogin peer, ServerMechanism mechanism, Consumer<ServerLogin> begun) {
    awaitingOwnUser.put(
        peer, () -> begun.accept(logins.begin(mechanism, security().limits(), peer.host())));
    own.find(logins);
  }

  /// Creates the link for a peer that was admitted as a node.
  ConnectionHandler admit(AcceptedLogin login) {
    leave(login);
    return links.accept();
  }

  /// Null if no rule fits.
  ///
  /// @param certificate null if none was shown
  @Nullable Principal principalOf(@Nullable Certificate certificate) {
    return certificate == null
        ? Principal.ANONYMOUS
        : security().principalRules().principal(certificate);
  }

  boolean isNodeBySettings(Principal principal) {
    return !principal.name().isEmpty()
        && (trust.isSuperUser(principal) || (isOwn(principal) && !isAnybodys(principal)));
  }

  /// The answer may change with the metadata. A link outlives its token, so groups can only deny.
  boolean isNodeByPermission(UserIdentity user, @Nullable Certificate certificate, String host) {
    if (!user.groups().isEmpty() && !trust.allowsClusterAction(user, host)) {
      return false;
    }
    Principal principal = user.principal();
    boolean namesNode =
        certificate != null
            && trust.nodeHosts().stream()
                .filter(each -> !isLoopback(each) || isLoopback(host))
                .anyMatch(certificate::names);
    return (namesNode && trust.allowsClusterAction(UserIdentity.withoutGroups(principal), host))
        || (!principal.name().isEmpty() && trust.hasAcl(principal, host));
  }

  /// Many certificates also list a loopback name, so it counts only for local connections.
  private static boolean isLoopback(String host) {
    return host.matches("(?i)(.*\\.)?localhost\\.?|127\\.[\\d.]+|[0:]+:0*1");
  }

  private boolean isOwn(Principal principal) {
    return principal.equals(
        security().protocol().hasSasl()
            ? own.principal()
            : principalOf(listener.dialling.certificate().get()));
  }

  /// Anonymous clients that an authorizer denies must not bypass it by connecting as nodes.
  private boolean isAnybodys(Principal principal) {
    return principal.equals(Principal.ANONYMOUS) && trust.refusesByDefault();
  }

  private void resumeLogins() {
    List<Runnable> waiting = List.copyOf(awaitingOwnUser.values());
    awaitingOwnUser.clear();
    waiting.forEach(Runnable::run);
  }

  /// Evicting this authentication keeps a flood from one address from locking out the others.
  private AcceptedLogin oldestOfBusiestHost() {
    Map<String, List<AcceptedLogin>> byHost = new TreeMap<>();
    underWay.forEach(each -> byHost.computeIfAbsent(each.host(), _ -> new ArrayList<>()).add(each));
    return Collections.max(byHost.values(), Comparator.comparingInt(List::size)).getFirst();
  }
}
