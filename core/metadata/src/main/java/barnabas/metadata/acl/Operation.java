package barnabas.metadata.acl;

/// An ACL operation on a [Resource] (KIP-140, KIP-373, KIP-939).
public enum Operation implements Coded {
  /// In an ACL: every operation.
  ALL(2),
  READ(3),
  WRITE(4),
  CREATE(5),
  DELETE(6),
  ALTER(7),
  DESCRIBE(8),
  CLUSTER_ACTION(9),
  DESCRIBE_CONFIGS(10),
  ALTER_CONFIGS(11),
  IDEMPOTENT_WRITE(12),
  CREATE_TOKENS(13),
  DESCRIBE_TOKENS(14),
  TWO_PHASE_COMMIT(15);

  private final byte code;

  Operation(int code) {
    this.code = (byte) code;
  }

  /// @throws IllegalArgumentException if none has that code
  public static Operation of(byte code) {
    return Coded.find(values(), code, "operation");
  }

  @Override
  public byte code() {
    return code;
  }

  /// Its bit in a field of authorized operations (KIP-430).
  public int bit() {
    return 1 << code;
  }

  /// Whether allowing this operation also allows the other. A denial implies nothing.
  boolean implies(Operation other) {
    return other == DESCRIBE
        ? this == READ || this == WRITE || this == DELETE || this == ALTER
        : other == DESCRIBE_CONFIGS && this == ALTER_CONFIGS;
  }
}
