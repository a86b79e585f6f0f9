package barnabas.host.connect;

import barnabas.host.child.Child;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The interface through which the [Supervisor] starts processes and opens the REST port. Used on
/// the supervisor's loop.
interface Programs {

  /// @param inUse folders by their plugins, which must stay
  Child installer(List<String> plugins, Map<String, String> inUse, Child.Listener listener)
      throws IOException;

  /// Also opens the REST API, which refuses requests until [#route].
  ///
  /// @param folders by their plugins
  Child worker(Map<String, String> folders, Child.Listener listener) throws IOException;

  /// Whether the credentials file has changed since the last worker was started.
  boolean hasNewLogin();

  /// Forwards requests to the worker at this port, or rejects them if it is 0.
  void route(int port);

  /// Where the REST API is; empty if it is closed.
  String url();

  void closeRest();
}
