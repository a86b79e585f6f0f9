package barnabas.replica.tier;

import barnabas.replica.remote.ObjectName;
import barnabas.replica.remote.RemoteLog;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Runs and commits the next step of a compaction pass. Owned by the partition's loop.
///
/// The pass may go on only from a step that is in force, but the controller's answer to a commit
/// can be lost. So the job tells the pass whether the pointer names the step's manifest, whatever
/// the answer was.
final class CompactionJob extends TierJob {
  private final Compactions.Pass pass;

  /// The manifest with the step's result; null until that manifest is stored.
  private @Nullable ObjectName result;

  CompactionJob(Setup setup, Compactions.Pass pass) {
    super(setup);
    this.pass = pass;
  }

  @Override
  void run() {
    int objectsMax = pass.objectsMax();
    Edit step = draft -> pass.work.step(draft, objectsMax, policy.nowMs());
    withManifest(base -> store(base, 1, step, then(next -> stored(base, next))));
  }

  @Override
  void release(@Nullable IOException failure) {
    pass.stepEnded(ObjectName.of(replica.leadership().remote().manifest()).equals(result), failure);
  }

  /// The size of a step is known only afterwards, so the quota delays the commit.
  private void stored(RemoteLog base, RemoteLog next) {
    result = next.name();
    context
        .host()
        .throttle(RemoteStorage.Pool.COPIER, pass.work.movedBytes(), () -> commit(base, next));
  }
}
