package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.groupingBy;

import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Stage;
import barnabas.sql.format.Registry;
import barnabas.sql.plan.Jobs;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.runtime.state.VoidNamespace;
import org.apache.flink.runtime.state.VoidNamespaceSerializer;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.InternalTimer;
import org.apache.flink.streaming.api.operators.InternalTimerService;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.api.operators.Triggerable;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.runtime.watermarkstatus.WatermarkStatus;
import org.apache.flink.util.MathUtils;
import org.jspecify.annotations.Nullable;

/// Runs one [Stage] on Flink's keyed state and timers. Owned by the task's thread.
///
/// The keys are divided into shards, each with its own cache. The shards process a batch of rows,
/// or the timers of a watermark, in a [ParallelRun], which keeps the order of the results. While
/// they process one batch, the task's thread emits the results of the one before and collects the
/// next.
@SuppressWarnings("NullAway.Init")
final class StageOperator extends AbstractStreamOperator<Packet>
    implements OneInputStreamOperator<Packet, Packet>, Triggerable<String, VoidNamespace> {
  /// The serial work of a task leaves little to gain from more.
  private static final int SHARDS_MAX = 4;

  private static final int BATCH_SIZE_MAX = 4_096;
  private static final int BATCH_BYTES_MAX = 2 << 20;

  /// Fewer rows are not worth the handover to other threads.
  private static final int PARALLEL_ROWS_MIN = 64;

  private final Recipe recipe;
  private final int index;
  private final Clients clients;
  private final Registry registry;
  private final MailboxExecutor mailbox;
  private final Packet.Output out = packet -> output.collect(new StreamRecord<>(packet));
  private final List<CachedState> shards = new ArrayList<>();

  private final IntSupplier changedKeys = () -> this.changedKeyCount;

  /// One for each thread of a run, since expressions are not thread-safe.
  private final List<Dataflow> dataflows = new ArrayList<>();

  private RowBatch rows = new RowBatch();
  private @Nullable ParallelRun running;
  private final List<PendingTimers.Timer> storedTimers = new ArrayList<>();
  private ListState<Long> watermarks;
  private InternalTimerService<VoidNamespace> timers;
  private MapState<String, byte[]> slots;
  private long timerBytes;
  private int changedKeyCount;

  /// The work of one shard in a run.
  private interface ShardWork {
    void run(int shard, Stage stage, ParallelRun.Output out);
  }

  StageOperator(StreamOperatorParameters<Packet> parameters, Recipe recipe, int index) {
    super(parameters);
    this.recipe = recipe;
    this.index = index;
    this.mailbox = parameters.getMailboxExecutor();
    this.clients = Clients.open(recipe.client());
    this.registry = clients.registry();
  }

  /// Flink takes no arrays as keys. A text with a letter for each byte has the same hash in any
  /// JVM.
  static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  @Override
  public void initializeState(StateInitializationContext context) throws Exception {
    watermarks = context.getOperatorStateStore().getUnionListState(States.watermarks());
    int subtasks = getRuntimeContext().getTaskInfo().getNumberOfParallelSubtasks();
    int count = Math.clamp(Runtime.getRuntime().availableProcessors() / subtasks, 1, SHARDS_MAX);
    var backend = new Backend();
    while (shards.size() < count) {
      shards.add(new CachedState(backend, !context.isRestored()));
      watermarks.get().forEach(shards.getLast()::raiseWatermark);
    }
  }

  @Override
  public void open() throws Exception {
    slots = getPartitionedState(States.slots());
    timers = getInternalTimerService(States.WAKES, VoidNamespaceSerializer.INSTANCE, this);
    stage(0);
  }

  /// The backend's current key is set only when the cache needs it.
  @Override
  public void setKeyContextElement(StreamRecord<Packet> element) {}

  @Override
  public void processElement(StreamRecord<Packet> element) {
    Packet packet = element.getValue();
    if (packet.content() instanceof Progress progress) {
      progress.addStage(changedKeys);
    }
    if (rows.isEmpty()) {
      if (packet.stage() != index && running == null) {
        output.collect(element);
        return;
      }
      mailbox.execute(this::submitRows, "process rows");
    }
    rows.add(packet, packet.stage() == index ? shardOf(packet.key()) : 0);
    if (rows.size() == BATCH_SIZE_MAX || rows.heapBytes() > BATCH_BYTES_MAX) {
      submitRows();
    }
  }

  /// The next stage gets the watermark after the results of all timers.
  @Override
  public void processWatermark(Watermark watermark) throws Exception {
    drain();
    shards.forEach(shard -> shard.raiseWatermark(watermark.getTimestamp()));
    var highest = new Watermark(watermarkMs());
    getTimeServiceManager().orElseThrow().advanceWatermark(highest);
    fireTimers(highest.getTimestamp());
    output.emitWatermark(highest);
  }

  @Override
  public void processWatermarkStatus(WatermarkStatus status) throws Exception {
    drain();
    super.processWatermarkStatus(status);
  }

  @Override
  public void onEventTime(InternalTimer<String, VoidNamespace> timer) {
    storedTimers.add(new PendingTimers.Timer(timer.getKey(), timer.getTimestamp()));
    timerBytes += timer.getKey().length();
    if (storedTimers.size() == BATCH_SIZE_MAX || timerBytes > BATCH_BYTES_MAX) {
      fireTimers(timer.getTimestamp() - 1);
    }
  }

  @Override
  public void onProcessingTime(InternalTimer<String, VoidNamespace> timer) {}

  @Override
  public void prepareSnapshotPreBarrier(long checkpointId) {
    drain();
  }

  /// Flink calls this before it takes the snapshot of the keyed state.
  @Override
  public void snapshotState(StateSnapshotContext context) throws Exception {
    Invariant.check(
        rows.isEmpty() && running == null,
        "a checkpoint must include all rows that were read",
        index);
    shards.forEach(CachedState::flush);
    changedKeyCount = 0;
    watermarks.update(List.of(watermarkMs()));
  }

  @Override
  public void close() throws Exception {
    if (running != null) {
      running.close();
      running = null;
    }
    rows = new RowBatch();
    shards.forEach(CachedState::release);
    try (clients) {
      dataflows.forEach(Dataflow::close);
    } finally {
      super.close();
    }
  }

  /// Starts the collected rows, and emits the results of the batch before.
  private void submitRows() {
    if (rows.size() < PARALLEL_ROWS_MIN || shards.size() == 1) {
      if (!rows.isEmpty()) {
        drain();
      }
      return;
    }
    try (ParallelRun before = running) {
      running = null;
      if (before != null && !before.await()) {
        before.emit(out);
      }
      countChangedKeys();
      running = ParallelRun.start(takeParts());
      if (before != null) {
        before.emit(out);
      }
    }
    mailbox.execute(this::drainUnlessCollecting, "emit results");
  }

  /// With new rows, [#submitRows] is in the mailbox.
  private void drainUnlessCollecting() {
    if (rows.isEmpty()) {
      drain();
    }
  }

  /// Processes all rows, and emits their results.
  private void drain() {
    try (ParallelRun before = running) {
      running = null;
      if (before != null) {
        before.emit(out);
      }
    }
    if (rows.size() >= PARALLEL_ROWS_MIN) {
      ParallelRun.run(takeParts(), out);
    } else if (!rows.isEmpty()) {
      RowBatch batch = rows;
      rows = new RowBatch();
      for (int at = 0; at < batch.size(); at++) {
        process(batch.packet(at), shards.get(batch.shard(at)), stage(0), out);
      }
    }
    countChangedKeys();
  }

  private void countChangedKeys() {
    requireNoRun();
    changedKeyCount = shards.stream().mapToInt(CachedState::changedKeys).sum();
  }

  private void requireNoRun() {
    Invariant.check(running == null, "the task uses the shards only between batches", index);
  }

  private List<ParallelRun.Part> takeParts() {
    RowBatch batch = rows;
    rows = new RowBatch();
    return parts(_ -> true, (shard, stage, results) -> processShard(batch, shard, stage, results));
  }

  private void processShard(RowBatch batch, int shard, Stage stage, ParallelRun.Output results) {
    CachedState state = shards.get(shard);
    int[] own = batch.indexesOf(shard);
    for (int first = 0; first < own.length; first += CachedState.PREFETCH_KEYS) {
      int end = Math.min(own.length, first + CachedState.PREFETCH_KEYS);
      state.prefetch(batch.prefetch(own, first, end));
      for (int i = first; i < end; i++) {
        results.moveTo(own[i]);
        process(batch.packet(own[i]), state, stage, results);
      }
    }
  }

  private void process(Packet packet, CachedState state, Stage stage, Packet.Output results) {
    if (packet.stage() != index) {
      results.accept(packet);
      return;
    }
    state.turnTo(packet.key());
    stage.process(packet, state, results);
    if (state.takeOverdue()) {
      state.fireUpTo(state.watermarkMs(), timeMs -> stage.wake(timeMs, state, results));
    }
  }

  /// Fires the timers from the backend, and the caches' timers up to a time.
  private void fireTimers(long untilMs) {
    requireNoRun();
    Map<Integer, List<PendingTimers.Timer>> stored =
        storedTimers.stream().collect(groupingBy(it -> shardOf(it.key().getBytes(ISO_8859_1))));
    storedTimers.clear();
    timerBytes = 0;
    List<ParallelRun.Part> parts =
        parts(
            shard -> stored.containsKey(shard) || shards.get(shard).hasTimerUpTo(untilMs),
            (shard, stage, results) -> {
              CachedState state = shards.get(shard);
              LongConsumer wake =
                  timeMs -> {
                    results.moveTo(timeMs);
                    stage.wake(timeMs, state, results);
                  };
              for (PendingTimers.Timer timer : stored.getOrDefault(shard, List.of())) {
                state.fire(timer.key(), timer.timeMs(), wake);
              }
              state.fireUpTo(untilMs, wake);
            });
    ParallelRun.run(parts, out);
  }

  private List<ParallelRun.Part> parts(IntPredicate hasWork, ShardWork work) {
    List<ParallelRun.Part> parts = new ArrayList<>();
    for (int shard : IntStream.range(0, shards.size()).filter(hasWork).toArray()) {
      Stage stage = stage(parts.size());
      parts.add(results -> work.run(shard, stage, results));
    }
    return parts;
  }

  private Stage stage(int thread) {
    if (thread == dataflows.size()) {
      dataflows.add(Jobs.plan(recipe.job(), clients.cluster(), registry));
    }
    return dataflows.get(thread).stage(index);
  }

  private int shardOf(byte[] key) {
    return Math.floorMod(MathUtils.murmurHash(Arrays.hashCode(key)), shards.size());
  }

  private long watermarkMs() {
    return shards.getFirst().watermarkMs();
  }

  /// Flink's backend has one current key, so the shards use it one at a time.
  private final class Backend implements CachedState.Store {
    @Override
    public synchronized byte @Nullable [] get(String key, String slot) throws Exception {
      setCurrentKey(key);
      return slots.get(slot);
    }

    @Override
    public synchronized Iterator<Map.Entry<String, byte[]>> all(String key) throws Exception {
      setCurrentKey(key);
      // It reads in pages, and keeps its key when the current key changes.
      Iterator<Map.Entry<String, byte[]>> entries = slots.iterator();
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          synchronized (Backend.this) {
            return entries.hasNext();
          }
        }

        @Override
        public Map.Entry<String, byte[]> next() {
          synchronized (Backend.this) {
            Map.Entry<String, byte[]> entry = entries.next();
            return Map.entry(entry.getKey(), entry.getValue());
          }
        }
      };
    }

    @Override
    public synchronized boolean isEmpty(String key) throws Exception {
      setCurrentKey(key);
      return slots.isEmpty();
    }

    @Override
    public synchronized void set(String key, String slot, byte @Nullable [] value)
        throws Exception {
      setCurrentKey(key);
      if (value == null) {
        slots.remove(slot);
      } else {
        slots.put(slot, value);
      }
    }

    @Override
    public synchronized void wakeAt(String key, long timeMs) {
      setCurrentKey(key);
      timers.registerEventTimeTimer(VoidNamespace.INSTANCE, timeMs);
    }
  }
}
