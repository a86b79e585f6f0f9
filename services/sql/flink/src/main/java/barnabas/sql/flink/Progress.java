package barnabas.sql.flink;

import barnabas.sql.engine.Packet;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/// Tells the sink that a reader has started, or has advanced beyond the last checkpoint. A sink in
/// the reader's task also tells the reader when it has written a checkpoint's results. Owned by the
/// task's thread.
final class Progress implements Packet.Content {
  private CompletableFuture<?> written = CompletableFuture.completedFuture(true);

  private final Set<IntSupplier> stages = new HashSet<>();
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

  /// A stage in the reader's task calls this, with the same argument each time.
  void addStage(IntSupplier changedKeys) {
    stages.add(changedKeys);
  }

  /// The number of keys whose state the next checkpoint has to write.
  int changedKeys() {
    return stages.stream().mapToInt(IntSupplier::getAsInt).sum();
  }

  @Override
  public byte[] bytes() {
    return new byte[0];
  }
}
