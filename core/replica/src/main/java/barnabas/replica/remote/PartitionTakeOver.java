package barnabas.replica.remote;

import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.RemotePointer.Adoption;
import barnabas.record.BatchHeader;
import barnabas.replica.schema.Manifest;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Compares a partition with the store before a take-over, and decides how it continues and what
/// that loses (ADR 43). It changes nothing. For use in a store task.
///
/// Two clusters that began with the same disk may have different records at the same offsets, and
/// even in the same leader epoch. So the batches themselves are compared.
///
/// @param newest the store's newest manifest; null if there is none
/// @param local null if the partition has no leader
public record PartitionTakeOver(
    ObjectStore store,
    RemotePrefix prefix,
    RemotePointer pointer,
    @Nullable RemoteLog newest,
    @Nullable LocalLog local) {

  /// The records on the leader's disk.
  public record LocalLog(long startOffset, long endOffset, LongFunction<BatchId> batchAt) {
    /// Of a partition that the cluster does not have yet.
    public static final LocalLog EMPTY =
        new LocalLog(
            0,
            0,
            offset -> {
              throw new NoSuchElementException("an empty log has no offset " + offset);
            });
  }

  /// Tells a batch from another one at the same offset.
  public record BatchId(long baseOffset, int leaderEpoch, int crc) {
    public static BatchId of(BatchHeader batch) {
      return new BatchId(batch.baseOffset(), batch.partitionLeaderEpoch(), batch.crc());
    }
  }

  /// @param replacedEndOffset see [RemotePointer.TakeOver]
  public record Decision(Adoption adoption, long replacedEndOffset, List<Loss> losses) {}

  /// The records of the offsets [`from`, `to`). `to` is the largest number if the end is unknown.
  public record Loss(Kind kind, long from, long to) {
    /// Whose records are lost, and why.
    public enum Kind {
      /// This cluster's, where the store has other records.
      REPLACED,
      /// This cluster's, which the other owner has deleted.
      DELETED,
      /// Uploaded ones that the store lacks, unless the leader uploads them again.
      MISSING,
      /// Uploaded ones that the store has from before an earlier take-over, which may have replaced
      /// them.
      UNVERIFIED,
      /// Those that only the other owner has written.
      GIVEN_UP
    }
  }

  /// Whether a partition needs a take-over although its cluster is the owner: objects are gone, or
  /// its leader can't continue from the store without a loss.
  ///
  /// @param awaitsAdoption see `RemotePointer.awaitsAdoption`
  public static boolean isNeededByOwner(
      ObjectStore store,
      RemotePrefix prefix,
      RemotePointer pointer,
      @Nullable RemoteLog newest,
      boolean awaitsAdoption)
      throws IOException {
    if (awaitsAdoption || isBehind(pointer, newest)) {
      return true;
    }
    // The newest manifest may be one whose commit has failed.
    RemoteLog own = new PartitionTakeOver(store, prefix, pointer, newest, null).ownLog();
    return own == null
        ? pointer.hasRecords()
        : own.missing(store).stream().anyMatch(each -> each.endOffset() > pointer.startOffset());
  }

  /// Whether the store lacks the pointer's manifest and any successor.
  private static boolean isBehind(RemotePointer pointer, @Nullable RemoteLog newest) {
    return (newest == null ? 0 : newest.name().number()) < pointer.number();
  }

  /// @param prefersOwn whether this cluster's records stay where the store has others
  public Decision decide(boolean prefersOwn) throws IOException {
    RemoteLog own = ownLog();
    Decision choice = choose(own, prefersOwn);
    RemoteLog chosen = choice.adoption == Adoption.OWN ? own : newest;
    List<Loss> losses = new ArrayList<>(choice.losses);
    for (Manifest.Entry each : chosen == null ? List.<Manifest.Entry>of() : chosen.missing(store)) {
      add(
          losses,
          Loss.Kind.MISSING,
          Math.max(pointer.startOffset(), each.baseOffset()),
          each.endOffset());
    }
    boolean hasGaps = choice.adoption == Adoption.OWN && losses.size() > choice.losses.size();
    return new Decision(
        hasGaps ? Adoption.OWN_WITH_GAPS : choice.adoption, choice.replacedEndOffset, losses);
  }

  private Decision choose(@Nullable RemoteLog own, boolean prefersOwn) throws IOException {
    List<Loss> losses = new ArrayList<>();
    // A sweep deletes a manifest before the objects that it names.
    boolean hasOwn = own != null || !pointer.hasRecords();
    if (newest == null) {
      add(losses, Loss.Kind.MISSING, pointer.startOffset(), pointer.endOffset());
      return new Decision(hasOwn ? Adoption.OWN : Adoption.NEWEST, 0, losses);
    } else if (isOwnNewest()) {
      // A rehearsal's pointer names a manifest in its predecessor's folder.
      return new Decision(hasOwn ? Adoption.OWN : Adoption.NEWEST, 0, losses);
    }
    long start = newest.manifest().startOffset();
    long end = newest.manifest().endOffset();
    long localEnd = local == null ? Long.MAX_VALUE : local.endOffset;
    // This cluster has trimmed its log past offsets that it has never uploaded.
    add(
        losses,
        Loss.Kind.GIVEN_UP,
        Math.max(start, pointer.manifest().endOffset()),
        Math.min(end, pointer.startOffset()));
    long commonEnd = commonEnd(newest, own);
    boolean hasOthers = start < end && (commonEnd < Math.min(end, localEnd) || localEnd < end);
    boolean conflicts = hasOthers || (start < end && precedesEpoch(newest));
    if (hasOwn && (!hasOthers || prefersOwn)) {
      add(losses, Loss.Kind.GIVEN_UP, Math.max(start, commonEnd), hasOthers ? end : 0);
      return new Decision(Adoption.OWN, local == null ? end : 0, losses);
    }
    long readableStart =
        local == null || pointer.hasRecords() ? pointer.startOffset() : local.startOffset;
    add(losses, Loss.Kind.DELETED, readableStart, Math.min(start, localEnd));
    add(losses, Loss.Kind.MISSING, Math.max(end, pointer.startOffset()), pointer.endOffset());
    if (mayBeAbandoned(newest) && !sharesBatch(newest, commonEnd)) {
      add(losses, Loss.Kind.UNVERIFIED, Math.max(start, pointer.startOffset()), end);
    }
    if (!conflicts) {
      return new Decision(Adoption.NEWEST, 0, losses);
    }
    add(losses, Loss.Kind.REPLACED, Math.max(start, commonEnd), localEnd);
    return new Decision(Adoption.NEWEST_WITHOUT_LOGS, localEnd, losses);
  }

  private boolean isOwnNewest() {
    return newest != null && newest.name().equals(ObjectName.of(pointer.manifest()));
  }

  private static void add(List<Loss> losses, Loss.Kind kind, long from, long to) {
    if (from < to) {
      losses.add(new Loss(kind, from, to));
    }
  }

  /// Whether the pointer's manifest may not build on an earlier one, to which the store was put
  /// back. Only a local batch that the store has too can rule that out.
  private boolean mayBeAbandoned(RemoteLog earlier) {
    return RecoveredImage.isRecoveryBetween(
        earlier.name().leaderEpoch(), pointer.manifest().leaderEpoch());
  }

  /// Whether the leader's disk and the store were both seen to have a batch before an offset. An
  /// overlap that is damaged or compacted shows nothing.
  private boolean sharesBatch(RemoteLog stored, long endOffset) throws IOException {
    if (local == null) {
      return false;
    }
    long start = Math.max(local.startOffset, stored.manifest().startOffset());
    return compare(stored, local.batchAt::apply, start, endOffset - 1) == Comparison.SAME;
  }

  /// The pointer's manifest; null if it has no records, or is gone.
  private @Nullable RemoteLog ownLog() throws IOException {
    try {
      return pointer.hasRecords() ? RemoteLog.read(store, prefix, pointer) : null;
    } catch (DamagedObject _) {
      return null;
    }
  }

  /// The offset before which the store and this cluster have no different records. Without a
  /// leader, only the records that this cluster has uploaded are known.
  private long commonEnd(RemoteLog stored, @Nullable RemoteLog own) throws IOException {
    long end = stored.manifest().endOffset();
    if (local != null) {
      return firstDifference(
          stored, local.batchAt::apply, local.startOffset, Math.min(local.endOffset, end));
    } else if (own == null) {
      return isBehind(pointer, newest) ? end : pointer.endOffset();
    }
    long from = Math.max(pointer.startOffset(), pointer.compaction().rewrittenOffset());
    return firstDifference(
        stored, offset -> batchAt(own, offset), from, Math.min(pointer.endOffset(), end));
  }

  /// Logs only grow, so they differ at all offsets after the first such one.
  ///
  /// @return `to` if there is none
  private long firstDifference(RemoteLog stored, Batches own, long ownStart, long to)
      throws IOException {
    long start = Math.max(ownStart, stored.manifest().startOffset());
    long from = start;
    if (from >= to || compare(stored, own, start, to - 1) != Comparison.DIFFERENT) {
      return to;
    }
    for (to--; from < to; ) {
      long middle = from + (to - from) / 2;
      if (compare(stored, own, start, middle) != Comparison.DIFFERENT) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return from;
  }

  /// Compares the batches at an offset. A stored batch that is unreadable, or that compaction may
  /// have changed, counts as different unless this cluster has uploaded that offset. Then the last
  /// readable batch before it decides.
  ///
  /// @param startOffset the first offset that both have
  private Comparison compare(RemoteLog stored, Batches own, long startOffset, long offset)
      throws IOException {
    long rewritten =
        Math.min(stored.manifest().compaction().rewrittenOffset(), pointer.endOffset());
    for (long at = offset; at >= Math.max(startOffset, rewritten); ) {
      try {
        return batchAt(stored, at).equals(own.at(at)) ? Comparison.SAME : Comparison.DIFFERENT;
      } catch (DamagedObject damage) {
        if (at >= pointer.endOffset()) {
          return Comparison.DIFFERENT;
        }
        at = Math.min(at, damage.fromOffset()) - 1;
      }
    }
    return Comparison.UNKNOWN;
  }

  private BatchId batchAt(RemoteLog log, long offset) throws IOException {
    List<BatchId> batches = new ArrayList<>();
    RemoteObject object = log.object(store, log.objectsFrom(store, offset).getFirst());
    object.scan(
        store,
        offset,
        object.holding(offset) + 1,
        ObjectContent.BLOCK_BYTES,
        () -> true,
        (batch, _) -> batches.add(BatchId.of(batch)));
    return batches.getFirst();
  }

  /// Whether a local log that begins after the stored records has an earlier leader epoch.
  private boolean precedesEpoch(RemoteLog stored) {
    return local != null
        && local.startOffset >= stored.manifest().endOffset()
        && local.startOffset < local.endOffset
        && local.batchAt.apply(local.startOffset).leaderEpoch < stored.epochs().latest();
  }

  private enum Comparison {
    SAME,
    DIFFERENT,
    /// No batch could be read from both sides.
    UNKNOWN
  }

  private interface Batches {
    BatchId at(long offset) throws IOException;
  }
}
