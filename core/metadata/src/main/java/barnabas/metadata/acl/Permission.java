package barnabas.metadata.acl;

/// Whether an [Acl] forbids or grants. A denial wins.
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
