package barnabas.sql.server;

import barnabas.auth.Principal;
import barnabas.auth.UserIdentity;
import barnabas.http.Credentials;
import barnabas.process.Pipe;
import barnabas.security.tls.TlsContext;
import barnabas.sql.service.Authenticator;
import barnabas.sql.service.Caller;
import barnabas.sql.service.Caller.Permission;
import barnabas.sql.service.OwnerPermissions;
import barnabas.sql.type.SqlRefusal;
import barnabas.world.Certificate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// An [Authenticator] that delegates authentication and authorization to the broker. It sends no
/// requests if the broker has both disabled. Shared by all threads.
final class BrokerGate implements Authenticator, OwnerPermissions {
  private static final Caller ANYBODY = new Anybody();

  /// Kafka's.
  private static final int TOPIC_LETTERS_MAX = 249;

  private static final int TOKEN_LENGTH_MAX = 16 << 10;

  private final @Nullable TlsContext tls;
  private final AuthCache broker;
  private final boolean needsLogin;
  private final boolean hasAcls;

  BrokerGate(@Nullable TlsContext tls, AuthCache broker, boolean needsLogin, boolean hasAcls) {
    this.tls = tls;
    this.broker = broker;
    this.needsLogin = needsLogin || hasAcls;
    this.hasAcls = hasAcls;
  }

  @Override
  public @Nullable TlsContext tls() {
    return tls;
  }

  @Override
  public boolean needsLogin() {
    return needsLogin;
  }

  @Override
  public @Nullable Caller login(InetSocketAddress from, String user, String password) {
    if (!needsLogin) {
      return ANYBODY;
    }
    // The characters of a token need no escapes on the way to the broker.
    boolean token = password.length() <= TOKEN_LENGTH_MAX && password.matches("[\\w.-]*");
    if (user.length() + (token ? password.length() / 9 : password.length()) > Pipe.LETTERS_MAX) {
      return null;
    }
    return login(from, Credentials.of(user, password));
  }

  @Override
  public @Nullable Caller login(InetSocketAddress from, Certificate certificate) {
    return String.join(" ", AuthCache.names(certificate)).length() > Pipe.LETTERS_MAX
        ? null
        : login(from, Credentials.of(certificate));
  }

  @Override
  public boolean allow(String principal, String host, Permission right, String topic) {
    InetAddress address =
        host.isEmpty() ? InetAddress.getLoopbackAddress() : InetAddress.ofLiteral(host);
    String identity = UserIdentity.delegatedBy(Principal.parse(principal)).encode();
    return !hasAcls || broker.may(new InetSocketAddress(address, 0), identity, right, topic);
  }

  private @Nullable Caller login(InetSocketAddress from, Credentials given) {
    String principal = broker.login(from, given, true);
    return principal == null ? null : new User(from, principal, given);
  }

  /// An authenticated user. It keeps the password, because only the broker can check that it is
  /// still valid.
  private final class User implements Caller {
    private final InetSocketAddress from;
    private final String principal;

    /// The encoded [UserIdentity], by which the broker decides and decisions are cached.
    private final String identity;

    private final Credentials given;

    /// Permanent, so that the audit log has one failed authentication instead of one per check.
    private volatile boolean withdrawn;

    User(InetSocketAddress from, String identity, Credentials given) {
      this.from = from;
      this.identity = identity;
      this.principal = UserIdentity.decode(identity).principal().toString();
      this.given = given;
    }

    @Override
    public String principal() {
      return principal;
    }

    @Override
    public boolean hasGroups() {
      return !identity.equals(principal);
    }

    /// Without an IPv6 scope, which another machine may not know.
    @Override
    public String host() {
      return from.getAddress().getHostAddress().replaceFirst("%.*", "");
    }

    @Override
    public boolean may(Permission right, String topic) {
      return otherMay(identity, right, topic);
    }

    @Override
    public boolean otherMay(String other, Permission right, String topic) {
      requireLogin();
      return !hasAcls
          || (topic.length() <= TOPIC_LETTERS_MAX && broker.may(from, other, right, topic));
    }

    @Override
    public void require(Permission right, String topic) {
      requireLogin();
      if (topic.length() > TOPIC_LETTERS_MAX) {
        throw SqlRefusal.invalid("A topic name has at most " + TOPIC_LETTERS_MAX + " characters.");
      }
      if (hasAcls && !broker.mayElseAudited(from, identity, right, topic)) {
        throw SqlRefusal.forbidden(
            "%s lacks the permission %s on the topic %s.".formatted(principal, right, topic));
      }
    }

    @Override
    public void changed(String what) {
      broker.changed(from, principal, what);
    }

    private void requireLogin() {
      if (withdrawn || !identity.equals(broker.login(from, given, false))) {
        withdrawn = true;
        throw SqlRefusal.forbidden(
            "The credentials of %s are no longer valid. Connect again.".formatted(principal));
      }
    }
  }

  private record Anybody() implements Caller {
    @Override
    public String principal() {
      return ANONYMOUS;
    }

    @Override
    public boolean otherMay(String other, Permission right, String topic) {
      return true;
    }

    @Override
    public boolean may(Permission right, String topic) {
      return true;
    }

    @Override
    public void require(Permission right, String topic) {}

    @Override
    public void changed(String what) {}
  }
}
