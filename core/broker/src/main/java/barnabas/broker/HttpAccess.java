package barnabas.broker;

import barnabas.auth.Audit;
import barnabas.auth.ListenerSecurity;
import barnabas.auth.PasswordLogin;
import barnabas.auth.PlainServer;
import barnabas.auth.Principal;
import barnabas.auth.PrincipalRules;
import barnabas.auth.ServerExchange;
import barnabas.auth.ServerMechanism;
import barnabas.auth.UserIdentity;
import barnabas.broker.session.AuthenticationContext;
import barnabas.metadata.acl.Access;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acls;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.world.Certificate;
import barnabas.world.Loop;
import barnabas.world.Network.Address;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Authenticates and authorizes requests to a node's HTTP endpoints. A user of the Kafka listeners
/// is accepted if it has a permission on the cluster or, for SQL, on a topic. Callable from any
/// thread; it decides and answers on the quorum's loop.
public final class HttpAccess {
  private final Node node;
  private final Loop loop;
  private final AuthenticationContext authenticationContext;
  private final String listener;
  private final ListenerSecurity security;
  private final @Nullable AccessPolicy policy;

  /// @param security offers PLAIN
  public HttpAccess(Node node, String listener, ListenerSecurity security) {
    this.node = node;
    this.loop = node.ports().quorumLoop();
    this.authenticationContext = node.services().authenticationContext(loop);
    this.listener = listener;
    this.security = security;
    this.policy = AccessPolicy.of(node.settings().configs().fixed());
  }

  /// Authenticates a user, without checking permissions.
  ///
  /// @param token a name and a password, as PLAIN sends them
  /// @param audited whether a success is audited, which it is not for a session that is already
  ///   authenticated. A failure always is.
  /// @param then also gets the encoded [UserIdentity]; empty unless the verdict is ALLOWED
  public void login(Address from, byte[] token, boolean audited, BiConsumer<Verdict, String> then) {
    Consumer<UserIdentity> accepted = loggingIn(from, PlainServer.NAME, audited, then);
    Consumer<Verdict> refused = verdict -> then.accept(verdict, "");
    ServerMechanism plain = Objects.requireNonNull(security.offer(PlainServer.NAME)).mechanism();
    loop.post(
        () ->
            authenticationContext
                .logins()
                .begin(plain, security.limits(), from.host())
                .evaluate(token, step -> checked(from, step, accepted, refused)));
  }

  /// @param user as returned by [#login]
  public void toTopic(
      Address from, UserIdentity user, RequiredTopicPermission need, Consumer<Verdict> then) {
    loop.post(() -> then.accept(decideOnTopic(from, user, need)));
  }

  /// Takes a snapshot of a principal's permissions, for a request that checks many topics.
  ///
  /// @param then receives null while the node does not know its ACLs
  public void permissions(Address from, UserIdentity user, Consumer<@Nullable Permissions> then) {
    if (policy == null || policy.isSuperUser(user.principal())) {
      then.accept((_, _) -> true);
      return;
    }
    AccessPolicy rules = policy;
    loop.post(
        () -> {
          Acls acls = node.metadata().hasCaughtUp() ? node.image().acls() : null;
          then.accept(
              acls == null
                  ? null
                  : (operation, resource) ->
                      rules.decide(acls, user, from.host(), operation, resource).allowed());
        });
  }

  /// Notes in the audit log that a request lacks a permission.
  public void refused(
      Address from, UserIdentity user, String api, Operation operation, Resource resource) {
    loop.post(() -> decide(from, user, operation, resource, api));
  }

  /// Notes in the audit log that a login has failed at an identity provider.
  ///
  /// @param then called after the delay for failed logins
  public void loginFailed(Address from, String mechanism, String reason, Consumer<Verdict> then) {
    loop.post(() -> fail(who("", from), mechanism, reason, then));
  }

  /// Notes a change in the audit log.
  public void administered(Address from, String principal, String api, String change) {
    loop.post(() -> authenticationContext.audit().administered(who(principal, from), api, change));
  }

