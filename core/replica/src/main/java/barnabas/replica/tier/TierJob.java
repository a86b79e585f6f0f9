package barnabas.replica.tier;

import barnabas.log.PartitionLog;
import barnabas.log.readiness.Need;
import barnabas.metadata.command.AlterRemoteLogs;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.Topic;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.remote.ManifestDraft;
import barnabas.replica.remote.ObjectName;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemotePrefix;
import barnabas.wire.ErrorCode;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One attempt of a partition's elected leader to change the remote log. Each kind of job is a
/// subclass, which decides what to change. This class has the steps that the kinds share. Owned by
/// the partition's loop.
///
/// The store and the metadata can't be changed together, and another broker may become the leader
/// at any time. So a job first stores a new manifest under an unused name ([#store]), and then asks
/// the controller to move the pointer to that manifest ([#commit]). The controller agrees only if
/// the pointer is still the one that the job began with. Otherwise a former leader could replace a
/// newer manifest, and the records that only the newer manifest lists would be lost.
///
/// A failed job deletes nothing, because a commit without an answer may still take effect, and the
/// pointer would then name a deleted object. No later job reuses the objects of a failed job.
abstract sealed class TierJob
    permits UploadJob, CompactionJob, AdoptionJob, RestartJob, ManifestJob {
  private static final Logger LOG = LoggerFactory.getLogger(TierJob.class);
  private static final long COMMIT_RETRY_MS = 500;

  final TierContext context;
  final LocalReplica replica;
  final PartitionLog log;
  final TierPolicy policy;
  final RemotePrefix prefix;
  final RemoteStorage.Pool pool;

  // The partition's state when the job was decided.
  final RemotePointer pointer;
  final int leaderEpoch;
  final long startOffset;
  final boolean leading;
  private final int holdRevocations;

  private final Consumer<@Nullable IOException> ended;
  private Runnable endRemoval = () -> {};

  TierJob(Setup setup) {
    this.context = setup.context();
    this.replica = setup.replica();
    this.policy = setup.policy();
    this.pool = setup.pool();
    this.ended = setup.ended();
    this.log = policy.tiers().log();
    this.prefix = context.prefix(replica);
    this.pointer = policy.tiers().pointer();
    this.leaderEpoch = replica.leadership().leaderEpoch();
    this.startOffset = policy.tiers().startOffset();
    this.leading = replica.isLeading();
    this.holdRevocations = replica.holdRevocations();
  }

  /// Begins the job. Each path through a job calls [#end] once.
  abstract void run();

  /// The nonce in the name of the job's manifest.
  int nextNonce() {
    return (int) context.host().randomness().nextLong();
  }

  /// Receives the result of a job that has stored objects but no manifest ([ManifestDraft#defer]),
  /// and so has nothing to commit.
  void deferred(RemoteLog next) {}

  /// Frees what the job holds, before the next job can begin.
  ///
  /// @param failure null if the job has succeeded or is outdated
  void release(@Nullable IOException failure) {}

  /// A manifest whose records are all deleted is not read, since it may be damaged.
  final void withManifest(Consumer<RemoteLog> next) {
    if (startOffset >= pointer.manifest().endOffset()) {
      next.accept(empty());
    } else {
      context.indexes().log(prefix, pointer, then(next));
    }
  }

  final RemoteLog empty() {
    return RemoteLog.empty(prefix, ObjectName.of(pointer.manifest()));
  }

  final void change(RemoteLog base, long numberStep, Edit edit) {
    store(base, numberStep, edit, then(next -> commit(base, next)));
  }

  final void store(RemoteLog base, long numberStep, Edit edit, Outcome<RemoteLog> stored) {
    ClusterImage image = context.host().image();
    Topic topic = image.topic(replica.id().topicId());
    if (topic == null || !isCurrent()) {
      end(null);
      return;
    }
    var name =
        new ObjectName(
            base.name().number() + numberStep, leaderEpoch, nextNonce(), ObjectName.Kind.MANIFEST);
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

  final void commit(RemoteLog base, RemoteLog next) {
    if (removesRecords(base, next)) {
      if (replica.holdRevocations() != holdRevocations) {
        end(null);
        return;
      }
      endRemoval = replica.beginRemoval();
    }
    submit(base, next);
  }

  private boolean removesRecords(RemoteLog base, RemoteLog next) {
    RemotePointer.Summary before = base.summary();
    RemotePointer.Summary after = next.summary();
    return after.startOffset() > startOffset
        || after.compaction().purgedOffset() > before.compaction().purgedOffset();
  }

  private void submit(RemoteLog base, RemoteLog next) {
    if (!isCurrent()) {
      end(null);
      return;
    }
    if (next.name().equals(base.name())) {
      deferred(next);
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
    context.loop().after(COMMIT_RETRY_MS, () -> submit(base, next));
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

  final void whenLoaded(Need need, Runnable next) {
    log.whenReady(
        need,
        () -> this.<Need>then(_ -> next.run()).done(need),
        refusal -> end(new IOException(refusal.reason())));
  }

  final <T> Outcome<T> then(Consumer<T> next) {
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
  boolean isCurrent() {
    return replica.log() != null
        && replica.leadership().leaderEpoch() == leaderEpoch
        && replica.settings().tier().enabled() == policy.tiers().settings().enabled()
        && replica.leadership().remote().number() == pointer.number()
        && replica.isLeading() == leading;
  }

  final void end(@Nullable IOException failure) {
    endRemoval.run();
    release(isCurrent() ? failure : null);
    ended.accept(isCurrent() ? failure : null);
  }

  /// The collaborators that each kind of job needs.
  ///
  /// @param pool the thread pool that stores the objects
  /// @param ended is called when the job ends, with its failure or else with null
  record Setup(
      TierContext context,
      LocalReplica replica,
      TierPolicy policy,
      RemoteStorage.Pool pool,
      Consumer<@Nullable IOException> ended) {}

  /// Runs in a store task.
  interface Edit {
    void apply(ManifestDraft draft) throws IOException;
  }
}
