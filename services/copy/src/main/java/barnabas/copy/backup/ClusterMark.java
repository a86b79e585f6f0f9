package barnabas.copy.backup;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.copy.cluster.Endpoint;
import barnabas.wire.Uuid;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/// Random values in both the cluster's metadata and a manifest. A copy of the data folders lacks
/// the marks of all later backups, whether it runs beside the original or replaces it. A mark stays
/// in the cluster until a newer manifest is stored, so a failed backup loses none. Owned by the
/// command's thread.
final class ClusterMark {
  private final SecureRandom random = new SecureRandom();
  private final Endpoint cluster;

  /// No other backup knows this mark, so only a rollback removes it.
  private final Uuid ofRun = newMark();

  /// Release 0.3 stores no marks.
  private final boolean isSupported;

  ClusterMark(Endpoint cluster) {
    this.cluster = cluster;
    store(ofRun, ofRun);
    isSupported = store(ofRun, ofRun);
  }

  /// Whether the cluster is known not to have made this backup, or to have forgotten it.
  boolean lacks(Manifest manifest) {
    return canCheck(manifest)
        && manifest.mark() instanceof String mark
        && !store(newMark(), Uuid.parse(mark));
  }

  boolean canCheck(Manifest manifest) {
    return isSupported && manifest.mark() != null;
  }

  /// A mark for the records that were read so far; null if the cluster stores none.
  @Nullable String next() {
    if (!isSupported) {
      return null;
    } else if (!store(ofRun, ofRun)) {
      throw new ToolFailure(
          "the cluster was rolled back, or replaced by a copy, during the backup; run the backup again");
    }
    Uuid next = newMark();
    store(next, next);
    return next.toString();
  }

  /// Removes the mark of a manifest that a stored one has superseded.
  void replace(@Nullable Manifest old, Manifest stored) {
    if (old != null && old.mark() instanceof String mark) {
      remove(Uuid.parse(mark), stored);
    }
  }

  /// Ends the run.
  void end(Manifest stored) {
    remove(ofRun, stored);
  }

  private void remove(Uuid old, Manifest stored) {
    if (stored.mark() instanceof String text) {
      Uuid kept = Uuid.parse(text);
      store(kept, old);
      store(kept, kept);
    }
  }

  /// Replaces the pairs of marks that have `previous` by one with `next` and `previous`.
  ///
  /// @return whether there were any
  private boolean store(Uuid next, Uuid previous) {
    return cluster.<Boolean>ask(
        (one, reply) -> new CopyAdmin(one).markBackup(next, previous, reply));
  }

  private Uuid newMark() {
    return new Uuid(random.nextLong(), random.nextLong());
  }
}
