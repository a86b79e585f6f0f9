package barnabas.sql.flink;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.QueryReader;
import barnabas.sql.plan.Jobs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.runtime.watermarkstatus.WatermarkStatus;
import org.jspecify.annotations.Nullable;

/// The Flink operator that reads a query's input. It calls [QueryReader#advance] in mailbox
/// actions, so checkpoints fall between two calls. Owned by the task's thread.
@SuppressWarnings("NullAway.Init")
final class IntakeOperator extends AbstractStreamOperator<Packet>
    implements OneInputStreamOperator<Packet, Packet> {
  /// While a query catches up, checkpoints are this far apart. Each costs a write of all state that
  /// has changed, and the results are late anyway.
  private static final long CATCH_UP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long STATELESS_CATCH_UP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// In a backlog, this many steps make one batch for the stages.
  private static final int BATCH_STEPS = 15;

  private final Recipe recipe;
  private final MailboxExecutor mailbox;
  private final Clients clients;
  private final GroupPosition group;
  private final Progress progress = new Progress();
  private final Packet.Output out = this::emit;
  private ListState<String> positions;
  private @Nullable Dataflow dataflow;
  private @Nullable QueryReader intake;
  private long watermarkMs = Long.MIN_VALUE;
  private long snapshotNanos = System.nanoTime() - CATCH_UP_INTERVAL_NANOS;
  private boolean alone;
  private boolean begun;
  private boolean idle;
  private boolean progressReported;
  private boolean closed;

  IntakeOperator(StreamOperatorParameters<Packet> parameters, Recipe recipe) {
    super(parameters);
    this.recipe = recipe;
    this.mailbox = parameters.getMailboxExecutor();
    this.clients = Clients.open(recipe.client());
    this.group = new GroupPosition(clients.admin(), Job.group(recipe.job().id()));
  }

  @Override
  public void initializeState(StateInitializationContext context) throws Exception {
    positions = context.getOperatorStateStore().getUnionListState(States.positions());
    if (!context.isRestored()) {
      positions.update(recipe.job().starts());
    }
  }

  @Override
  public void open() throws Exception {
    List<String> starts = new ArrayList<>();
    positions.get().forEach(starts::add);
    var task = getRuntimeContext().getTaskInfo();
    alone = task.getNumberOfParallelSubtasks() == 1;
    dataflow = Jobs.plan(recipe.job(), clients.cluster(), clients.registry());
    intake =
        dataflow.intake(task.getIndexOfThisSubtask(), task.getNumberOfParallelSubtasks(), starts);
    advanceSoon();
  }

  /// The source before it gives none.
  @Override
  public void processElement(StreamRecord<Packet> element) {}

  @Override
  public void snapshotState(StateSnapshotContext context) throws Exception {
    positions.update(requireNonNull(intake).positions());
    group.reached(context.getCheckpointId(), intake.offsets());
    progressReported = false;
    snapshotNanos = System.nanoTime();
  }

  @Override
  public void notifyCheckpointComplete(long checkpointId) throws Exception {
    super.notifyCheckpointComplete(checkpointId);
    if (!alone) {
      commitOnceWritten(checkpointId);
      return;
    }
    // The sink starts its write in this same mail. If the write fails, no offset is committed.
    mailbox.execute(
        () -> {
          var _ = progress.written().thenRun(() -> group.completed(checkpointId));
        },
        "commit offsets");
  }

  @Override
  public void close() throws Exception {
    closed = true;
    group.close();
    try (clients;
        Dataflow _ = dataflow;
        QueryReader _ = intake) {
      super.close();
    }
  }

  /// Any subtask of the sink may have results of this reader's records. If a request fails, the
  /// next checkpoint commits the offsets.
  private void commitOnceWritten(long checkpointId) throws IOException {
    var _ =
        Desk.ask(this, new Desk.AwaitWritten(checkpointId))
            .thenAccept(
                response ->
                    mailbox.execute(
                        () -> {
                          if (Desk.Reply.of(response).yes()) {
                            group.completed(checkpointId);
                          } else if (!closed) {
                            commitOnceWritten(checkpointId);
                          }
                        },
                        "commit offsets"));
  }

  /// Once the task has ended, its mailbox throws. The exception stays in a future that is never
  /// read.
  private void advanceSoon() {
    mailbox.execute(this::advance, "advance");
  }

  private void advance() {
    if (closed) {
      return;
    }
    QueryReader reader = requireNonNull(intake);
    deferCheckpoint(reader);
    boolean any = reader.advance(out);
    for (int steps = 1; any && steps < BATCH_STEPS && reader.isCatchingUp(); steps++) {
      if (!reader.advance(out)) {
        break;
      }
    }
    if (reader.watermarkMs() > watermarkMs) {
      watermarkMs = reader.watermarkMs();
      markIdle(false);
      output.emitWatermark(new Watermark(watermarkMs));
    }
    // Offsets also move without a record, over the end of a transaction.
    if (any || !begun || (!progressReported && group.isBehind(reader.offsets()))) {
      begun = true;
      reportProgress();
    }
    if (any) {
      advanceSoon();
    } else {
      markIdle(!alone && reader.isIdle());
      var _ = reader.available().whenComplete((_, _) -> advanceSoon());
    }
  }

  private void deferCheckpoint(QueryReader reader) {
    boolean was = progress.isDeferred();
    long intervalNanos =
        requireNonNull(dataflow).stageCount() == 0
            ? STATELESS_CATCH_UP_INTERVAL_NANOS
            : CATCH_UP_INTERVAL_NANOS;
    progress.defer(
        recipe.job().persistent()
            && System.nanoTime() - snapshotNanos < intervalNanos
            && reader.isCatchingUp());
    if (was && !progress.isDeferred()) {
      emit(progress.packet());
    }
  }

  private void reportProgress() {
    if (!progressReported) {
      progressReported = true;
      emit(progress.packet());
    }
  }

  private void emit(Packet packet) {
    markIdle(false);
    output.collect(new StreamRecord<>(packet));
  }

  /// The watermark of an idle reader does not hold back those of the others.
  private void markIdle(boolean now) {
    if (idle != now) {
      idle = now;
      output.emitWatermarkStatus(now ? WatermarkStatus.IDLE : WatermarkStatus.ACTIVE);
    }
  }
}
