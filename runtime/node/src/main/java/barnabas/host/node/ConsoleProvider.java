package barnabas.host.node;

import barnabas.host.config.ListenerSetting;
import barnabas.host.http.HttpUser;
import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.jetty.JettyExchange;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The service by which a node finds the web console.
public interface ConsoleProvider {
  /// The console answers this path and those below it.
  String PATH = "/console";

  Console open(Context context) throws IOException;

  /// The objects that the console shares with the registry.
  ///
  /// @param registry also has an interface for calls within the process, in the registry's module
  record Context(
      ConsoleSettings settings,
      Admission<HttpUser> admission,
      ListenerSetting listener,
      Endpoint<JettyExchange> registry,
      @Nullable CatalogProvider tables) {}

  /// A running console.
  interface Console extends Endpoint<JettyExchange>, AutoCloseable {
    /// Whether a bug has ended it, so that it has to be replaced.
    boolean hasFailed();

    @Override
    void close();
  }
}
