package barnabas.http;

import barnabas.security.tls.CertificateNames;
import barnabas.world.Certificate;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Admits the requests of an endpoint by their origin, host and credentials. Thread-safe.
///
/// @param knownHost one of the [HttpRules] for the `Host` header
public record Admission<U>(Predicate<Exchange> knownHost, Users<U> users) {

  /// The users of a listener.
  public interface Users<U> extends CredentialCheck<U> {
    /// If not, any credentials log in as the anonymous user.
    boolean needsLogin();

    /// Whether a password is not even checked without a client certificate.
    default boolean needsCertificate() {
      return false;
    }
  }

  /// Refuses a request that any web page could have made a browser send.
  ///
  /// @param jsonTypes prefixes of the endpoint's JSON content types, in lower case
  public void refuseWebPages(Exchange exchange, String... jsonTypes) {
    if (HttpRules.isCrossSitePost(exchange.method(), exchange, jsonTypes)) {
      throw new HttpError(403, "A POST from a web page needs the content type application/json.");
    }
    refuseUnknownHost(exchange);
  }

  /// For an endpoint that takes no POST, or has a stricter rule for the origin.
  public void refuseUnknownHost(Exchange exchange) {
    if (!users.needsLogin() && !knownHost.test(exchange)) {
      throw new HttpError(
          403,
          "Unknown Host; ask by address, as localhost or by a host name of this listener, or add the name to http.allowed.hosts.");
    }
  }

  /// The sender of a request.
  ///
  /// @throws HttpError 401 with the message
  public U authenticate(Exchange exchange, String realm, String message) {
    U user = login(exchange, exchange.header("Authorization"), true);
    if (user == null) {
      exchange.setHeader("WWW-Authenticate", challenge(realm));
      throw new HttpError(401, message);
    }
    return user;
  }

  /// Null if the credentials are missing or wrong.
  ///
  /// @param authorization the value of that header; without one, the client's certificate counts
  /// @param audited whether a success is audited
  public @Nullable U login(Exchange exchange, @Nullable String authorization, boolean audited) {
    if (!users.needsLogin()) {
      return users.login(exchange.peer(), Credentials.NONE, false);
    } else if (authorization != null) {
      return exchange.attemptLogin(
          () ->
              users.needsCertificate() && certificate(exchange) == null
                  ? null
                  : users.login(exchange.peer(), Credentials.parse(authorization), audited));
    }
    Certificate certificate = certificate(exchange);
    return certificate == null
        ? null
        : users.login(exchange.peer(), Credentials.of(certificate), audited);
  }

  /// The value of `WWW-Authenticate` that asks for a name and a password.
  public static String challenge(String realm) {
    return "Basic realm=\"" + realm + "\", charset=\"UTF-8\"";
  }

  private static @Nullable Certificate certificate(Exchange exchange) {
    SSLSession session = exchange.tlsSession();
    return session == null ? null : CertificateNames.ofPeer(session);
  }
}
