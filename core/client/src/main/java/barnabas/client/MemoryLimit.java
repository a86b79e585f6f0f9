package barnabas.client;

/// A heap limit shared by several consumers. Called on the consumer's loop, and must not block.
@FunctionalInterface
public interface MemoryLimit {
  MemoryLimit NONE = (_, _) -> true;

  /// Replaces the consumer's previous report. A consumer that is refused drops its responses, and
  /// asks again after a backoff.
  ///
  /// @param heldBytes responses and records that the consumer holds now
  /// @param moreBytes that it wants to add; 0 is never refused
  boolean allows(long heldBytes, long moreBytes);
}
