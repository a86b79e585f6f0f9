package barnabas.host.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.Principal;
import barnabas.auth.UserIdentity;
import barnabas.broker.HttpAccess;
import barnabas.broker.HttpAccess.Permissions;
import barnabas.broker.HttpAccess.Verdict;
import barnabas.broker.Node;
import barnabas.host.config.ListenerSetting;
import barnabas.http.Admission;
import barnabas.http.CredentialCheck;
import barnabas.http.Credentials;
import barnabas.http.HttpError;
import barnabas.http.LoginCache;
import barnabas.security.ServerSecurity;
import barnabas.security.tls.TlsContext;
import barnabas.world.Certificate;
import barnabas.world.Network.Address;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The TLS and the users of an HTTP listener in the broker's process. Shared by its threads.
///
/// @param check null without authentication
public record HttpGuard(@Nullable TlsContext tls, @Nullable CredentialCheck<HttpUser> check)
    implements Admission.Users<HttpUser> {
  public static final HttpGuard OPEN = new HttpGuard(null, null);

  private static final long VERDICT_TIMEOUT_MS = 10_000;

  private record Login(Verdict verdict, String principal) {}

  /// Checks the credentials of each request, and so audits only failures.
  public static HttpGuard of(ListenerSetting listener, Node node) {
    return of(listener, node, broker -> (from, given, _) -> broker.login(from, given, false));
  }

  /// Caches logins, and audits them.
  public static HttpGuard caching(ListenerSetting listener, Node node) {
    return of(listener, node, broker -> new LoginCache(broker, System::nanoTime));
  }

  /// Has the node check credentials, without waiting.
  public static void ask(
      HttpAccess access,
      Address from,
      Credentials given,
      boolean audited,
      BiConsumer<Verdict, String> then) {
    if (given.certificate() instanceof Certificate certificate) {
      access.loginByCertificate(from, certificate, audited, then);
    } else {
      String plain = "\0" + given.user() + "\0" + given.password().reveal();
      access.login(from, plain.getBytes(UTF_8), audited, then);
    }
  }

  @Override
  public boolean needsLogin() {
    return check != null;
  }

  @Override
  public boolean needsCertificate() {
    return tls != null && tls.requiresClientCertificate();
  }

  @Override
  public @Nullable HttpUser login(InetSocketAddress from, Credentials given, boolean audited) {
    return check == null
        ? new HttpUser(
            address(from), UserIdentity.withoutGroups(Principal.ANONYMOUS), (_, _) -> true, null)
        : check.login(from, given, audited);
  }

  private static HttpGuard of(
      ListenerSetting listener, Node node, UnaryOperator<CredentialCheck<String>> policy) {
    ServerSecurity security = listener.security();
    if (security == null) {
      return OPEN;
    }
    var access = new HttpAccess(node, listener.name(), security.sessions());
    CredentialCheck<String> principals =
        policy.apply((from, given, audited) -> principal(access, address(from), given, audited));
    return new HttpGuard(
        security.tls(),
        (from, given, audited) -> {
          String principal = principals.login(from, given, audited);
          return principal == null
              ? null
              : user(access, address(from), UserIdentity.decode(principal));
        });
  }

  private static @Nullable String principal(
      HttpAccess access, Address from, Credentials given, boolean audited) {
    var result = new CompletableFuture<@Nullable Login>();
    ask(
        access,
        from,
        given,
        audited,
        (verdict, name) ->
            result.complete(verdict == Verdict.UNAVAILABLE ? null : new Login(verdict, name)));
    Login login = await(result);
    return login.verdict == Verdict.ALLOWED ? login.principal : null;
  }

  private static HttpUser user(HttpAccess access, Address from, UserIdentity identity) {
    var snapshot = new CompletableFuture<@Nullable Permissions>();
    access.permissions(from, identity, snapshot::complete);
    return new HttpUser(from, identity, await(snapshot), access);
  }

  /// @param answer null if the node can't decide
  private static <T> T await(CompletableFuture<@Nullable T> answer) {
    T value = answer.completeOnTimeout(null, VERDICT_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    if (value == null) {
      throw new HttpError(503, "Authentication and authorization are temporarily unavailable.");
    }
    return value;
  }

  public static Address address(InetSocketAddress peer) {
    return new Address(peer.getAddress().getHostAddress(), peer.getPort());
  }
}
