package barnabas.record;

/// Thrown when a batch exceeds a size limit while it is decompressed or written.
public final class OversizedBatchException extends MalformedBatchException {

  public OversizedBatchException(String message) {
    super(message);
  }
}
