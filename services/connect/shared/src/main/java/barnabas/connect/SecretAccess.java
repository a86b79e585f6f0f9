package barnabas.connect;

/// The request header by which a broker tells its worker whether the user may see secrets.
public final class SecretAccess {
  /// `true` or `false`.
  public static final String HEADER = "X-Barnabas-Shows-Secrets";

  private SecretAccess() {}
}
