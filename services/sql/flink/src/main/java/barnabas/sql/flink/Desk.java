package barnabas.sql.flink;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.operators.coordination.CoordinationRequest;
import org.apache.flink.runtime.operators.coordination.CoordinationRequestHandler;
import org.apache.flink.runtime.operators.coordination.CoordinationResponse;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.runtime.operators.coordination.OperatorEvent;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.collect.CollectCoordinationResponse;
import org.apache.flink.util.SerializedValue;
import org.jspecify.annotations.Nullable;

/// The Flink operator coordinator that connects a job's sink with its supervisor ([Run]). It runs
/// in the job's JobMaster, so both reach it the same way locally and on a cluster. Shared by the
/// JobMaster's thread and timers.
///
/// For a persistent job it triggers checkpoints when there is new data, and tells parallel readers
/// when the results are written. For other jobs it buffers one batch of results.
///
/// Requests are serialized with their class and field names. Those must not change, because a job
/// on a Flink cluster keeps running through an upgrade of the server.
final class Desk implements OperatorCoordinator, CoordinationRequestHandler {
  /// The longest that a request waits for its reply, well below Flink's timeout.
  private static final long WAIT_MS = 2_000;

  private static final long RETRY_MS = 20;

  /// A client's job is failed after one to two such intervals without a poll.
  private static final long ABANDONED_MS = 30_000;

  private static final OperatorID SINK =
      new OperatorID(StreamGraphHasherV2.generateUserSpecifiedHash(Graph.SINK));

  private final Context context;
  private final boolean persistent;
  private final long intervalNanos;

  /// The last checkpoint whose results each subtask of the sink has written.
  private final Map<Integer, Long> written = new HashMap<>();

  /// Completes when the state changes or an offer can be accepted.
  private CompletableFuture<Boolean> change = new CompletableFuture<>();

  private boolean running;
  private boolean closed;
  private boolean looked;
  private boolean checkpointDue;
  private long checkpointNanos;
  private byte[] batch = new byte[0];

  /// The number of the last accepted batch, starting at 1.
  private long number;

  private Desk(Context context, boolean persistent, Duration interval) {
    this.context = context;
    this.persistent = persistent;
    this.intervalNanos = interval.toNanos();
    this.checkpointNanos = System.nanoTime() - intervalNanos;
  }

  /// Asks from one of a job's operators.
  static CompletableFuture<CoordinationResponse> ask(
      AbstractStreamOperator<?> operator, Request request) throws IOException {
    return operator
        .getContainingTask()
        .getEnvironment()
        .getOperatorCoordinatorEventGateway()
        .sendRequestToCoordinator(SINK, new SerializedValue<>(request));
  }

  @Override
  public synchronized CompletableFuture<CoordinationResponse> handleCoordinationRequest(
      CoordinationRequest request) {
    return switch ((Request) request) {
      case Look poll -> poll(poll);
      case Offer offer -> offer(offer.batch());
      case Begun _ -> {
        running = true;
        changed();
        yield now(Reply.YES);
      }
      case Written(int subtask, long checkpointId) -> {
        written.merge(subtask, checkpointId, Math::max);
        changed();
        yield now(Reply.YES);
      }
      case AwaitWritten(long checkpointId) ->
          isWritten(checkpointId) ? now(Reply.YES) : afterChange(() -> Reply.NO);
      case Checkpoint(boolean urgent) -> {
        checkpointDue &= !urgent;
        checkpointIn(urgent ? 0 : checkpointNanos + intervalNanos - System.nanoTime());
        yield now(Reply.YES);
      }
    };
  }

  @Override
  public void start() {
    if (!persistent) {
      after(TimeUnit.MILLISECONDS.toNanos(ABANDONED_MS)).execute(this::failIfAbandoned);
    }
  }

