package barnabas.broker.shard;

import barnabas.metadata.command.Handover;
import barnabas.metadata.controller.LocalLeaders;
import barnabas.world.Countdown;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares a planned leader change: has the partition leaders on all loops pause appends until
/// their successors have caught up. Used on the quorum's loop.
public record ShardLeaders(Loop quorumLoop, List<Shard> shards) implements LocalLeaders {
  private static final Logger LOG = LoggerFactory.getLogger(ShardLeaders.class);

  /// A shutdown can't be postponed, so it waits longer than an election does.
  private static final long SHUTDOWN_DRAIN_MS_MAX = 3_000;

  @Override
  public void drain(List<Handover> handovers, Consumer<List<Handover>> drained) {
    List<Handover> gathered = new ArrayList<>();
    Countdown all = new Countdown(shards.size(), () -> drained.accept(gathered));
    Consumer<List<Handover>> gather =
        some ->
            quorumLoop.post(
                () -> {
                  gathered.addAll(some);
                  all.arrived();
                });
    for (Shard shard : shards) {
      shard.loop().post(() -> shard.partitions().drain(handovers, gather));
    }
  }

  /// The time limit is kept here, since a loop may be blocked by its disk.
  @Override
  public void drainForShutdown(Runnable done) {
    Countdown first = new Countdown(1, done);
    Loop.Timer limit =
        quorumLoop.after(
            SHUTDOWN_DRAIN_MS_MAX,
            () -> {
              LOG.warn(
                  "stopping although followers are missing records after {} ms: records that were acknowledged with acks=1 may be lost",
                  SHUTDOWN_DRAIN_MS_MAX);
              first.arrived();
            });
    Countdown all =
        new Countdown(
            shards.size(),
            () -> {
              limit.cancel();
              if (!first.isOver()) {
                first.arrived();
              }
            });
    for (Shard shard : shards) {
      shard
          .loop()
          .post(() -> shard.partitions().drainForShutdown(() -> quorumLoop.post(all::arrived)));
    }
  }
}
