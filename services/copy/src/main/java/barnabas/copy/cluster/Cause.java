package barnabas.copy.cluster;

/// The causes of failures and warnings for which a user has something to decide or to do. The
/// library states the fact, and the command adds the advice, since only the command knows its
/// options.
public enum Cause {
  INTERRUPTED,
  COPY_STOPPED,
  COPY_BEYOND_END,
  COPY_OPEN_TRANSACTION,
  COPY_CHANGED,
  COPY_GAP,
  COPY_OTHER_TARGET,
  COPY_OTHER_RECORDS,
  COPY_APPEND_TIME,
  COPY_EXPIRED,
  COPY_PARTITIONER,
  COPY_REFUSED,
  COPY_GROUPS,
}
