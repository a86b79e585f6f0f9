package barnabas.broker.share;

import barnabas.broker.peer.AppendDeadLetters;
import barnabas.coordinator.schema.ShareProgress.DeadLetter;
import barnabas.coordinator.schema.ShareProgress.DeadLetterProducer;
import barnabas.metadata.image.Topic;
import barnabas.record.DeadLetterHeaders;
import barnabas.record.IndexedBatch;
import barnabas.record.Record;
import barnabas.wire.ErrorCode;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import barnabas.world.Backoff;
import barnabas.world.Invariant;
import barnabas.world.MemoryQueue;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a share partition's archiving records to the dead-letter topic, each exactly once. Owned
/// by that partition.
///
/// It is an idempotent producer whose state is stored with the partition's. A batch is stored as a
/// plan before it is sent. After a fail-over the plan is sent again with the same sequence numbers,
/// so the topic's leader recognizes a duplicate.
final class DeadLetters {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);
  private static final Backoff RETRIES = new Backoff(50, 2_000);

  /// An attempt ends within this time, even if the dead-letter topic's leader is silent.
  private static final long REPORT_INTERVAL_MS = 30_000;

  private static final long STANDBY_RETRY_MS = 5_000;

  private static final int LETTERS_MAX = 100;
  private static final int SEQUENCE_MAX = 1 << 30;

  /// Shorter trouble, such as a leader change, is not logged.
  private static final int QUIET_FAILURES = 6;

  /// After these, the same batch would never be accepted. So the letters are planned again, with
  /// the present configs.
  private static final Set<ErrorCode> FINAL_REFUSALS =
      EnumSet.of(
          ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
          ErrorCode.UNKNOWN_PRODUCER_ID,
          ErrorCode.INVALID_RECORD,
          ErrorCode.CORRUPT_MESSAGE,
          ErrorCode.MESSAGE_TOO_LARGE,
          ErrorCode.RECORD_LIST_TOO_LARGE);

  private final ShareScope scope;
  private final PendingRecords pending;
  private final ChunkCache cache;
  private final StateWriter state;
  private @Nullable DeadLetterProducer producer;

  /// Whether the producer is an earlier leader's, which only finishes its plan. If the coordinator
  /// has lost writes, its next sequence numbers are used already, and new letters would be dropped.
  private boolean inherited;

  private boolean busy;
  private int failures;

  /// Whether a read for the present batch has failed. Letters without copies try no other.
  private boolean unreadable;

  /// The offset from which the search for archiving records continues.
  private long searchOffset;

  /// The reservation for the present batch.
  private long heldBytes;

  DeadLetters(ShareScope scope, PendingRecords pending, ChunkCache cache, StateWriter state) {
    this.scope = scope;
    this.pending = pending;
    this.cache = cache;
    this.state = state;
  }

  @Nullable DeadLetterProducer producer() {
    return producer;
  }

  /// @param nextOffset the log has lost the records of planned letters from here on
  void restore(@Nullable DeadLetterProducer stored, long nextOffset) {
    inherited = true;
    producer =
        stored == null
            ? null
            : stored.withBatch(
                stored.batch().stream().filter(each -> each.offset() < nextOffset).toList());
  }

  /// Starts to write if there is something to write.
  void resume() {
    if (!busy
        && (pending.count(RecordState.ARCHIVING) > 0
            || (producer != null && !producer.batch().isEmpty()))) {
      busy = true;
      scope.atTurnEnd(this::next);
    }
  }

  /// Ends the reservation of the present batch, if there is one.
  void releaseMemory() {
    long bytes = heldBytes;
    heldBytes = 0;
    scope.all.deliveryMemory().deadLetters.release(bytes);
  }

  private void next() {
    DeadLetterProducer planned = producer;
    Topic plannedTopic =
        planned == null ? null : scope.all.shard().image().topic(planned.topicId());
    if (planned != null && plannedTopic != null && !planned.batch().isEmpty()) {
      build(planned.batch(), true, newBatch(plannedTopic), batch -> send(planned, batch));
    } else if (scope.settings.deadLetterTopic().isEmpty()) {
      producer = null;
      finish(archiving());
    } else {
      scope
          .all
          .deadLetterTopics()
          .find(
              scope.settings.deadLetterTopic(), scope.guard(this::plan), scope.guard(this::retry));
    }
  }

  private void plan(Topic topic) {
    DeadLetterProducer known = producer;
    if (known == null
        || isInherited()
        || !known.topicId().equals(topic.id())
        || known.sequence() > SEQUENCE_MAX) {
      scope
          .all
          .producerIds()
          .take(
              scope.guard(
                  result -> {
                    if (result.error() != ErrorCode.NONE) {
                      retry("there is no producer id: " + result.error());
                      return;
                    }
                    inherited = false;
                    int partition = scope.id.index() % topic.partitions().size();
                    producer =
                        new DeadLetterProducer(
                            topic.id(), partition, result.producer().id(), 0, List.of());
                    next();
                  }));
      return;
    }
    List<DeadLetter> letters = archiving();
    if (letters.isEmpty()) {
      busy = false;
      return;
    }
    build(
        letters,
        false,
        newBatch(topic),
        batch -> {
          DeadLetterProducer planned = known.withBatch(batch.letters());
          producer = planned;
          state.whenStored(scope.guard(_ -> send(planned, batch)));
        });
  }

  private boolean isInherited() {
    return inherited;
  }

  private DeadLetterBatch newBatch(Topic topic) {
    return new DeadLetterBatch(
        scope,
        Math.min(
            DeadLetterHeaders.BATCH_BYTES_MAX, scope.all.deadLetterTopics().batchBytesMax(topic)));
  }

  /// Collects a batch once there is memory for it.
  private void build(
      List<DeadLetter> letters,
      boolean all,
      DeadLetterBatch batch,
      Consumer<DeadLetterBatch> done) {
    Invariant.equal(heldBytes, 0, "the previous batch must be released", scope);
    unreadable = false;
    MemoryQueue memory = scope.all.deliveryMemory().deadLetters;
    long reservedBytes = scope.all.deliveryMemory().newLettersBytes();
    Consumer<DeadLetterBatch> collected =
        _ -> {
          heldBytes = batch.heapBytes();
          memory.resize(reservedBytes, heldBytes);
          done.accept(batch);
        };
    memory.hold(
        reservedBytes,
        () -> {
          heldBytes = reservedBytes;
          scope.run(() -> collect(letters, all, batch, collected));
          if (scope.hasEnded()) {
            releaseMemory();
          }
        });
  }

  /// Adds letters to a batch, with their records from the log.
  ///
  /// @param all whether the batch must have every one
  private void collect(
      List<DeadLetter> letters,
      boolean all,
      DeadLetterBatch batch,
      Consumer<DeadLetterBatch> done) {
    for (DeadLetter letter : letters.subList(batch.letters().size(), letters.size())) {
      boolean copies = scope.settings.copiesDeadLetters();
      boolean reads = letter.offset() >= scope.partition.startOffset();
      Chunk chunk = reads ? cache.forRecord(letter.offset()) : null;
      if (reads && chunk == null && (copies || !unreadable)) {
        cache.read(
            letter.offset(),
            Chunk.Kind.AGAIN,
            error -> {
              unreadable = error != ErrorCode.NONE;
              if (!unreadable || !copies) {
                collect(letters, all, batch, done);
              } else {
                retry("offset " + letter.offset() + " can't be read: " + error);
              }
            });
        return;
      }
      IndexedBatch source = chunk == null ? null : chunk.batchOf(letter.offset());
      Record original = source == null ? null : source.record(source.indexOf(letter.offset()));
      if (!all && !batch.fits(copies ? original : null)) {
        break;
      }
      String omitted =
          source == null
              ? "the record was deleted"
              : "the record's batch is too large to decompress, or it has too many headers";
      batch.add(letter, original, copies && original == null ? omitted : null);
    }
    done.accept(batch);
  }

  private void send(DeadLetterProducer planned, DeadLetterBatch batch) {
    Invariant.equal(
        batch.letters().size(), planned.batch().size(), "a batch must match its plan", scope);
    scope
        .all
        .link()
        .append(
            new AppendDeadLetters(planned.topicId(), planned.partition(), batch.build(planned)),
            scope.guard(
                error -> {
                  if (error == ErrorCode.NONE || error == ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
                    producer =
                        planned
                            .withSequence(planned.sequence() + planned.batch().size())
                            .withBatch(List.of());
                    if (batch.omission() instanceof String omission) {
                      LOG.warn("{}: a dead letter has no copy of {}", scope, omission);
                    }
                    finish(planned.batch());
                    return;
                  }
                  if (FINAL_REFUSALS.contains(error)) {
                    producer = null;
                  }
                  retry("the dead-letter topic answers " + error);
                }));
  }

  private void finish(List<DeadLetter> letters) {
    releaseMemory();
    for (DeadLetter letter : letters) {
      if (Entry.is(pending.entry(letter.offset()), RecordState.ARCHIVING)) {
        pending.set(letter.offset(), Entry.NONE, null);
      }
    }
    if (failures >= QUIET_FAILURES) {
      LOG.info("{}: its dead letters no longer wait", scope);
      scope
          .all
          .shard()
          .problems()
          .resolve(ProblemKind.DEAD_LETTERS_WAITING, scope.partition.topic());
    }
    failures = 0;
    busy = false;
    state.changed();
    resume();
  }

  private void retry(String reason) {
    releaseMemory();
    if (!scope.all.shard().settings().standby().isPrimary()) {
      // The dead-letter topic refuses records until the promotion.
      scope.after(STANDBY_RETRY_MS, this::next);
      return;
    } else if (++failures == QUIET_FAILURES) {
      LOG.warn(
          "{}: dead letters wait ({}), because {}",
          scope,
          pending.count(RecordState.ARCHIVING),
          reason);
    }
    if (failures >= QUIET_FAILURES) {
      var problem =
          new Problem(
              ProblemKind.DEAD_LETTERS_WAITING,
              scope.partition.topic(),
              "The dead letters of " + scope + " can't be written",
              reason,
              "The records wait meanwhile. './barnabas queues describe QUEUE' names the dead-letter topic, which must accept them.");
      scope.all.shard().problems().report(problem, REPORT_INTERVAL_MS);
    }
    scope.after(RETRIES.afterMs(failures), this::next);
  }

  /// The next archiving records. The search goes round, so that it passes waiting records once.
  private List<DeadLetter> archiving() {
    List<DeadLetter> letters = new ArrayList<>();
    int wanted = Math.min(LETTERS_MAX, pending.count(RecordState.ARCHIVING));
    for (int pass = 0; pass < 2 && letters.isEmpty() && wanted > 0; pass++) {
      pending.visit(
          pass == 0 ? searchOffset : 0,
          (offset, entry) -> {
            if (Entry.is(entry, RecordState.ARCHIVING)) {
              letters.add(
                  new DeadLetter(
                      offset, (byte) Entry.deliveries(entry), Entry.failure(entry).code()));
            }
            return letters.size() < wanted;
          });
    }
    searchOffset = letters.isEmpty() ? 0 : letters.getFirst().offset();
    return letters;
  }
}