  @Override
  public synchronized void notifyCheckpointComplete(long checkpointId) {
    if (!running) {
      running = true;
      changed();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    changed();
  }

  @Override
  public synchronized void executionAttemptFailed(
      int subtask, int attempt, @Nullable Throwable reason) {
    running = false;
    changed();
  }

  @Override
  public void checkpointCoordinator(long checkpointId, CompletableFuture<byte[]> state) {
    state.complete(new byte[0]);
  }

  @Override
  public void resetToCheckpoint(long checkpointId, byte @Nullable [] state) {}

  @Override
  public void handleEventFromOperator(int subtask, int attempt, OperatorEvent event) {}

  @Override
  public void subtaskReset(int subtask, long checkpointId) {}

  @Override
  public void executionAttemptReady(int subtask, int attempt, SubtaskGateway gateway) {}

  private CompletableFuture<CoordinationResponse> poll(Look poll) {
    looked = true;
    if (poll.number() == number && batch.length > 0) {
      batch = new byte[0];
      changed();
    }
    if (!poll.hungry()) {
      return now(new Reply(running && !closed, poll.number(), new byte[0]));
    }
    boolean news = closed || batch.length > 0 || running != poll.running();
    return news ? now(sight()) : afterChange(this::sight);
  }

  private synchronized Reply sight() {
    return new Reply(running && !closed, number, batch);
  }

  private CompletableFuture<CoordinationResponse> offer(byte[] offered) {
    if (batch.length > 0) {
      return afterChange(() -> Reply.NO);
    }
    batch = offered;
    number++;
    changed();
    return now(Reply.YES);
  }

  private boolean isWritten(long checkpointId) {
    return IntStream.range(0, context.currentParallelism())
        .allMatch(subtask -> written.getOrDefault(subtask, 0L) >= checkpointId);
  }

  private void changed() {
    CompletableFuture<Boolean> waited = change;
    change = new CompletableFuture<>();
    waited.complete(true);
  }

  /// All waiters share one timeout, so that abandoned requests leak nothing.
  private CompletableFuture<CoordinationResponse> afterChange(Supplier<Reply> reply) {
    if (change.isDone()) {
      change = new CompletableFuture<>();
    }
    return change
        .completeOnTimeout(false, WAIT_MS, TimeUnit.MILLISECONDS)
        .thenApply(_ -> reply.get().response());
  }

  private static CompletableFuture<CoordinationResponse> now(Reply reply) {
    return CompletableFuture.completedFuture(reply.response());
  }

  private synchronized void checkpointIn(long nanos) {
    if (!checkpointDue && !closed) {
      checkpointDue = true;
      after(nanos).execute(this::checkpoint);
    }
  }

  /// Flink declines while some task does not run yet, and throws once the job has ended.
  private void checkpoint() {
    synchronized (this) {
      checkpointDue = false;
      checkpointNanos = System.nanoTime();
    }
    var _ =
        CompletableFuture.completedFuture(context)
            .thenCompose(
                job -> requireNonNull(job.getCheckpointCoordinator()).triggerCheckpoint(false))
            .whenCompleteAsync(
                (_, failure) -> {
                  if (failure != null) {
                    checkpointIn(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
                  }
                });
  }

  private synchronized void failIfAbandoned() {
    if (closed) {
      return;
    }
    if (looked) {
      looked = false;
      start();
    } else {
      context.failJob(new IllegalStateException("the SQL server that started this query is gone"));
    }
  }

  private static Executor after(long nanos) {
    return CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS);
  }

  /// Creates the coordinator.
  ///
  /// @param interval the minimum time between the starts of two checkpoints
  record Maker(OperatorID operator, boolean persistent, Duration interval) implements Provider {
    @Override
    public OperatorID getOperatorId() {
      return operator;
    }

    @Override
    public OperatorCoordinator create(Context context) {
      return new Desk(context, persistent, interval);
    }
  }

  sealed interface Request extends CoordinationRequest {}

  /// A poll from the [Run]. The reply says whether the job is running, and may carry the next
  /// batch.
  ///
  /// @param running the run's last known state
  /// @param number the number of the last batch that it received
  /// @param hungry whether it can accept a batch, and waits for a change
  record Look(boolean running, long number, boolean hungry) implements Request {}

  /// A batch from the sink. The reply says whether it was accepted.
  @SuppressWarnings("ArrayRecordComponent")
  record Offer(byte[] batch) implements Request {}

  /// Sent by the sink of a client's job once all readers have started.
  record Begun() implements Request {}

  /// A checkpoint request from a persistent job's sink, which has new data.
  ///
  /// @param urgent whether so much is buffered that the interval is ignored
  record Checkpoint(boolean urgent) implements Request {}

  /// Sent by a subtask of a parallel sink once it has committed a checkpoint's results.
  record Written(int subtask, long checkpointId) implements Request {}

  /// A poll from a parallel reader. The reply says whether all subtasks have sent [Written].
  record AwaitWritten(long checkpointId) implements Request {}

  /// The reply to a request. It is wrapped in a Flink class, because a cluster deserializes replies
  /// without the job's jars.
  ///
  /// @param batch a [ResultBatch], or empty
  @SuppressWarnings("ArrayRecordComponent")
  record Reply(boolean yes, long number, byte[] batch) {
    static final Reply YES = new Reply(true, 0, new byte[0]);
    static final Reply NO = new Reply(false, 0, new byte[0]);

    static Reply of(CoordinationResponse response) throws IOException {
      var carrier = (CollectCoordinationResponse) response;
      return new Reply(
          Boolean.parseBoolean(carrier.getVersion()),
          carrier.getLastCheckpointedOffset(),
          carrier.getResults(BytePrimitiveArraySerializer.INSTANCE).getFirst());
    }

    CoordinationResponse response() {
      ByteBuffer framed = ByteBuffer.allocate(Integer.BYTES + batch.length);
      framed.putInt(batch.length).put(batch);
      return new CollectCoordinationResponse(
          Boolean.toString(yes), number, List.of(framed.array()));
    }
  }
}
