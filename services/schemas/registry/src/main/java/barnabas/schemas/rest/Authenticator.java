package barnabas.schemas.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.broker.HttpAccess;
import barnabas.broker.HttpAccess.Permissions;
import barnabas.broker.HttpAccess.Verdict;
import barnabas.schemas.store.RegistryError;
import barnabas.schemas.store.RegistryRefusal;
import barnabas.http.HttpRules;
import barnabas.security.tls.CertificateNames;
import barnabas.world.Certificate;
import barnabas.world.Network.Address;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLSession;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// Authenticates requests as users of the broker, by password, bearer token or certificate.
/// Thread-safe.
public final class Authenticator {
  /// A revoked password works for this long. Checking one takes milliseconds.
  private static final Duration CACHE_TIME = Duration.ofSeconds(5);

  private static final int CACHED_MAX = 10_000;
  private static final long TIMEOUT_MS = 10_000;

  private final HttpAccess access;

  /// Only successes, so that each failure is audited and delayed.
  private final Cache<Credentials, String> principals =
      Caffeine.newBuilder()
          .expireAfterWrite(CACHE_TIME)
          .maximumSize(CACHED_MAX)
          .executor(Runnable::run)
          .build();

  private record Credentials(String host, String digest, @Nullable Certificate certificate) {}

  private record Login(Verdict verdict, String principal) {}

  public Authenticator(HttpAccess access) {
    this.access = access;
  }

  /// The sender of a request, without authentication.
  public static Address sender(Request request) {
    return new Address(
        Request.getRemoteAddr(request).replaceAll("[\\[\\]]", ""), Request.getRemotePort(request));
  }

  /// @param authorization the header, if any; else the client's certificate counts
  /// @param audited whether a success is audited
  /// @throws RegistryRefusal if the credentials are wrong, or can't be checked now
  public Caller caller(Request request, @Nullable String authorization, boolean audited) {
    Address from = sender(request);
    EndPoint.SslSessionData tls =
        request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData();
    SSLSession session = tls == null ? null : tls.sslSession();
    Certificate certificate = session == null ? null : CertificateNames.ofPeer(session);
    var credentials =
        new Credentials(
            from.host(), authorization == null ? "" : digest(authorization), certificate);
    String principal = principals.getIfPresent(credentials);
    if (principal == null) {
      principal = login(from, authorization, certificate, audited);
      principals.put(credentials, principal);
    }
    var snapshot = new CompletableFuture<@Nullable Permissions>();
    access.permissions(from, principal, snapshot::complete);
    Permissions permissions =
        snapshot.completeOnTimeout(null, TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    if (permissions == null) {
      throw unavailable();
    }
    return new Caller(from, principal, permissions, access);
  }

  private String login(
      Address from,
      @Nullable String authorization,
      @Nullable Certificate certificate,
      boolean audited) {
    var result = new CompletableFuture<Login>();
    BiConsumer<Verdict, String> done = (verdict, name) -> result.complete(new Login(verdict, name));
    if (authorization != null) {
      access.login(from, HttpRules.plainMessage(authorization), audited, done);
    } else if (certificate != null) {
      access.loginByCertificate(from, certificate, audited, done);
    } else {
      done.accept(Verdict.UNKNOWN, "");
    }
    var undecided = new Login(Verdict.UNAVAILABLE, "");
    Login login = result.completeOnTimeout(undecided, TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    return switch (login.verdict) {
      case ALLOWED -> login.principal;
      case UNAVAILABLE -> throw unavailable();
      case UNKNOWN, FORBIDDEN ->
          throw RegistryError.UNAUTHENTICATED.refusal(
              "The schema registry needs the name and password of a user of the broker.");
    };
  }

  private static RegistryRefusal unavailable() {
    return RegistryError.UNAVAILABLE.refusal(
        "Authentication and authorization are temporarily unavailable.");
  }

  /// The duration of a comparison must reveal nothing about a password.
  private static String digest(String secret) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
