package barnabas.broker;

import barnabas.auth.Audit;
import barnabas.auth.ListenerSecurity;
import barnabas.auth.PlainServer;
import barnabas.auth.Principal;
import barnabas.auth.PrincipalRules;
import barnabas.auth.ServerExchange;
import barnabas.auth.ServerMechanism;
import barnabas.broker.session.Reception;
import barnabas.metadata.acl.Access;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.world.Loop;
import barnabas.world.Network.Address;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides who may use a node's HTTP endpoints: the users of its listeners, if they have a right on
/// the cluster. Callable anywhere; it decides and answers on the quorum's loop.
public final class HttpAccess {
  private final Node node;
  private final Loop loop;
  private final Reception reception;
  private final String listener;
  private final ListenerSecurity security;
  private final @Nullable AccessPolicy policy;

  /// @param security offers PLAIN
  public HttpAccess(Node node, String listener, ListenerSecurity security) {
    this.node = node;
    this.loop = node.world().quorumLoop();
    this.reception = node.reception(loop);
    this.listener = listener;
    this.security = security;
    this.policy = AccessPolicy.of(node.settings().configs().fixed());
  }

  /// @param token a name and a password, as PLAIN sends them
  public void byPassword(Address from, byte[] token, Need need, Consumer<Verdict> then) {
    ServerMechanism plain = Objects.requireNonNull(security.offer(PlainServer.NAME)).mechanism();
    loop.post(
        () ->
            reception
                .logins()
                .begin(plain, security.limits(), from.host())
                .evaluate(token, step -> checked(from, step, need, then)));
  }

  /// @param subject of a certificate that TLS has verified
  public void byCertificate(Address from, String subject, Need need, Consumer<Verdict> then) {
    Principal principal = security.principalRules().principal(subject);
    if (principal == null) {
      loop.post(() -> fail(who("", from), "SSL", PrincipalRules.refusal(subject), then));
    } else {
      loop.post(() -> then.accept(authorize(from, principal.toString(), need)));
    }
  }

  private void checked(Address from, ServerExchange.Step step, Need need, Consumer<Verdict> then) {
    switch (step) {
      case ServerExchange.Accepted accepted ->
          then.accept(authorize(from, accepted.principal().toString(), need));
      case ServerExchange.Refused refused ->
          fail(who(refused.claimed(), from), PlainServer.NAME, refused.reason(), then);
      case ServerExchange.Unavailable _ -> then.accept(Verdict.UNAVAILABLE);
      case ServerExchange.Challenge _ -> throw new IllegalStateException("PLAIN has one step");
    }
  }

  private void fail(Audit.Who who, String mechanism, String reason, Consumer<Verdict> then) {
    reception.audit().loginFailed(who, mechanism, reason);
    loop.after(security.limits().failureDelayMs(), () -> then.accept(Verdict.UNKNOWN));
  }

  private Verdict authorize(Address from, String principal, Need need) {
    Verdict verdict = decide(from, principal, need);
    String change = need.change();
    if (verdict == Verdict.ALLOWED && change != null) {
      reception.audit().administered(who(principal, from), need.api(), change);
    }
    return verdict;
  }

  private Verdict decide(Address from, String principal, Need need) {
    if (policy == null || policy.superUsers().contains(principal)) {
      return Verdict.ALLOWED;
    }
    if (!node.metadata().hasCaughtUp()) {
      return Verdict.UNAVAILABLE;
    }
    Access access =
        policy.decide(
            node.image().acls(), principal, from.host(), need.operation(), Resource.CLUSTER);
    if (access.allowed()) {
      return Verdict.ALLOWED;
    }
    reception
        .audit()
        .refused(
            who(principal, from),
            need.api(),
            need.operation().name(),
            Resource.CLUSTER.toString(),
            access.explanation());
    return Verdict.FORBIDDEN;
  }

  private Audit.Who who(String principal, Address from) {
    return new Audit.Who(principal, from.toString(), listener, null);
  }

  /// What a request needs.
  ///
  /// @param api its name in the audit log
  /// @param operation on the cluster
  /// @param change what it asks for, without secrets; null if it changes nothing
  public record Need(String api, Operation operation, @Nullable String change) {
    public static final Need METRICS = new Need("Metrics", Operation.DESCRIBE, null);
  }

  /// What becomes of a request.
  public enum Verdict {
    ALLOWED,
    /// Its sender has not proven who they are.
    UNKNOWN,
    FORBIDDEN,
    /// It can't be decided now.
    UNAVAILABLE
  }
}
