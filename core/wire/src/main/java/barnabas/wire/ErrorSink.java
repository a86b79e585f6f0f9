package barnabas.wire;

/// Receives the error codes of a response.
@FunctionalInterface
public interface ErrorSink {
  /// Called for each error code other than 0.
  void met(short code);
}
