package barnabas.broker.measure;

import barnabas.broker.coordination.Coordinators;
import barnabas.broker.shard.Shard;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.image.Holds;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Monitors consumer lag, and logs a warning before and after retention deletes records that a
/// group has not read. Owned by the first loop of its node.
public final class LagMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(LagMonitor.class);

  /// A poll that takes longer has hit a bug, and another is started.
  private static final long POLL_NANOS_MAX = 300_000_000_000L;

  private final Shard shard;
  private final Loop loop;
  private final List<Coordinators> coordinators;
  private final MonitorQueries inquiries;
  private final List<Consumer<LagReport>> waiting = new ArrayList<>();
  private final LagWarnings warnings = new LagWarnings(LOG::warn);
  private @Nullable LagPoll looking;
  private long beganNanos;

  /// @param shard the first one
  /// @param coordinators those of each loop
  LagMonitor(Shard shard, List<Coordinators> coordinators, MonitorQueries inquiries) {
    this.shard = shard;
    this.loop = shard.loop();
    this.coordinators = List.copyOf(coordinators);
    this.inquiries = inquiries;
  }

  /// The last poll's report; an empty one at time 0 before the first.
  public LagReport last() {
    return warnings.last();
  }

  /// Polls now. A caller during a running poll gets that poll's result.
  public void poll(Consumer<LagReport> report) {
    waiting.add(report);
    boolean overdue = loop.nanos() - beganNanos > POLL_NANOS_MAX;
    if (looking != null && !overdue) {
      return;
    }
    beganNanos = loop.nanos();
    LagPoll begun = new LagPoll(shard, coordinators, inquiries, warnings.last(), this::looked);
    looking = begun;
    begun.go();
  }

  private void looked(LagPoll poll, LagReport found) {
    if (looking == poll) {
      Slices.visit(
          shard,
          found.lags().values().iterator(),
          lag -> judge(lag, found.nowMs()),
          () -> judged(found));
    }
  }

  private void judge(Lag lag, long nowMs) {
    if (!shard.settings().standby().isPrimary()) {
      // A standby removes what its primary has removed, and gets the offsets a moment later.
      return;
    }
    warnings.judge(lag, nowMs);
    Lag.Place place = lag.place();
    if (warnings.hasLost(lag) && !Holds.of(shard.image(), place.topic()).contains(place.group())) {
      var problem =
          new Problem(
              ProblemKind.GROUP_LOST_RECORDS,
              place.topic(),
              "Group %s has lost records of %s"
                  .formatted(ConfigRange.shortened(place.group()), place.topic()),
              "offsets %d to %d of partition %d were deleted before it read them"
                  .formatted(lag.committed(), lag.startOffset() - 1, place.partition()),
              "Start its consumers, or delete the group if it is unused. To keep its records from now on, add it to the topic's list retention.holds.");
      shard.problems().report(problem, NodeMonitors.POLL_MS);
    }
  }

  private void judged(LagReport found) {
    looking = null;
    LagReport report = warnings.conclude(found);
    List<Consumer<LagReport>> hearing = List.copyOf(waiting);
    waiting.clear();
    hearing.forEach(each -> each.accept(report));
  }
}
