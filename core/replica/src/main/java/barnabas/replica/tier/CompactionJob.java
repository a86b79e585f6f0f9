package barnabas.replica.tier;

import barnabas.replica.remote.ObjectName;
import barnabas.replica.remote.RemoteLog;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Runs and commits the next step of a compaction pass. Owned by the partition's loop.
///
/// The pass may continue only from a step that was committed, but the controller's answer to a
/// commit can be lost. So the job does not rely on the answer: it tells the pass whether the
/// pointer in the metadata names the step's manifest.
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

  /// Commits the step once the quota allows. The bytes that a step moves are known only after the
  /// step, so the quota delays the commit and not the step itself.
  private void stored(RemoteLog base, RemoteLog next) {
    result = next.name();
    context
        .host()
        .throttle(RemoteStorage.Pool.COPIER, pass.work.movedBytes(), () -> commit(base, next));
  }
}
