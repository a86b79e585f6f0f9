package barnabas.wire;

import org.jspecify.annotations.Nullable;

/// The subject of a [DescribeActivityRequest].
public enum ActivityScope {
  NODE(0),
  TOPICS(1),
  GROUPS(2),
  TOPIC(3),
  GROUP(4),
  LOAD(5);

  private final byte code;

  ActivityScope(int code) {
    this.code = (byte) code;
  }

  /// The scope with that code; null if there is none.
  public static @Nullable ActivityScope of(byte code) {
    for (ActivityScope scope : values()) {
      if (scope.code == code) {
        return scope;
      }
    }
    return null;
  }

  public byte code() {
    return code;
  }
}
