package barnabas.replica.tier;

import barnabas.log.AppendResult;
import barnabas.log.PartitionLog;
import barnabas.log.TierAccess;
import barnabas.log.producer.DeletedProducers;
import barnabas.log.producer.ProducerEntry;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.producer.ProducerStates;
import barnabas.log.readiness.Need;
import barnabas.metadata.command.AlterRemoteLogs;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.Topic;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.common.MissedProducers;
import barnabas.replica.remote.DamagedObject;
import barnabas.replica.remote.ManifestDraft;
import barnabas.replica.remote.ObjectContent;
import barnabas.replica.remote.ObjectName;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemotePrefix;
import barnabas.replica.remote.RemoteRetention;
import barnabas.replica.schema.Manifest;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// One change of a partition's remote log by its elected leader: stores the successor of the
/// manifest, then has the controller move the pointer to it. Owned by the partition's loop.
///
/// A failed job deletes nothing, since its commit may still happen. No later job reuses its
/// objects.
final class TierJob {
  private static final Logger LOG = LoggerFactory.getLogger(TierJob.class);
  private static final long COMMIT_RETRY_MS = 500;
  private static final long SYNC_WAIT_MS = 200;

  /// Beyond this number, a manifest has only the producers that may still retry.
  private static final int IDLE_PRODUCERS_MAX = 1_000;

  private final TierContext context;
  private final LocalReplica replica;
  private final PartitionLog log;
  private final TierPolicy policy;
  private final RemotePrefix prefix;
  private final RemotePointer pointer;
  private final int leaderEpoch;
  private final long startOffset;
  private final boolean leading;
  private final RemoteStorage.Pool pool;
  private final Consumer<@Nullable IOException> ended;
  private @Nullable UploadRange range;
  private @Nullable WholeUpload whole;
  private Compactions.@Nullable Pass pass;

  /// The manifest with the result of a compaction step.
  private @Nullable ObjectName compacted;

  /// @param pool stores the objects
  /// @param ended gets null unless the job has failed
  TierJob(
      TierContext context,
      LocalReplica replica,
      TierPolicy policy,
      RemoteStorage.Pool pool,
      Consumer<@Nullable IOException> ended) {
    this.context = context;
    this.replica = replica;
    this.policy = policy;
    this.pool = pool;
    this.ended = ended;
    this.log = policy.tiers().log();
    this.prefix = context.prefix(replica);
    this.pointer = policy.tiers().pointer();
    this.leaderEpoch = replica.leadership().leaderEpoch();
    this.startOffset = policy.tiers().startOffset();
    this.leading = replica.isLeading();
  }

  void run(TierPolicy.Step step) {
    switch (step) {
      case NONE -> end(null);
      case ADOPT -> adopt();
      case FILL -> withManifest(this::fill);
      case RESTART -> whenLoaded(Need.READ, this::restartUnlessMatching);
      case CLEAR -> clear();
      case UPLOAD -> withManifest(this::select);
      case TRIM -> withManifest(this::trim);
    }
  }

  /// Stores the next object of an upload, and commits it only if it is the last.
  void run(WholeUpload upload) {
    whole = upload;
    select(Objects.requireNonNullElseGet(upload.staged(), this::empty));
  }

  /// Runs the next step of a pass. Its size is known only afterwards, so the quota delays its
  /// commit.
  void run(Compactions.Pass running) {
    pass = running;
    int objectsMax = running.objectsMax();
    withManifest(
        base ->
            store(
                base,
                1,
                draft -> running.work.step(draft, objectsMax, policy.nowMs()),
                then(
                    next -> {
                      compacted = next.name();
                      context
                          .host()
                          .throttle(
                              RemoteStorage.Pool.COPIER,
                              running.work.movedBytes(),
                              () -> commit(base, next));
                    })));
  }

  /// A manifest whose records are all deleted is not read, since it may be damaged.
  private void withManifest(Consumer<RemoteLog> next) {
    if (startOffset >= pointer.manifest().endOffset()) {
      next.accept(empty());
    } else {
      context.indexes().log(prefix, pointer, then(next));
    }
  }

  private RemoteLog empty() {
    return RemoteLog.empty(prefix, ObjectName.of(pointer.manifest()));
  }

