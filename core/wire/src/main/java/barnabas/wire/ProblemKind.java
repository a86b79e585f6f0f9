package barnabas.wire;

import java.util.Locale;

/// The kinds of [Problem], most severe first. A kind's [#word] is a label of a metric and a field
/// of JSON, so it never changes. A test checks the manual against this list.
public enum ProblemKind {
  NO_QUORUM,
  BROKERS_DISCONNECTED,
  DISK_OFFLINE,
  DISK_FULL,
  REPLICA_UNREADABLE,
  RECORDS_LOST,
  PARTITIONS_OFFLINE,
  UNDER_MIN_ISR,
  PARTITIONS_PENDING,
  STANDBY_CHANGE_STUCK,
  CERTIFICATE_EXPIRED,
  STORE_MISSING,
  STORE_UNREADABLE,
  STORE_NOT_OWNED,
  REMOTE_OBJECT_DAMAGED,
  TRANSACTION_HANGING,
  HOLD_EXCEEDED,
  HOLD_ENDANGERED,
  HOLD_LACKS_SPACE,
  GROUP_ENDANGERED,
  NODE_DOWN,
  NODE_UNREACHABLE,
  VOTER_MISSING,
  QUORUM_AT_MINIMUM,
  REPLICAS_BEHIND,
  AT_MIN_ISR,
  DISK_FILLING,
  INSTALLATION,
  STANDBY_BEHIND,
  STANDBY_WITHOUT_POINT,
  STANDBY_INCOMPLETE,
  IMPORT_UNFINISHED,
  UPLOADS_DELAYED,
  STATE_UPLOAD_FAILING,
  SERVICE_DOWN,
  TABLE_STOPPED,
  TABLE_REJECTING,
  TABLE_VALUES_SUSPECT,
  PLUGIN_MISSING,
  CONNECTOR_FAILING,
  CONNECTOR_SKIPPING,
  QUERY_FAILED,
  QUERY_SKIPPING,
  DEAD_LETTERS_WAITING,
  GROUP_LOST_RECORDS,
  HOLD_WITHOUT_OFFSET,
  HOLD_UNWATCHED,
  BACKUP_OVERDUE,
  CERTIFICATE_EXPIRING,
  LEADERS_NOT_PREFERRED,
  /// A kind that only a later release knows.
  OTHER;

  public static ProblemKind of(String word) {
    for (ProblemKind kind : values()) {
      if (kind.word().equals(word)) {
        return kind;
      }
    }
    return OTHER;
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Whether clients fail or records are at risk, so that someone should be paged.
  public boolean isCritical() {
    return compareTo(GROUP_ENDANGERED) <= 0;
  }

  public String severity() {
    return isCritical() ? "critical" : "warning";
  }

  /// Whether the subject is the name of a topic, which only those may see who may describe it.
  public boolean isOfTopic() {
    return switch (this) {
      case REPLICA_UNREADABLE,
          RECORDS_LOST,
          PARTITIONS_PENDING,
          STORE_UNREADABLE,
          REMOTE_OBJECT_DAMAGED,
          UPLOADS_DELAYED,
          GROUP_LOST_RECORDS,
          HOLD_EXCEEDED,
          HOLD_ENDANGERED,
          HOLD_LACKS_SPACE,
          HOLD_WITHOUT_OFFSET,
          HOLD_UNWATCHED,
          TRANSACTION_HANGING,
          DEAD_LETTERS_WAITING,
          TABLE_STOPPED,
          TABLE_REJECTING,
          TABLE_VALUES_SUSPECT ->
          true;
      default -> false;
    };
  }

  /// Whether the cause can quote a record. It then needs a permission of its own, and is in no
  /// support bundle.
  public boolean quotesRecords() {
    return switch (this) {
      case TABLE_STOPPED,
          TABLE_REJECTING,
          TABLE_VALUES_SUSPECT,
          CONNECTOR_FAILING,
          QUERY_FAILED,
          QUERY_SKIPPING,
          OTHER ->
          true;
      default -> false;
    };
  }
}
