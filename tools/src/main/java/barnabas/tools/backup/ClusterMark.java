package barnabas.tools.backup;

import barnabas.client.CopyAdmin;
import barnabas.tools.transfer.Endpoint;
import barnabas.wire.Uuid;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/// A random value in both the cluster's metadata and a manifest. A rollback to an earlier copy of
/// the data folders removes it from the cluster, which may then use offsets and leader epochs
/// again. Owned by the command's thread.
final class ClusterMark {
  private final SecureRandom random = new SecureRandom();
  private final Endpoint cluster;
  private Uuid mark;

  /// @param stored that of the earlier backup, if any
  ClusterMark(Endpoint cluster, @Nullable String stored) {
    this.cluster = cluster;
    this.mark = stored == null ? Uuid.ZERO : Uuid.parse(stored);
  }

  /// Stores the next mark, and returns whether the cluster has lost the last one.
  boolean advanceFindsLoss() {
    Uuid previous = mark;
    var next = new Uuid(random.nextLong(), random.nextLong());
    mark = next;
    return !cluster.<Boolean>ask(
        (one, reply) -> new CopyAdmin(one).markBackup(next, previous, reply));
  }

  String text() {
    return mark.toString();
  }
}
