package barnabas.record;

/// Provides the bytes that follow a batch's header.
@FunctionalInterface
public interface RecordSource {

  /// Opens the bytes from the beginning. The result of an earlier call becomes invalid.
  ByteInput open();
}
