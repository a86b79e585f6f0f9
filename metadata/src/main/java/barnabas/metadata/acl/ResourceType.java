package barnabas.metadata.acl;

/// The kinds of resources. ACLs for delegation tokens and users are stored, but no API asks for
/// them.
public enum ResourceType implements Coded {
  TOPIC(2),
  GROUP(3),
  CLUSTER(4),
  TRANSACTIONAL_ID(5),
  DELEGATION_TOKEN(6),
  USER(7);

  private final byte code;

  ResourceType(int code) {
    this.code = (byte) code;
  }

  /// @throws IllegalArgumentException if none has that code
  public static ResourceType of(byte code) {
    return Coded.find(values(), code, "resourceType");
  }

  @Override
  public byte code() {
    return code;
  }
}
