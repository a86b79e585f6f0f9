package barnabas.replica.tier;

import barnabas.log.TierAccess;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.producer.ProducerStates;
import barnabas.log.readiness.Need;
import barnabas.replica.common.MissedProducers;
import barnabas.replica.remote.DamagedObject;
import barnabas.replica.remote.ObjectContent;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemoteRetention;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the next range of the local log to the store as one object, and applies the remote
/// retention in the same manifest. Owned by the partition's loop.
///
/// A stored record can't be taken back, but a replica can lose records that are not synced, and an
/// open transaction can still be aborted. So the range ends at the stable offset or at the synced
/// offset, whichever is lower.
sealed class UploadJob extends TierJob permits WholeUploadJob {
  private static final Logger LOG = LoggerFactory.getLogger(UploadJob.class);
  private static final long SYNC_WAIT_MS = 200;

  /// If a log has more producers than this, its manifest omits idle producers. Those that may still
  /// retry a batch are kept.
  private static final int IDLE_PRODUCERS_MAX = 1_000;

  /// Null until the job has begun to read the local log.
  private @Nullable UploadRange range;

  UploadJob(Setup setup) {
    super(setup);
  }

  @Override
  void run() {
    withManifest(this::select);
  }

  /// The offset at which this upload continues. The records before it need no upload.
  long uploadedOffset(RemoteLog base) {
    return pointer.endOffset();
  }

  /// Whether further objects must follow this one before a manifest may be committed.
  boolean isPartial(ObjectContent content) {
    return false;
  }

  @Override
  final void release(@Nullable IOException failure) {
    if (range != null) {
      range.release();
    }
  }

  final void select(RemoteLog base) {
    if (new TierAccess(log).isCompacting()) {
      end(new IOException("a compaction of the local log has not ended yet"));
      return;
    }
    long stableOffset = policy.stableOffset();
    Runnable select =
        () -> {
          range =
              new UploadRange(
                  context,
                  pool,
                  policy.tiers(),
                  Math.max(startOffset, uploadedOffset(base)),
                  Math.min(stableOffset, log.syncedOffset()));
          range.select(then(content -> whenLoaded(Need.READ, () -> upload(base, content))));
        };
    if (log.syncedOffset() < stableOffset) {
      new TierAccess(log).sync();
      context.loop().after(SYNC_WAIT_MS, select);
    } else {
      select.run();
    }
  }

  private void upload(RemoteLog base, ObjectContent content) {
    if (new MissedProducers(replica, log).areAwaited()) {
      end(new IOException("the producers of damaged local batches are not restored yet"));
      return;
    }
    ProducerStates states = log.producers().before(content.endOffset());
    states.forgetIdle(states.count() - IDLE_PRODUCERS_MAX, context.loop().nanos());
    ByteBuffer producers = ProducerSnapshot.of(content.endOffset(), states);
    RemoteRetention retention = policy.retention(content.endOffset());
    String name = replica.name();
    boolean partial = isPartial(content);
    Edit edit =
        draft -> {
          draft.deleteBefore(startOffset);
          draft.append(content, partial ? ProducerSnapshot.NONE : producers, retention.nowMs());
          if (partial) {
            draft.defer();
            return;
          }
          try {
            draft.expire(retention);
          } catch (DamagedObject damage) {
            LOG.warn("{}: remote retention is blocked: {}", name, damage.getMessage());
          }
        };
    Outcome<RemoteLog> stored =
        Outcome.of(
            next -> commit(base, next),
            cause -> {
              if (content.damagedOffset() >= log.startOffset() && isCurrent()) {
                log.suspect(content.damagedOffset());
              }
              end(cause);
            });
    context
        .host()
        .throttle(RemoteStorage.Pool.COPIER, content.size(), () -> store(base, 1, edit, stored));
  }
}
