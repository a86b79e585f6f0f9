package barnabas.broker.shard;

import barnabas.log.directory.LogMove;
import java.util.function.IntConsumer;

/// Holds the moves between log directories of all loops together to
/// `replica.alter.log.dirs.io.max.bytes.per.second`. Owned by the first loop.
final class DirectoryPace implements LogMove.Pace {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final long NANOS_PER_MS = 1_000_000;

  /// Grants are small, so that a new rate holds soon. At most one is saved up.
  private static final int GRANTS_PER_SECOND = 10;

  private final Shard shard;

  /// When all that was granted is paid for.
  private long paidNanos;

  DirectoryPace(Shard shard) {
    this.shard = shard;
    this.paidNanos = shard.loop().nanos();
  }

  @Override
  public void ask(int bytes, IntConsumer granted) {
    long rate = Math.max(1, shard.settings().directoryMoveBytesPerSecond());
    int grant = Math.clamp(rate / GRANTS_PER_SECOND, 1, bytes);
    long nowNanos = shard.loop().nanos();
    paidNanos =
        Math.max(paidNanos, nowNanos - NANOS_PER_SECOND / GRANTS_PER_SECOND)
            + grant * NANOS_PER_SECOND / rate;
    long waitMs = (paidNanos - nowNanos) / NANOS_PER_MS;
    if (waitMs > 0) {
      shard.loop().after(waitMs, () -> granted.accept(grant));
    } else {
      granted.accept(grant);
    }
  }
}
