package barnabas.replica.leader;

import barnabas.record.BatchRules;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.record.RecordBatch;
import barnabas.replica.model.AppendAnswer;
import barnabas.replica.model.AppendListener;
import barnabas.replica.model.AppendRequest;
import barnabas.replica.model.LeaderSettings;
import barnabas.replica.model.SchemaValidator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks the contents of one partition's batches, and passes the results on in arrival order.
/// Owned by the partition's loop.
///
/// Cheap checks run inline. A large or recompressed batch, or the first of its codec, is checked by
/// [BatchWork] while later batches wait. So are schemas.
final class BatchChecks {
  /// A larger compressed batch is checked off the loop.
  private static final int INLINE_COMPRESSED_BYTES_MAX = 2 << 10;

  /// Any larger batch is checked off the loop. Below, the two thread wake-ups cost more than the
  /// check.
  private static final int INLINE_BYTES_MAX = 1 << 20;

  /// A batch that decompresses to more is checked off the loop.
  private static final int INLINE_DECOMPRESSED_BYTES_MAX = 1 << 20;

  private final LeaderContext context;
  private final BatchWork work;
  private final String topic;
  private final Supplier<LeaderSettings> settings;
  private final Receiver receiver;
  private final ArrayDeque<Candidate> queue = new ArrayDeque<>(0);

  /// Receives each batch's result.
  interface Receiver {
    void conclude(AppendRequest request, ValidationResult validation, BatchRules rules);
  }

  BatchChecks(
      LeaderContext context, String topic, Supplier<LeaderSettings> settings, Receiver receiver) {
    this.context = context;
    this.work = context.work();
    this.topic = topic;
    this.settings = settings;
    this.receiver = receiver;
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /// Drops the waiting batches, and returns the task that answers them.
  Runnable stop(AppendAnswer answer) {
    List<Candidate> stopped = List.copyOf(queue);
    queue.clear();
    return () -> stopped.forEach(each -> each.appended(each.request.slot(), answer));
  }

  /// The result may be passed on before this call returns.
  void check(AppendRequest request) {
    boolean cheap = isCheap(request.records());
    long lookedAt = cheap ? INLINE_DECOMPRESSED_BYTES_MAX : BatchRules.DECOMPRESSED_BYTES_MAX;
    long nowMs = context.loop().wallMs();
    if (settings.get().logAppendTime()) {
      nowMs = context.clock().timestampMs(nowMs, context.loop().nanos());
    }
    BatchRules rules = settings.get().rules(nowMs, lookedAt);
    boolean recompressed = needsRecompression(request.records());
    if (cheap && !recompressed && queue.isEmpty() && settings.get().schemas() == null) {
      ValidationResult validation = ValidationResult.of(request, rules, 0);
      if (!validation.isTooLarge()) {
        receiver.conclude(request, validation, rules);
        return;
      }
      cheap = false;
    }
    Candidate candidate = new Candidate(request, rules);
    queue.addLast(candidate);
    if (recompressed) {
      boolean here = cheap;
      int bytes = work.bytesMax(rules.batchBytesMax());
      work.hold(bytes, () -> check(candidate, bytes, here));
    } else {
      check(candidate, 0, cheap);
    }
  }

  /// @param heldBytes the heap reserved for the batch
  private void check(Candidate candidate, int heldBytes, boolean cheap) {
    candidate.heldBytes = heldBytes;
    if (candidate.answered) {
      candidate.keep(0);
      return;
    }
    ValidationResult here =
        cheap ? ValidationResult.of(candidate.request, candidate.rules, heldBytes) : null;
    if (here != null && !here.isTooLarge()) {
      checkSchemas(candidate, here);
      return;
    }
    BatchRules rules = candidate.rules.withDecompressedBytesMax(BatchRules.DECOMPRESSED_BYTES_MAX);
    boolean isLowered = heldBytes > 0 && heldBytes < work.usualBytesMax(rules.batchBytesMax());
    work.run(
        () -> ValidationResult.of(candidate.request, rules, heldBytes),
        validation ->
            checkSchemas(
                candidate,
                validation.isTooLarge() && isLowered ? ValidationResult.noHeap() : validation));
  }

  private void checkSchemas(Candidate candidate, ValidationResult validation) {
    SchemaValidator.Check schemas = settings.get().schemas();
    if (schemas != null && validation instanceof ValidationResult.Valid valid) {
      work.checkSchemas(schemas, topic, valid, result -> checked(candidate, result));
    } else {
      checked(candidate, validation);
    }
  }

  private void checked(Candidate candidate, ValidationResult validation) {
    candidate.validation = validation;
    int kept = 0;
    if (validation instanceof ValidationResult.Valid(RecordBatch batch, long _)) {
      work.used(RecordBatch.compressionId(candidate.request.records()));
      work.used(batch.compressionId());
      kept = candidate.answered ? 0 : batch.sizeInBytes();
    }
    candidate.keep(kept);
    concludeFirst();
  }

  private void concludeFirst() {
    for (Candidate first = queue.peekFirst();
        first != null && first.validation != null;
        first = queue.peekFirst()) {
      queue.removeFirst();
      AppendRequest request =
          first.heldBytes == 0 ? first.request : first.request.withListener(first);
      receiver.conclude(request, first.validation, first.rules);
    }
  }

  /// Whether the checks take little time.
  private boolean isCheap(ByteBuffer records) {
    int codec = RecordBatch.compressionId(records);
    CompressionChoice wanted = settings.get().compression();
    if (codec == Compression.NONE.id() && wanted == null) {
      return records.remaining() <= INLINE_BYTES_MAX;
    }
    return records.remaining() <= INLINE_COMPRESSED_BYTES_MAX
        && work.hasUsed(codec)
        && (wanted == null || work.hasUsed(wanted.type().id()));
  }

  /// Whether the topic's `compression.type` differs from the batch's codec.
  private boolean needsRecompression(ByteBuffer records) {
    CompressionChoice wanted = settings.get().compression();
    return wanted != null && RecordBatch.compressionId(records) != wanted.type().id();
  }

  /// A batch whose checks are pending. A recompressed batch listens for its own result, to release
  /// its heap reservation.
  private final class Candidate implements AppendListener {
    private final AppendRequest request;
    private final BatchRules rules;
    private @Nullable ValidationResult validation;
    private int heldBytes;
    private boolean answered;

    private Candidate(AppendRequest request, BatchRules rules) {
      this.request = request;
      this.rules = rules;
    }

    /// Releases the heap reservation except for `bytes`.
    private void keep(int bytes) {
      int free = Math.max(0, heldBytes - bytes);
      heldBytes -= free;
      if (free > 0) {
        work.release(free);
      }
    }

    @Override
    public void appended(int slot, AppendAnswer answer) {
      answered = true;
      if (validation != null) {
        keep(0);
      }
      request.listener().appended(slot, answer);
    }

    @Override
    public boolean awaits(int slot) {
      return request.listener().awaits(slot);
    }
  }
}
