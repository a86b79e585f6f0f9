package barnabas.broker.activity;

import barnabas.broker.shard.Shard;
import barnabas.log.PartitionLog;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.wire.DescribeActivityResponse.StandbyRow;
import barnabas.wire.Problem;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the role and the last point of a standby for each sample (ADR 46). It needs no copier: the
/// point's time is the largest timestamp of the points' topic. Owned by the first loop of its node.
final class StandbyMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyMonitor.class);

  /// A sample waits this long for the disk, and then takes the point that was found before.
  private static final long LOOKUP_MS_MAX = 1_000;

  private static final long NO_POINT = -1;

  private final Shard shard;
  private StandbyState.Role role = StandbyState.Role.PRIMARY;
  private long roleSeenMs;

  /// The time of the last point, or [#NO_POINT]; null if this broker does not know it.
  private @Nullable Long pointMs;

  /// @param row null on a primary
  record Reading(@Nullable StandbyRow row, List<Problem> problems) {}

  /// @param shard the first one
  StandbyMonitor(Shard shard) {
    this.shard = shard;
  }

  void read(Consumer<Reading> done) {
    Topic points = shard.image().topic(StandbyState.STAGING_TOPIC);
    if (points == null || shard.settings().standby().isPrimary()) {
      pointMs = NO_POINT;
      done.accept(reading());
    } else if (points.partitions().getFirst().leader() != shard.links().nodeId()) {
      pointMs = null;
      done.accept(reading());
    } else {
      new Lookup(done).begin(points);
    }
  }

  private Reading reading() {
    StandbyState state = shard.settings().standby();
    long nowMs = shard.loop().wallMs();
    if (state.role() != role) {
      role = state.role();
      roleSeenMs = nowMs;
    }
    if (state.isPrimary()) {
      return new Reading(null, StandbyProblems.ofPending(shard.promoted().pending()));
    }
    long timeMs = pointMs == null ? NO_POINT : pointMs;
    var row =
        new StandbyRow(
            state.text(), pointMs != null, timeMs, timeMs < 0 ? -1 : Math.max(0, nowMs - timeMs));
    long ageMsMax = shard.configs().brokerNumber(shard.image(), Configs.STANDBY_AGE_MS_MAX);
    return new Reading(row, new StandbyProblems(state, row, ageMsMax).find(nowMs - roleSeenMs));
  }

  /// One search for the last point, which answers once.
  private final class Lookup {
    private @Nullable Consumer<Reading> waiting;
    private Loop.Timer patience = Loop.Timer.NONE;

    Lookup(Consumer<Reading> done) {
      waiting = done;
    }

    void begin(Topic points) {
      // The topic is new, or may have got its first point.
      if (Long.valueOf(NO_POINT).equals(pointMs)) {
        pointMs = null;
      }
      patience = shard.loop().after(LOOKUP_MS_MAX, this::answer);
      Shard owner = shard.owner(points.id(), 0);
      shard.query(owner, () -> search(owner, points));
    }

    /// On the partition's loop.
    private void search(Shard owner, Topic points) {
      if (owner.partitions().find(points.id(), 0) instanceof Partition partition
          && partition.log() instanceof PartitionLog log) {
        log.findMaxTimestamp(
            log.endOffset(),
            Outcome.of(
                found -> owner.query(shard, () -> found(found.timestampMs())),
                failure -> LOG.debug("the last point can't be read: {}", failure.getMessage())));
      }
    }

    private void found(long timeMs) {
      pointMs = timeMs;
      patience.cancel();
      answer();
    }

    private void answer() {
      if (waiting instanceof Consumer<Reading> done) {
        waiting = null;
        done.accept(reading());
      }
    }
  }
}
