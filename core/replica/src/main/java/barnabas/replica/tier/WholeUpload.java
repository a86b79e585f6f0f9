package barnabas.replica.tier;

import barnabas.log.PartitionLog;
import barnabas.log.TierAccess;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.Tiers;
import barnabas.replica.remote.RemoteLog;
import org.jspecify.annotations.Nullable;

/// An upload of a whole log that replicas may have compacted, in several jobs and one commit. Owned
/// by the partition's loop.
///
/// One replica's prefix may have a value whose tombstone another replica has removed. No replica
/// removes one after this upload's end, so the log of each continues it (ADR 37).
final class WholeUpload {
  /// A job stores at most an object, a page and a manifest.
  private static final int NAMES_PER_JOB = 3;

  private final LocalReplica replica;
  private final PartitionLog log;
  private final Version version;
  private final long endOffset;
  private @Nullable RemoteLog staged;
  private int nonce;

  WholeUpload(LocalReplica replica, PartitionLog log, int nonce) {
    this.replica = replica;
    this.log = log;
    this.version = version();
    this.endOffset = log.writtenOffset();
    this.nonce = nonce;
  }

  static boolean isNeeded(TierContext context, LocalReplica leader, Tiers tiers) {
    return tiers.hasRemoteRecords()
        ? tiers.hasPurgedTail()
        : (new TierAccess(tiers.log()).mayPurge() || context.table().followersMayPurge(leader));
  }

  /// False once the staged objects may differ from the log, or may have been swept.
  boolean isValid() {
    return replica.isLeading() && replica.settings().tier().copying() && version.equals(version());
  }

  /// The uncommitted result of the earlier jobs; null before the first.
  @Nullable RemoteLog staged() {
    return staged;
  }

  void stage(RemoteLog next) {
    staged = next;
  }

  /// Where the next object begins.
  long offset() {
    return Math.max(replica.startOffset(log), staged == null ? 0 : staged.manifest().endOffset());
  }

  boolean isCompleteAt(long offset) {
    return offset >= endOffset;
  }

  /// Random nonces could collide among thousands of objects with one number.
  int nextNonce() {
    nonce += NAMES_PER_JOB;
    return nonce;
  }

  private Version version() {
    return new Version(
        replica.leadership().leaderEpoch(),
        replica.leadership().remote().number(),
        log.purgedOffset(),
        log.prefixVersion());
  }

  private record Version(int leaderEpoch, long number, long purgedOffset, int prefixVersion) {}
}
