package barnabas.host.sql;

import barnabas.host.child.Child;
import barnabas.process.Message;

/// The interface through which the [SqlSupervisor] starts the SQL server and answers its requests.
/// Used on the supervisor's loop.
interface Program extends Child.Starter {

  /// The client addresses of the latest process, from its READY message.
  Places places(Message ready);

  /// The reason to restart the running process; empty if there is none.
  String whyOutdated();

  /// Handles an authentication or authorization request and replies to the child.
  ///
  /// @return false if the message is not such a request
  boolean answer(Message question, Child child);

  /// The addresses of the SQL server.
  ///
  /// @param postgres `host:port`; empty if it is off
  record Places(String url, String postgres) {
    static final Places NONE = new Places("", "");
  }
}
