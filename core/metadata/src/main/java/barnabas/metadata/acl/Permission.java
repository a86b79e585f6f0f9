package barnabas.metadata.acl;

/// The permission type of an [Acl]: allow or deny. Deny takes precedence.
public enum Permission implements Coded {
  DENY(2),
  ALLOW(3);

  private final byte code;

  Permission(int code) {
    this.code = (byte) code;
  }

  /// @throws IllegalArgumentException if none has that code
  public static Permission of(byte code) {
    return Coded.find(values(), code, "permissionType");
  }

  @Override
  public byte code() {
    return code;
  }
}
