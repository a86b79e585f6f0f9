package barnabas.metadata.acl;

/// The way in which a [ResourcePattern] matches resource names (KIP-290).
public enum PatternType implements Coded {
  /// That name, or every name if it is `*`.
  LITERAL(3),
  /// All names that begin with it.
  PREFIXED(4);

  private final byte code;

  PatternType(int code) {
    this.code = (byte) code;
  }

  /// @throws IllegalArgumentException if none has that code
  public static PatternType of(byte code) {
    return Coded.find(values(), code, "patternType");
  }

  @Override
  public byte code() {
    return code;
  }
}
