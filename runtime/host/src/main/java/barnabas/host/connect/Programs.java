package barnabas.host.connect;

import barnabas.host.child.Child;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The outside of the [Supervisor]: processes and the REST API's port. Used on its loop.
interface Programs {

  /// @param inUse folders by their plugins, which must stay
  Child installer(List<String> plugins, Map<String, String> inUse, Child.Listener listener)
      throws IOException;

  /// Also opens the REST API, which refuses requests until [#route].
  ///
  /// @param folders by their plugins
  Child worker(Map<String, String> folders, Child.Listener listener) throws IOException;

  /// Whether the file with the login has changed since the last worker was started.
  boolean hasNewLogin();

  /// Has requests passed on to the worker at this port, or refused if it is 0.
  void route(int port);

  /// Where the REST API is; empty if it is closed.
  String url();

  void closeRest();
}
