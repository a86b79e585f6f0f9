package barnabas.connect;

/// The names in what a broker tells its SQL server at the start, beside those of [Parent].
public final class SqlOrders {
  /// Option: the release that runs.
  public static final String RELEASE = "release";

  /// Option: whether clients must log in.
  public static final String LOGINS = "logins";

  /// Option: whether their rights are checked.
  public static final String ACLS = "acls";

  /// Where to listen for the REST API; also the key of that setting.
  public static final String REST = "sql.listener";

  /// Where to listen for PostgreSQL's protocol, if at all; also the key of that setting.
  public static final String POSTGRES = "sql.postgres.listener";

  /// In front of a setting of the server's own clients.
  public static final String CLIENT = "client:";

  /// In front of one of Kafka's `ssl.` keys for the listeners. Without any they have no TLS.
  public static final String TLS = "tls:";

  /// In front of a setting of Flink.
  public static final String FLINK = "flink:";

  private SqlOrders() {}
}
