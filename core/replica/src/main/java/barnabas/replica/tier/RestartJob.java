package barnabas.replica.tier;

import barnabas.log.AppendResult;
import barnabas.log.producer.ProducerEntry;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.readiness.Need;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.replica.schema.Manifest;
import barnabas.wire.Refusal;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Makes the local log of an elected replica continue the remote log, so that the replica may lead.
/// Owned by the partition's loop.
///
/// A leader whose log ends before the remote log, or differs from it, would assign offsets that
/// stored records already have. So such a log is emptied, and begins again at the remote end with
/// the manifest's producer state. A log that lacks only transaction markers gets those markers.
final class RestartJob extends TierJob {
  private static final Logger LOG = LoggerFactory.getLogger(RestartJob.class);

  RestartJob(Setup setup) {
    super(setup);
  }

  @Override
  void run() {
    whenLoaded(Need.READ, this::restartUnlessMatching);
  }

  private void restartUnlessMatching() {
    if (policy.tiers().mayLead()) {
      replica.proceed();
      end(null);
    } else if (policy.tiers().continuesRemote()) {
      withManifest(base -> end(appendMarkers(base.manifest())));
    } else if (!policy.tiers().hasRemoteRecords()) {
      restart(ProducerSnapshot.NONE);
    } else {
      withManifest(
          base -> {
            long nowMs = policy.nowMs();
            if (base.manifest().unmarked().isEmpty()) {
              restart(base.manifest().producers());
            } else {
              change(base, 1, draft -> draft.appendMarkers(nowMs));
            }
          });
    }
  }

  /// Appends the transaction markers that the local log has lost, with the outcomes that the
  /// manifest records. Otherwise the producer's next marker would end such a transaction, possibly
  /// with the opposite outcome.
  private @Nullable IOException appendMarkers(Manifest stored) {
    for (ProducerEntry open : policy.tiers().unmarked()) {
      boolean committed =
          stored.unmarked().stream()
              .anyMatch(each -> each.producerId() == open.producerId && each.committed());
      RecordBatch marker =
          new ControlMarker(committed, Math.max(0, open.coordinatorEpoch()))
              .batch(open.producerId, open.epoch(), policy.nowMs());
      marker.assign(log.endOffset(), leaderEpoch);
      if (log.append(marker.bytes()) instanceof AppendResult.Refused(Refusal refusal)) {
        return new IOException(refusal.reason());
      }
      LOG.warn(
          "{}: restored the lost marker of producer {} from remote storage",
          replica.name(),
          open.producerId);
    }
    return null;
  }

  private void restart(ByteBuffer producers) {
    long offset = policy.tiers().pendingOffset();
    LOG.atLevel(log.endOffset() == 0 ? Level.INFO : Level.WARN)
        .log(
            "{}: log reset to offset {}, where remote storage ends: the local offsets {} to {} don't continue it",
            replica.name(),
            offset,
            log.startOffset(),
            log.endOffset());
    log.restartAt(
        offset,
        producers,
        this::isCurrent,
        Outcome.of(
            _ -> {
              replica.proceed();
              end(null);
            },
            this::end));
  }
}
