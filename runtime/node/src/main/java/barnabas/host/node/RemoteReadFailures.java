package barnabas.host.node;

import barnabas.replica.remote.DamagedObject;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.world.MissingObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Notices that a broker's reads of the remote store keep failing, whatever the cause. A missing or
/// damaged object is an answer of the store, and a problem of its partition. Thread-safe.
final class RemoteReadFailures {
  /// A store refuses single requests now and then, and several readers may meet that at once.
  private static final long LASTING_NANOS = Duration.ofSeconds(3).toNanos();

  /// Longer than a request's usual time limit and the pause after it. Without readers, nothing
  /// shows that the store is still unreadable.
  private static final long FORGOTTEN_NANOS = Duration.ofMinutes(2).toNanos();

  private final int brokerId;

  /// Empty after a read that the store has answered.
  private Optional<String> cause = Optional.empty();

  private long firstNanos;
  private long lastNanos;

  RemoteReadFailures(int brokerId) {
    this.brokerId = brokerId;
  }

  synchronized void succeeded() {
    cause = Optional.empty();
  }

  synchronized void failed(IOException failure, long nowNanos) {
    if (failure instanceof MissingObject || failure instanceof DamagedObject) {
      succeeded();
      return;
    }
    if (!isFailing(nowNanos)) {
      firstNanos = nowNanos;
    }
    lastNanos = nowNanos;
    cause = Optional.of(String.valueOf(failure.getMessage()));
  }

  synchronized Optional<Problem> problem(long nowNanos) {
    return cause
        .filter(_ -> isFailing(nowNanos) && lastNanos - firstNanos >= LASTING_NANOS)
        .map(
            text ->
                new Problem(
                    ProblemKind.STORE_UNREADABLE,
                    "node " + brokerId,
                    "Broker %d can't read from remote storage".formatted(brokerId),
                    text,
                    "Consumers wait at the records that are only there. './barnabas doctor' tests the store."));
  }

  private boolean isFailing(long nowNanos) {
    return cause.isPresent() && nowNanos - lastNanos < FORGOTTEN_NANOS;
  }
}
