package barnabas.copy.cluster;

/// The causes of failures and warnings for which a user has something to decide or to do. The
/// library states the fact, and the command adds the advice, since only the command knows its
/// options.
public enum Cause {
  INTERRUPTED,
}
