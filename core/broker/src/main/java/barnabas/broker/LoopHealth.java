package barnabas.broker;

import barnabas.world.Loop;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects stalled network threads and a stalled shutdown. Heartbeats do not pass through those
/// loops, so a broker with a stuck loop would otherwise keep its partitions. Owned by the quorum's
/// loop.
final class LoopHealth {
  private static final Logger LOG = LoggerFactory.getLogger(LoopHealth.class);

  /// Counted in heartbeats, since these stop too while the whole process is paused.
  private static final int ASK_AFTER_BEATS = 8;

  private static final int STUCK_AFTER_BEATS = 40;
  private static final int STOPPING_BEATS_MAX = 8;

  private final Ports world;
  private final Set<String> awaited = new TreeSet<>();
  private final BooleanSupplier isStopping;
  private long beats;
  private long stoppingBeats;

  /// @param isStopping whether the broker serves no more, and another could take over
  LoopHealth(Ports world, BooleanSupplier isStopping) {
    this.isStopping = isStopping;
    this.world = world;
  }

  /// Called once for each heartbeat.
  boolean isHealthy() {
    if (isStopping.getAsBoolean() && ++stoppingBeats > STOPPING_BEATS_MAX) {
      if (stoppingBeats == STOPPING_BEATS_MAX + 1) {
        LOG.warn("the shutdown is slow: the broker asks to be fenced");
      }
      return false;
    }
    beats++;
    if (awaited.isEmpty() && beats >= ASK_AFTER_BEATS) {
      beats = 0;
      for (Loop loop : world.loops()) {
        awaited.add(loop.name());
        loop.post(() -> world.quorumLoop().post(() -> awaited.remove(loop.name())));
      }
    }
    if (beats == STUCK_AFTER_BEATS) {
      LOG.error(
          "{} has been stalled for {} heartbeats: the broker asks to be fenced", awaited, beats);
    }
    return beats < STUCK_AFTER_BEATS;
  }
}
