package barnabas.wire;

/// The names of SQL's own topics and groups (docs/format/sql.md), which brokers and backups know
/// too.
public final class SqlNames {
  public static final String CATALOG = "_barnabas_sql";
  public static final String PROGRESS = CATALOG + "_progress";
  public static final String SERVERS = CATALOG + "_servers";
  public static final String CHECKPOINTS_PREFIX = CATALOG + "_checkpoints_";
  public static final String GROUP_PREFIX = CATALOG + "_";

  private SqlNames() {}
}
