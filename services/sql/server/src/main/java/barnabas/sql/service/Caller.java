package barnabas.sql.service;

import barnabas.sql.type.SqlRefusal;

/// The authenticated sender of a statement. Thread-safe; a permission check may block on the
/// broker.
public interface Caller {
  /// The principal of all callers if authentication is disabled.
  String ANONYMOUS = "User:ANONYMOUS";

  /// An operation on a topic, as in Kafka's ACLs.
  enum Permission {
    DESCRIBE,
    READ,
    WRITE,
    CREATE,
    DELETE,
    ALTER_CONFIGS
  }

  /// Such as `User:alice`.
  String principal();

  /// Whether its permissions depend on the groups in its token.
  default boolean hasGroups() {
    return false;
  }

  /// The IP address that ACLs see; empty without authentication.
  default String host() {
    return "";
  }

  /// Checks a permission without auditing, to filter a list.
  ///
  /// @throws SqlRefusal FORBIDDEN if the credentials are no longer valid
  boolean may(Permission right, String topic);

  /// Checks another principal's permission without auditing, as if it came from the caller's
  /// address.
  boolean otherMay(String other, Permission right, String topic);

  /// Requires a permission, and audits a denial.
  ///
  /// @throws SqlRefusal FORBIDDEN with the missing permission, or UNAVAILABLE
  void require(Permission right, String topic);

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
