package barnabas.link;

import barnabas.auth.Audit;
import barnabas.auth.Bytes;
import barnabas.auth.ListenerSecurity;
import barnabas.auth.Principal;
import barnabas.auth.PrincipalRules;
import barnabas.auth.SecurityProtocol;
import barnabas.auth.ServerExchange;
import barnabas.auth.ServerLogin;
import barnabas.auth.UserIdentity;
import barnabas.world.Certificate;
import barnabas.world.ConnectionHandler;
import barnabas.world.Disconnect;
import barnabas.world.Loop;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The accepting side of authentication between nodes: determines the peer's principal, and creates
/// a link if that principal may act as a node. Other peers learn nothing about the cluster. Owned
/// by the connection's loop.
final class AcceptedLogin extends LoginPhase {
  /// The interval at which a link that was admitted by metadata is checked again.
  static final long REVIEW_MS = 5_000;

  private final NodeAuthenticator gate;
  private final ListenerSecurity security;
  private String mechanism;
  private @Nullable ServerLogin login;
  private @Nullable ConnectionHandler link;
  private Loop.Timer timer = Loop.Timer.NONE;
  private List<String> groups = List.of();
  private boolean refused;

  AcceptedLogin(NodeAuthenticator gate) {
    super(gate.loop(), gate.security().limits(), true);
    this.gate = gate;
    this.security = gate.security();
    this.mechanism = security.protocol().name();
  }

  String host() {
    return connection().remote().host();
  }

  @Override
  void begin() {
    gate.enter(this);
    if (security.protocol() == SecurityProtocol.PLAINTEXT) {
      admitIfNode(Principal.ANONYMOUS, null);
    }
  }

  @Override
  void take(Handshake step) {
    if (refused) {
      return;
    }
    if (!(step instanceof Login next)) {
      failOpenly("this listener requires authentication; its protocol is " + security.protocol());
    } else if (login != null) {
      login.evaluate(Bytes.copy(next.token()), this::proceed);
    } else if (!security.protocol().hasSasl() && next.mechanism().isEmpty()) {
      takeCertificate();
    } else {
      beginSasl(next);
    }
  }

  @Override
  void abort(String reason) {
    if (!refused) {
      gate.audit().loginFailed(who(""), mechanism, reason);
    }
    close(reason);
  }

  @Override
  void ended(Disconnect reason) {
    gate.leave(this);
    if (login != null) {
      login.close();
    }
    timer.cancel();
    if (link != null) {
      link.closed(reason);
    }
  }

  private void takeCertificate() {
    Certificate certificate = connection().peerCertificate();
    Principal principal = gate.principalOf(certificate);
    if (principal == null) {
      failOpenly(PrincipalRules.refusal(Objects.requireNonNull(certificate).subject()));
    } else {
      loggedIn(principal, new byte[0]);
    }
  }

  private void beginSasl(Login first) {
    ListenerSecurity.EnabledMechanism offer = security.offer(first.mechanism());
    if (offer == null) {
      failOpenly("the SASL mechanisms of this listener are " + security.mechanismNames());
      return;
    }
    mechanism = first.mechanism();
    // The message is not kept: its tagged fields can take many times their bytes.
    byte[] token = Bytes.copy(first.token());
    gate.beginLogin(
        this,
        offer.mechanism(),
        begun -> {
          login = begun;
          begun.evaluate(token, this::proceed);
        });
  }

  private void proceed(ServerExchange.Step step) {
    switch (step) {
      case ServerExchange.Challenge challenge -> send(challenge.token());
      case ServerExchange.Accepted accepted -> {
        groups = accepted.identity().groups();
        loggedIn(accepted.principal(), accepted.token());
      }
      case ServerExchange.Unavailable unavailable -> abort(unavailable.reason());
      case ServerExchange.Refused refusal -> {
        gate.audit().loginFailed(who(refusal.claimed()), mechanism, refusal.reason());
        refuse("invalid credentials for " + mechanism);
      }
    }
  }

  private void loggedIn(Principal principal, byte[] lastToken) {
    gate.audit().loggedIn(who(principal.toString()), mechanism, groups);
    admitIfNode(principal, lastToken);
  }

  /// @param lastToken null on a plaintext listener, where the peer expects none
  private void admitIfNode(Principal principal, byte @Nullable [] lastToken) {
    if (!gate.isNodeBySettings(principal)) {
      if (!isNodeByPermission(principal)) {
        refuse(auditNoNode(principal));
        return;
      }
      reviewLater(principal);
    }
    if (lastToken != null) {
      send(lastToken);
    }
    link = gate.admit(this);
    handOver(link);
  }

  private boolean isNodeByPermission(Principal principal) {
    return gate.isNodeByPermission(
        new UserIdentity(principal, groups), connection().peerCertificate(), host());
  }

  private void reviewLater(Principal principal) {
    timer = gate.loop().after(REVIEW_MS, () -> review(principal));
  }

  private void review(Principal principal) {
    if (isNodeByPermission(principal)) {
      reviewLater(principal);
    } else {
      close(auditNoNode(principal));
    }
  }

  /// @return the reason
  private String auditNoNode(Principal principal) {
    String reason =
        principal.name().isEmpty()
            ? "a certificate without a subject may not act as a node; if it is one, "
                + PrincipalRules.NAME_BY_RULE
                + ", and add that to super.users"
            : principal + " may not act as a node; if it is one, add it to super.users";
    gate.audit()
        .refused(
            who(principal.toString()), "Link", "CLUSTER_ACTION", "CLUSTER:kafka-cluster", reason);
    return reason;
  }

  /// Fails the authentication with a reason that is safe to send to the peer.
  private void failOpenly(String reason) {
    gate.audit().loginFailed(who(""), mechanism, reason);
    refuse(reason);
  }

  /// Does not close, which would discard the queued reason. The peer or the deadline closes the
  /// connection.
  private void refuse(String clientMessage) {
    refused = true;
    Unwelcome answer = Unwelcome.DEFAULT.withReason(clientMessage);
    timer = gate.loop().after(security.limits().failureDelayMs(), () -> say(answer));
  }

  private void send(byte[] token) {
    say(new Challenge(ByteBuffer.wrap(token)));
  }

  private Audit.Actor who(String principal) {
    return new Audit.Actor(principal, connection().remote().toString(), gate.listener(), null);
  }
}
