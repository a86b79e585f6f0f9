package barnabas.record;

/// A codec that can't be used here: its library is not on the class path, or its native part can't
/// be unpacked or loaded on this machine. Nothing is wrong with the batch.
public final class UnusableCodecException extends RuntimeException {

  UnusableCodecException(Compression codec, Throwable cause) {
    super("the codec " + codec.key() + " can't be used here: " + reason(cause), cause);
  }

  /// What went wrong at first. Of a class that could not be made ready the JVM says later only that
  /// it is not there, and keeps the reason behind that.
  private static Throwable reason(Throwable thrown) {
    Throwable reason = thrown;
    while (reason.getCause() != null) {
      reason = reason.getCause();
    }
    return reason;
  }
}