  /// As [#login], by a certificate that TLS has verified.
  public void loginByCertificate(
      Address from, Certificate certificate, boolean audited, BiConsumer<Verdict, String> then) {
    Principal principal = security.principalRules().principal(certificate);
    Consumer<Verdict> refused = verdict -> then.accept(verdict, "");
    loop.post(
        () -> {
          if (principal != null) {
            loggingIn(from, "SSL", audited, then).accept(UserIdentity.withoutGroups(principal));
          } else if (PasswordLogin.acceptsCertificates(security)) {
            fail(who("", from), "SSL", PrincipalRules.refusal(certificate.subject()), refused);
          } else {
            // Here a certificate is no attempt to log in.
            refused.accept(Verdict.UNKNOWN);
          }
        });
  }

  private Consumer<UserIdentity> loggingIn(
      Address from, String mechanism, boolean audited, BiConsumer<Verdict, String> then) {
    return user -> {
      if (audited) {
        authenticationContext
            .audit()
            .loggedIn(who(user.principal().toString(), from), mechanism, user.groups());
      }
      then.accept(Verdict.ALLOWED, user.encode());
    };
  }

  private void checked(
      Address from,
      ServerExchange.Step step,
      Consumer<UserIdentity> known,
      Consumer<Verdict> then) {
    switch (step) {
      case ServerExchange.Accepted accepted -> known.accept(authenticationContext.admit(accepted));
      case ServerExchange.Refused refused ->
          fail(who(refused.claimed(), from), PlainServer.NAME, refused.reason(), then);
      case ServerExchange.Unavailable _ -> then.accept(Verdict.UNAVAILABLE);
      case ServerExchange.Challenge _ ->
          throw new IllegalStateException("PLAIN authentication takes only one step");
    }
  }

  private void fail(Audit.Actor who, String mechanism, String reason, Consumer<Verdict> then) {
    authenticationContext.audit().loginFailed(who, mechanism, reason);
    loop.after(security.limits().failureDelayMs(), () -> then.accept(Verdict.UNKNOWN));
  }

  /// As in Kafka, who may create in the cluster may create any topic.
  private Verdict decideOnTopic(Address from, UserIdentity user, RequiredTopicPermission need) {
    if (need.operation() == Operation.CREATE
        && decide(from, user, Operation.CREATE, Resource.CLUSTER, null) == Verdict.ALLOWED) {
      return Verdict.ALLOWED;
    }
    return decide(
        from,
        user,
        need.operation(),
        Resource.topic(need.topic()),
        need.audited() ? need.api() : null);
  }

  /// @param api under which a refusal is audited; null to ask silently
  private Verdict decide(
      Address from,
      UserIdentity user,
      Operation operation,
      Resource resource,
      @Nullable String api) {
    if (policy == null || policy.isSuperUser(user.principal())) {
      return Verdict.ALLOWED;
    }
    if (!node.metadata().hasCaughtUp()) {
      return Verdict.UNAVAILABLE;
    }
    Access access = policy.decide(node.image().acls(), user, from.host(), operation, resource);
    if (access.allowed()) {
      return Verdict.ALLOWED;
    }
    if (api != null) {
      authenticationContext
          .audit()
          .refused(
              who(user.principal().toString(), from),
              api,
              operation.name(),
              resource.toString(),
              access.explanation());
    }
    return Verdict.FORBIDDEN;
  }

  private Audit.Actor who(String principal, Address from) {
    return new Audit.Actor(principal, from.toString(), listener, null);
  }

  /// A principal's permissions. Immutable, and checks without an audit event.
  public interface Permissions {
    boolean allow(Operation operation, Resource resource);
  }

  /// A topic permission that a statement needs.
  ///
  /// @param audited whether a denial is written to the audit log
  public record RequiredTopicPermission(
      String api, Operation operation, String topic, boolean audited) {}

  /// The access decision for a request.
  public enum Verdict {
    ALLOWED,
    /// Its sender has not proven who they are.
    UNKNOWN,
    FORBIDDEN,
    /// It can't be decided now.
    UNAVAILABLE
  }
}
