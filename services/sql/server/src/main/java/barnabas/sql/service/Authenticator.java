package barnabas.sql.service;

import barnabas.security.tls.TlsContext;
import barnabas.world.Certificate;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// The TLS and authentication of one listener, based on the broker's users and ACLs. Thread-safe.
public interface Authenticator {
  /// Null without TLS. It follows new certificates by itself.
  @Nullable TlsContext tls();

  boolean needsLogin();

  /// Authenticates with the broker, caching the result for a few seconds. Unless it [#needsLogin],
  /// user and password are ignored.
  ///
  /// @return null if the credentials are wrong
  /// @throws SqlRefusal UNAVAILABLE
  @Nullable Caller login(InetSocketAddress from, String user, String password);

  /// As [#login], by the client's certificate.
  ///
  /// @return null if the listener takes no principal from it
  default @Nullable Caller login(InetSocketAddress from, Certificate certificate) {
    return null;
  }
}
