package barnabas.schemas.server;

import barnabas.host.node.ConsoleSettings;
import barnabas.schemas.rest.Authenticator;
import barnabas.schemas.rest.RestHandler;
import barnabas.http.HttpRules;
import barnabas.security.tls.TlsContext;
import java.io.IOException;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// The service by which the registry's server finds the web console, whose module lies above the
/// broker's.
public interface ConsoleProvider {
  /// The console answers this path and those below it.
  String PATH = "/console";

  Console open(Context context) throws IOException;

  /// The objects that the console shares with the registry.
  ///
  /// @param authenticator null without authentication
  /// @param tls null without TLS
  record Context(
      ConsoleSettings settings,
      HttpRules rules,
      @Nullable Authenticator authenticator,
      @Nullable TlsContext tls,
      RestHandler registry) {}

  /// A running console. Its handler may block.
  interface Console extends Request.Handler, AutoCloseable {
    /// Whether a bug has ended it, so that it has to be replaced.
    boolean hasFailed();

    @Override
    void close();
  }
}
