package barnabas.host.sql;

import barnabas.connect.Message;
import barnabas.host.child.Child;

/// The outside of the [SqlSupervisor]. Used on its loop.
interface Program extends Child.Starter {

  /// Where clients reach the process that was started last, and has said this.
  Places places(Message ready);

  /// Whether the file with the login has changed since the last process was started.
  boolean hasNewLogin();

  /// Has a question about a login or a right decided, and the answer told to the child.
  ///
  /// @return false if it is no such question
  boolean answer(Message question, Child child);

  /// @param postgres `host:port`; empty if it is off
  record Places(String url, String postgres) {
    static final Places NONE = new Places("", "");
  }
}