  private void select(RemoteLog base) {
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
                  whole == null
                      ? Math.max(startOffset, pointer.endOffset())
                      : Math.max(startOffset, base.manifest().endOffset()),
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
    boolean partial =
        whole != null
            && !whole.isCompleteAt(content.endOffset())
            && (policy.tiers().hasRemoteRecords()
                || WholeUpload.isNeeded(context, replica, policy.tiers()));
    Edit edit =
        draft -> {
          draft.deleteBefore(startOffset);
          draft.append(content, partial ? DeletedProducers.NONE : producers, retention.nowMs());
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

  private void clear() {
    boolean recovered = pointer.awaitsAdoption(leaderEpoch);
    change(
        empty(),
        recovered ? Continuation.NUMBER_SKIP : 1,
        draft -> draft.deleteBefore(startOffset));
  }

  private void trim(RemoteLog base) {
    RemoteRetention retention = policy.retention(pointer.endOffset());
    change(
        base,
        1,
        draft -> {
          draft.deleteBefore(startOffset);
          draft.expire(retention);
        });
  }

  private void adopt() {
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

  private void fill(RemoteLog base) {
    long end = log.startOffset();
    long nowMs = policy.nowMs();
    LOG.warn(
        "{}: offsets {} to {} are lost: neither the store nor this replica has them",
        replica.name(),
        pointer.endOffset(),
        end - 1);
    change(base, 1, draft -> draft.skipTo(end, nowMs));
  }

  private void restartUnlessMatching() {
    if (policy.tiers().mayLead()) {
      replica.proceed();
      end(null);
    } else if (policy.tiers().continuesRemote()) {
      withManifest(base -> end(appendMarkers(base.manifest())));
    } else if (!policy.tiers().hasRemoteRecords()) {
      restart(DeletedProducers.NONE);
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

  /// A producer's next marker could contradict the stored outcome.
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

  private void change(RemoteLog base, long numberStep, Edit edit) {
    store(base, numberStep, edit, then(next -> commit(base, next)));
  }

  private void store(RemoteLog base, long numberStep, Edit edit, Outcome<RemoteLog> stored) {
    ClusterImage image = context.host().image();
    Topic topic = image.topic(replica.id().topicId());
    if (topic == null || !isCurrent()) {
      end(null);
      return;
    }
    var name =
        new ObjectName(
            base.name().number() + numberStep,
            leaderEpoch,
            whole == null ? (int) context.host().randomness().nextLong() : whole.nextNonce(),
            ObjectName.Kind.MANIFEST);
    Map<String, String> configs = image.configs(ConfigResource.topic(topic.name()));
    context.run(
        pool,
        store -> {
          var draft = new ManifestDraft(store, base, name, pointer.sweptNumber());
          edit.apply(draft);
          draft.origin(image.remoteLogs().tiers().origin());
          return draft.store(topic.name(), topic.partitions().size(), configs);
        },
        stored);
  }

  private void commit(RemoteLog base, RemoteLog next) {
    if (!isCurrent()) {
      end(null);
      return;
    }
    if (next.name().equals(base.name())) {
      // The draft was deferred.
      if (whole != null) {
        whole.stage(next);
      }
      end(null);
      return;
    }
    RemotePointer.Summary summary = next.summary();
    context
        .requests()
        .submit(
            new AlterRemoteLogs.Change(replica.id(), leaderEpoch, summary, pointer.number(), 0, 0),
            code -> {
              if (code == ErrorCode.NONE) {
                committed(base, next);
              } else if (PointerRequests.isFinal(code)) {
                end(
                    new IOException(
                        "the controller has rejected manifest " + summary.number() + ": " + code));
              } else {
                repeatCommit(base, next);
              }
            });
  }

  /// The unanswered request may still take effect.
  private void repeatCommit(RemoteLog base, RemoteLog next) {
    context.loop().after(COMMIT_RETRY_MS, () -> commit(base, next));
  }

  private void committed(RemoteLog base, RemoteLog next) {
    long start = next.manifest().startOffset();
    if (start > startOffset) {
      LOG.info(
          "{}: retention deletes offsets {} to {} from remote storage",
          replica.name(),
          startOffset,
          start - 1);
    } else if (pointer.hasRecords() && start > pointer.startOffset()) {
      LOG.warn(
          "{}: deleting all remote records, offsets {} to {}: {}",
          replica.name(),
          pointer.startOffset(),
          pointer.endOffset() - 1,
          policy.tiers().settings().enabled()
              ? "the local log was trimmed beyond them"
              : "remote.storage.enable is false");
    }
    LOG.debug(
        "{}: remote storage has offsets {} to {}",
        replica.name(),
        start,
        next.manifest().endOffset());
    context.indexes().replace(base, next);
    end(null);
  }

  private void whenLoaded(Need need, Runnable next) {
    log.whenReady(
        need,
        () -> this.<Need>then(_ -> next.run()).done(need),
        refusal -> end(new IOException(refusal.reason())));
  }

  private <T> Outcome<T> then(Consumer<T> next) {
    return Outcome.of(
        value -> {
          if (isCurrent()) {
            next.accept(value);
          } else {
            end(null);
          }
        },
        this::end);
  }

  /// Whether the state that the job was decided on still holds.
  private boolean isCurrent() {
    return replica.log() != null
        && replica.leadership().leaderEpoch() == leaderEpoch
        && replica.settings().tier().enabled() == policy.tiers().settings().enabled()
        && replica.leadership().remote().number() == pointer.number()
        && replica.isLeading() == leading
        && (whole == null || whole.isValid());
  }

  private void end(@Nullable IOException failure) {
    if (range != null) {
      range.release();
    }
    if (pass != null) {
      // The pointer also shows a commit whose answer was lost.
      pass.stepEnded(
          ObjectName.of(replica.leadership().remote().manifest()).equals(compacted),
          isCurrent() ? failure : null);
    }
    ended.accept(isCurrent() ? failure : null);
  }

  /// Runs in a store task.
  interface Edit {
    void apply(ManifestDraft draft) throws IOException;
  }
}
