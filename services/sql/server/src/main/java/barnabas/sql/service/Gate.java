package barnabas.sql.service;

import java.net.InetSocketAddress;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// TLS and logins of one listener, by the broker's users and rules. Any thread may use it.
public interface Gate {
  /// Null without TLS. It follows new certificates by itself.
  @Nullable SSLContext tls();

  /// For each `SSLEngine` of [#tls].
  SSLParameters tlsParameters();

  boolean needsLogin();

  /// Waits for the broker's verdict, or remembers it for some seconds. Without [#needsLogin], user
  /// and password don't count.
  ///
  /// @return null if they are wrong
  /// @throws SqlRefusal UNAVAILABLE
  @Nullable Caller login(InetSocketAddress from, String user, String password);

  /// As [#login], by the client's certificate.
  ///
  /// @return null if there is none, or the listener takes no principal from it
  default @Nullable Caller login(InetSocketAddress from, SSLSession session) {
    return null;
  }
}
