package barnabas.replica;

import barnabas.log.LogListener;
import barnabas.log.LogSettings;
import barnabas.log.PartitionLog;
import barnabas.log.directory.LogDirectory;
import barnabas.log.directory.LogDirectorySettings;
import barnabas.log.directory.LogRegistry;
import barnabas.log.file.LogId;
import barnabas.log.retention.TrustedClock;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.RemotePointer;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.leader.BatchWork;
import barnabas.replica.leader.CommitTracker;
import barnabas.replica.leader.LeaderContext;
import barnabas.replica.model.HoldSettings;
import barnabas.replica.model.LeaderSettings;
import barnabas.replica.model.Leadership;
import barnabas.replica.model.PartitionSettings;
import barnabas.replica.model.ThrottleSettings;
import barnabas.replica.model.TierSettings;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Refusal;
import barnabas.wire.Uuid;
import barnabas.world.HeapAccount;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An empty log on a simulated node and how far the partition of its only replica has come.
public final class LedLog {
  private static final long WAIT_MS = 60_000;

  public final SimWorld world = new SimWorld(1, SimTuning.CALM);
  public final SimNode node = world.node("n");
  public final SimLoop loop = node.loop("l");
  public final PartitionLog log = open();
  public final CommitTracker commits =
      new CommitTracker(loop, log, leadership(0), 1, () -> {}, () -> {});

  public static Leadership leadership(int epoch) {
    return new Leadership(
        1, epoch, 0, List.of(1), 1, List.of(1), List.of(), List.of(), -1, RemotePointer.NONE);
  }

  public LocalReplica replica() {
    return partition().replica();
  }

  /// A partition that has no log yet.
  Partition partition() {
    var leader =
        new LeaderSettings(
            1 << 20, 1 << 20, false, 1 << 20, 1 << 20, null, 1, false, true, null, false, -1);
    return new Partition(
        new Replica(
            new PartitionId(log.id().topicId(), log.id().partition()),
            "flights",
            new ReplicaContext(
                1,
                leaderContext(new BatchWork(loop, node.work(), HeapAccount.alone(1 << 20))),
                new RequestTimeouts(loop),
                () -> null,
                new LinkedHashSet<>(),
                new LinkedHashSet<>()),
            new PartitionSettings(
                leader,
                LogSettings.DEFAULT,
                30_000,
                1 << 20,
                ThrottleSettings.NONE,
                ThrottleSettings.NONE,
                false,
                TierSettings.OFF,
                HoldSettings.NONE),
            leadership(0)));
  }

  /// Those of broker 1, which is on its own.
  public LeaderContext leaderContext(BatchWork work) {
    return new LeaderContext(
        loop,
        new TrustedClock(loop.wallMs(), loop.nanos()),
        work,
        (message, bug) -> {
          throw new AssertionError(message, bug);
        },
        () -> false,
        () -> false,
        () -> {
          throw new AssertionError("no partition is tiered");
        });
  }

  /// Runs a task on the partition's loop, to its end.
  public void on(Runnable task) {
    boolean[] ran = new boolean[1];
    loop.post(
        () -> {
          task.run();
          ran[0] = true;
        });
    until(() -> ran[0]);
  }

  public void until(java.util.function.BooleanSupplier condition) {
    if (!world.runUntil(condition, WAIT_MS)) {
      throw new AssertionError("it doesn't come: " + world.lastEvents());
    }
  }

  private PartitionLog open() {
    SimLoop journalLoop = node.loop("journal");
    @Nullable LogRegistry[] registry = new LogRegistry[1];
    @Nullable PartitionLog[] created = new PartitionLog[1];
    journalLoop.post(
        () ->
            LogDirectory.open(
                node.disk("d"),
                journalLoop,
                LogDirectorySettings.DEFAULT,
                node.randomness(),
                node.meter(),
                Outcome.of(
                    directory -> directory.createRegistry(loop, made -> registry[0] = made),
                    LedLog::fail)));
    until(() -> registry[0] != null);
    on(
        () ->
            registry[0].create(
                new LogId(new Uuid(1, 2), 0),
                LogSettings.DEFAULT,
                new Hearing(),
                Outcome.of(log -> created[0] = log, LedLog::fail)));
    until(() -> created[0] != null);
    return created[0];
  }

  private static void fail(IOException cause) {
    throw new AssertionError(cause);
  }

  /// What the partition does when its log comes further.
  private final class Hearing implements LogListener {
    @Override
    public void safe(long end) {
      commits.advance();
    }

    @Override
    public void undone(long from, Refusal refusal) {
      throw new AssertionError(refusal);
    }

    @Override
    public void failed(Refusal refusal) {
      throw new AssertionError(refusal);
    }
  }
}
