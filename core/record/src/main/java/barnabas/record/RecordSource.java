package barnabas.record;

/// Where the bytes behind a batch's header are read.
@FunctionalInterface
public interface RecordSource {

  /// All of them, from the beginning with each call. Whoever asks again is done with what was given
  /// before.
  ByteInput open();
}
