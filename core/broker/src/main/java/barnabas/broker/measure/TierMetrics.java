package barnabas.broker.measure;

import barnabas.broker.shard.Shard;
import barnabas.log.TierAccess;
import barnabas.replica.Partition;
import barnabas.replica.common.Tiers;
import barnabas.replica.model.OpenTransaction;
import barnabas.replica.model.TierSettings;
import barnabas.replica.model.TierStatus;
import barnabas.wire.DescribeActivityResponse.TierRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leader's figures about a tiered partition, and the rules for warnings about it. Immutable.
///
/// @param delay why the store falls behind, so that the local disk fills; null if it does not
/// @param damage the offsets and the object that readers have found missing or damaged
/// @param readFailure why a consumer's downloads or lookups keep failing otherwise
public record TierMetrics(
    TierRow row, @Nullable String delay, @Nullable String damage, @Nullable String readFailure) {
  private static final long OVERDUE_MS = 300_000;

  /// A backlog of this many objects shows that uploads are slower than producers.
  private static final int BACKLOG_OBJECTS = 16;

  /// Null unless this broker is the elected leader, and the partition is tiered or has objects
  /// left.
  public static @Nullable TierMetrics of(Shard shard, Partition partition) {
    TierStatus status = shard.partitions().tierStatus(partition);
    Tiers tiers = partition.tiers();
    if (status == null
        || (tiers == null && status.remoteBytes() == 0 && status.problem() == null)) {
      return null;
    }
    long blockedMs = tiers == null ? 0 : blockedMs(partition, tiers);
    var row =
        new TierRow(
            status.remoteBytes(),
            tiers == null ? 0 : tiers.localStartOffset() - tiers.startOffset(),
            status.endOffset(),
            status.pendingBytes(),
            Math.max(status.overdueMs(), blockedMs));
    return new TierMetrics(
        row, delay(partition, status, blockedMs), status.damage(), status.readFailure());
  }

  /// The age of the open transaction that holds back at least a full object; else 0.
  private static long blockedMs(Partition partition, Tiers tiers) {
    List<OpenTransaction> open = partition.openTransactions();
    return !open.isEmpty()
            && tiers.settings().copying()
            && new TierAccess(tiers.log()).sizeFrom(partition.lastStableOffset()).bytes()
                >= tiers.settings().objectBytes()
        ? open.getFirst().openMs()
        : 0;
  }

  private static @Nullable String delay(Partition partition, TierStatus status, long blockedMs) {
    if (status.problem() != null) {
      return partition.isLeading()
          ? "remote storage can't be updated: " + status.problem()
          : "the partition is unavailable until remote storage works: %s. If its objects are gone for good, as when a recovery brings back a deleted topic, './barnabas cluster take-over' shows how it can go on"
              .formatted(status.problem());
    } else if (blockedMs >= OVERDUE_MS) {
      return "an open transaction has blocked uploads at offset %d for %d min; see './barnabas transactions list'"
          .formatted(partition.lastStableOffset(), blockedMs / 60_000);
    } else if (status.overdueMs() >= OVERDUE_MS) {
      return "an upload is %d min overdue".formatted(status.overdueMs() / 60_000);
    }
    return blockedMs == 0
            && partition.tiers() instanceof Tiers tiers
            && isBacklog(tiers.settings(), status.pendingBytes())
        ? "uploads are far behind; see remote.log.manager.copy.max.bytes.per.second"
        : null;
  }

  /// A topic may delay its uploads on purpose (KIP-1241).
  private static boolean isBacklog(TierSettings settings, long pendingBytes) {
    return (settings.lagMs() == 0 || settings.lagBytes() == 0)
        && pendingBytes >= (long) BACKLOG_OBJECTS * settings.objectBytes();
  }

  Totals totals() {
    return new Totals(
        row.remoteBytes(),
        row.pendingBytes(),
        row.overdueMs(),
        delay == null ? 0 : 1,
        damage == null ? 0 : 1);
  }

  /// The figures of several partitions.
  ///
  /// @param overdueMs the longest
  public record Totals(
      long remoteBytes, long pendingBytes, long overdueMs, int delayedCount, int damagedCount) {
    Totals plus(@Nullable Totals other) {
      return other == null
          ? this
          : new Totals(
              remoteBytes + other.remoteBytes,
              pendingBytes + other.pendingBytes,
              Math.max(overdueMs, other.overdueMs),
              delayedCount + other.delayedCount,
              damagedCount + other.damagedCount);
    }
  }
}
