package barnabas.replica.tier;

import barnabas.log.readiness.Need;
import barnabas.world.RemoteStorage;
import java.io.IOException;

/// Updates the partition's pointer to its manifest after a recovery of the quorum, a rebuild or a
/// take-over. Owned by the partition's loop.
///
/// The store may then have a newer manifest than the pointer names, and a job that began from the
/// pointer would drop the newer records. So this job runs before any other: it searches the store,
/// and commits a successor of the manifest that [Continuation] chooses.
final class AdoptionJob extends TierJob {

  AdoptionJob(Setup setup) {
    super(setup);
  }

  @Override
  void run() {
    context.run(
        RemoteStorage.Pool.COPIER,
        continuation().search(),
        then(found -> whenLoaded(Need.READ, () -> continueFrom(found))));
  }

  private Continuation continuation() {
    return new Continuation(replica.name(), policy, prefix, context.host().image(), leading);
  }

  private void continueFrom(Continuation.Found found) {
    try {
      Continuation.Change next = continuation().decide(found);
      change(next.base(), next.numberStep(), next.edit());
    } catch (IOException conflict) {
      end(conflict);
    }
  }
}
