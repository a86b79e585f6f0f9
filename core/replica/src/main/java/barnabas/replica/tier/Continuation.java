package barnabas.replica.tier;

import barnabas.log.PartitionLog;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.Predecessors;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.RemotePointer.Adoption;
import barnabas.replica.remote.NewestManifest;
import barnabas.replica.remote.ObjectName;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemotePrefix;
import barnabas.replica.schema.Manifest;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides from which manifest a partition continues when its pointer may be outdated: after a
/// recovery of the quorum, a rebuild or a take-over. Used on the partition's loop.
record Continuation(
    String name, TierPolicy policy, RemotePrefix prefix, ClusterImage image, boolean leading) {
  /// The next manifest's number skips those that unknown leaders may still use.
  static final long NUMBER_SKIP = 1L << 32;

  private static final Logger LOG = LoggerFactory.getLogger(Continuation.class);

  /// @param log null if the store has no manifest
  /// @param numberMax the highest number that the next manifest must exceed
  record Found(@Nullable RemoteLog log, long numberMax) {}

  /// The next manifest.
  record Change(RemoteLog base, long numberStep, TierJob.Edit edit) {}

  /// A partition without a manifest inherits nothing: a predecessor that still runs may have
  /// uploaded other records since.
  RemoteStorage.Task<Found> search() {
    RemotePointer pointer = pointer();
    List<String> predecessors = pointer.number() == 0 ? List.of() : Predecessors.of(image);
    return store -> {
      RemoteLog log =
          pointer.adoption().keepsOwnManifest()
              ? (pointer.hasRecords() ? RemoteLog.read(store, prefix, pointer) : null)
              : NewestManifest.find(store, prefix, predecessors);
      long number = log == null ? 0 : log.name().number();
      return new Found(
          log,
          pointer.adoption() == Adoption.NONE
              ? number
              : Math.max(Math.max(number, pointer.number()), prefix.numberMax(store)));
    };
  }

  /// @throws IOException if every choice would lose records, which only an operator may accept
  Change decide(Found found) throws IOException {
    RemoteLog newest = found.log;
    long start = policy.tiers().startOffset();
    if (pointer().adoption() != Adoption.NONE) {
      return confirmed(found);
    } else if (found.numberMax < pointer().number()) {
      throw new IOException(
          "the store lacks %s and its successors; put the objects back, or go on without them with './barnabas cluster take-over', or delete the topic"
              .formatted(prefix.path(ObjectName.of(pointer().manifest()))));
    } else if (newest == null) {
      return withoutObjects(found, start);
    } else if (isOfAnotherOrigin(newest)) {
      throw new IOException(
          prefix.path(newest.name())
              + " is from an earlier cluster with this cluster.id; rebuild into a cluster with a new id");
    } else if ((hasGoneOnWithout(newest) && !continues(newest.summary()))
        || (lacksTombstonesOf(newest.manifest())
            && start <= Math.max(pointer().startOffset(), newest.manifest().startOffset()))) {
      LOG.warn(
          "{}: deleting the remote offsets {} to {} from before a recovery: the partition has gone on without them",
          name,
          newest.manifest().startOffset(),
          newest.manifest().endOffset() - 1);
      return withoutObjects(found, start);
    } else if (lacksTombstonesOf(newest.manifest())) {
      throw new IOException(
          "tombstones were removed while a recovery had forgotten the remote records, so deleted keys would return; choose between the store's records and this cluster's with './barnabas cluster take-over'");
    } else if (leading && newest.manifest().endOffset() > log().committedHint()) {
      throw new IOException("the high watermark has not reached the end of the remote records");
    }
    LOG.info(
        "{}: continuing from manifest {} after a recovery or a rebuild", name, found.numberMax);
    return from(
        newest,
        found,
        (isInherited(newest) || pointer().isOfAdoptedTopic())
            && log().endOffset() < newest.manifest().endOffset());
  }

  private Change confirmed(Found found) throws IOException {
    RemoteLog base = found.log;
    if (pointer().adoption() == Adoption.NEWEST_WITHOUT_LOGS
        && log().endOffset() > pointer().takeOver().replacedEndOffset()) {
      throw new IOException(
          "records were written while 'cluster take-over' ran, and the store has others at their offsets; run that command again");
    } else if (base == null) {
      return withoutObjects(found, Math.max(pointer().startOffset(), log().startOffset()));
    }
    LOG.info("{}: continuing from manifest {} after a take-over", name, base.name().number());
    return from(base, found, pointer().adoption() == Adoption.NEWEST_WITHOUT_LOGS);
  }

  /// @param endsLog whether the records after the manifest are gone with another cluster
  private Change from(RemoteLog base, Found found, boolean endsLog) {
    long nowMs = policy.nowMs();
    boolean aborts = endsLog && Features.reached(image, Features.OWNERSHIP_LEVEL);
    Adoption adoption = pointer().adoption();
    boolean repeatsIntact =
        policy.tiers().settings().copying() && !policy.tiers().leadership().isReplicated();
    long localOffset =
        endsLog || log().endOffset() < base.manifest().endOffset()
            ? Long.MAX_VALUE
            : Math.max(log().startOffset(), base.manifest().compaction().rewrittenOffset());
    return new Change(
        base,
        found.numberMax - base.name().number() + NUMBER_SKIP,
        draft -> {
          if (adoption != Adoption.NONE) {
            draft.dropMissing(localOffset, repeatsIntact);
          }
          if (aborts) {
            draft.abortUnmarked(nowMs);
          }
          if (adoption == Adoption.NEWEST_WITHOUT_LOGS) {
            draft.beginEpoch();
          }
        });
  }

  private Change withoutObjects(Found found, long startOffset) {
    var last = new ObjectName(found.numberMax, 0, 0, ObjectName.Kind.MANIFEST);
    return new Change(
        RemoteLog.empty(prefix, last), NUMBER_SKIP, draft -> draft.deleteBefore(startOffset));
  }

  private static boolean isInherited(RemoteLog log) {
    return !log.manifest().origins().isEmpty()
        && log.manifest().origins().getLast().numberMax() == log.name().number();
  }

  private boolean isOfAnotherOrigin(RemoteLog log) {
    String origin = log.manifest().origin();
    return !isInherited(log)
        && !origin.isEmpty()
        && !origin.equals(image.remoteLogs().tiers().origin())
        && !image.remoteLogs().tiers().origin().isEmpty();
  }

  /// Whether the partition has served clients since the recovery, as it does while tiering is off.
  /// A replica that was elected after tiering was switched on again sees that in its log's epochs.
  private boolean hasGoneOnWithout(RemoteLog found) {
    return leading || hasLaterRecords(found);
  }

  private boolean hasLaterRecords(RemoteLog found) {
    return !isInherited(found)
        && RecoveredImage.isRecoveryBetween(found.name().leaderEpoch(), log().epochs().latest());
  }

  /// Whether a log that was not tiered for a while continues a manifest.
  private boolean continues(RemotePointer.Summary found) {
    long end = found.endOffset();
    return end <= log().endOffset()
        && (log().startOffset() >= end || log().epochs().epochAt(end - 1) == found.lastEpoch());
  }

  private boolean lacksTombstonesOf(Manifest found) {
    return !pointer().hasRecords()
        && log().purgedOffset() > found.endOffset()
        && log().startOffset() <= found.endOffset()
        && Math.max(pointer().startOffset(), found.startOffset()) < found.endOffset();
  }

  private RemotePointer pointer() {
    return policy.tiers().pointer();
  }

  private PartitionLog log() {
    return policy.tiers().log();
  }
}
