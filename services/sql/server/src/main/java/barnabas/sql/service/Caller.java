package barnabas.sql.service;

import barnabas.sql.type.SqlRefusal;

/// Who sends a statement. Any thread may ask it, and may have to wait for the broker.
public interface Caller {
  /// The principal of everybody where there are no logins.
  String ANONYMOUS = "User:ANONYMOUS";

  /// As in Kafka's ACLs.
  enum Right {
    DESCRIBE,
    READ,
    WRITE,
    CREATE,
    DELETE
  }

  /// Such as `User:alice`.
  String principal();

  /// Asks silently, to filter a list.
  ///
  /// @throws SqlRefusal FORBIDDEN if the login no longer holds
  boolean may(Right right, String topic);

  /// Asks silently for another principal, as if that came from the caller's address.
  boolean otherMay(String other, Right right, String topic);

  /// Has a refusal audited.
  ///
  /// @throws SqlRefusal FORBIDDEN with the right that is missing, or UNAVAILABLE
  void require(Right right, String topic);

  /// Notes in the audit log that the catalogue or a topic was changed.
  void changed(String what);

  /// Makes a change, and notes it in the audit log with its outcome.
  ///
  /// @param action such as `delete topic orders`
  default void audited(String action, Runnable change) {
    try {
      change.run();
    } catch (SqlRefusal e) {
      changed(e.kind() + ": " + action + ": " + e.getMessage());
      throw e;
    }
    changed("done: " + action);
  }
}
