package barnabas.sql.service;

/// Who sends a statement. Any thread may ask it, and may have to wait for the broker.
public interface Caller {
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

  /// Has a refusal audited.
  ///
  /// @throws SqlRefusal FORBIDDEN with the right that is missing, or UNAVAILABLE
  void require(Right right, String topic);

  /// Notes in the audit log that the catalogue was changed.
  void changed(String what);
}
