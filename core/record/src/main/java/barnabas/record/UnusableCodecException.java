package barnabas.record;

/// Thrown when a codec is unavailable: its library is not on the class path, or its native part
/// cannot be unpacked or loaded on this machine. The batch itself is not at fault.
public final class UnusableCodecException extends RuntimeException {

  UnusableCodecException(Compression codec, Throwable cause) {
    super("the codec " + codec.key() + " can't be used here: " + reason(cause), cause);
  }

  /// The root cause. After a class has failed to initialize, the JVM reports only that it is
  /// missing, with the real error as the cause.
  private static Throwable reason(Throwable thrown) {
    Throwable reason = thrown;
    while (reason.getCause() != null) {
      reason = reason.getCause();
    }
    return reason;
  }
}
