package barnabas.sql.flink;

import barnabas.sql.engine.Packet;
import java.util.concurrent.CompletableFuture;

/// Tells the sink that a reader has started, or has advanced beyond the last checkpoint. A sink in
/// the reader's task also tells the reader when it has written a checkpoint's results. Owned by the
/// task's thread.
final class Progress implements Packet.Content {
  private CompletableFuture<?> written = CompletableFuture.completedFuture(true);

  private boolean deferred;

  Packet packet() {
    return new Packet(Packet.DONE - 1, bytes(), this);
  }

  /// Completes when the results of all complete checkpoints are written.
  CompletableFuture<?> written() {
    return written;
  }

  void expect(CompletableFuture<?> write) {
    written = write;
  }

  /// Whether the sink should not ask for a checkpoint yet. Another packet follows when this ends.
  boolean isDeferred() {
    return deferred;
  }

  void defer(boolean now) {
    deferred = now;
  }

  @Override
  public byte[] bytes() {
    return new byte[0];
  }
}
