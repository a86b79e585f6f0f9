package barnabas.broker.share;

import java.util.Locale;

/// The outcome of a record's last delivery. The ordinals are stored.
public enum Failure {
  NONE,
  RELEASED,
  /// The lock has expired, or its member has gone.
  TIMED_OUT,
  REJECTED;

  private static final Failure[] ALL = values();

  byte code() {
    return (byte) ordinal();
  }

  /// Its name in headers and tools; empty for none.
  public String text() {
    return this == NONE ? "" : name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  static Failure of(int code) {
    return ALL[code];
  }
}
