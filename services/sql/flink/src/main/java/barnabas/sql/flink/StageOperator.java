package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Stage;
import barnabas.sql.plan.Jobs;
import java.util.List;
import java.util.Map;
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
import org.jspecify.annotations.Nullable;

/// Runs one [Stage] on Flink's keyed state and timers. Owned by the task's thread.
@SuppressWarnings("NullAway.Init")
final class StageOperator extends AbstractStreamOperator<Packet>
    implements OneInputStreamOperator<Packet, Packet>, Triggerable<String, VoidNamespace> {
  private final Recipe recipe;
  private final int index;
  private final Clients clients;
  private final Packet.Output out = packet -> output.collect(new StreamRecord<>(packet));
  private ListState<Long> watermarks;
  private InternalTimerService<VoidNamespace> timers;
  private MapState<String, byte[]> slots;
  private Stage stage;
  private final CachedState state = new CachedState(new Backend());
  private @Nullable Dataflow dataflow;

  StageOperator(StreamOperatorParameters<Packet> parameters, Recipe recipe, int index) {
    super(parameters);
    this.recipe = recipe;
    this.index = index;
    this.clients = Clients.open(recipe.client());
  }

  /// Flink takes no arrays as keys. A text with a letter for each byte has the same hash in any
  /// JVM.
  static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  @Override
  public void initializeState(StateInitializationContext context) throws Exception {
    watermarks = context.getOperatorStateStore().getUnionListState(States.watermarks());
    watermarks.get().forEach(state::raiseWatermark);
  }

  @Override
  public void open() throws Exception {
    slots = getPartitionedState(States.slots());
    timers = getInternalTimerService(States.WAKES, VoidNamespaceSerializer.INSTANCE, this);
    dataflow = Jobs.plan(recipe.job(), clients.cluster(), clients.registry());
    stage = dataflow.stage(index);
  }

  /// The backend's current key is set only when the cache needs it.
  @Override
  public void setKeyContextElement(StreamRecord<Packet> element) {}

  @Override
  public void processElement(StreamRecord<Packet> element) throws Exception {
    Packet packet = element.getValue();
    if (packet.stage() != index) {
      output.collect(element);
      return;
    }
    state.turnTo(text(packet.key()));
    stage.process(packet, state, out);
    if (state.takeOverdue()) {
      fireTimers();
    }
  }

  @Override
  public void processWatermark(Watermark watermark) throws Exception {
    state.raiseWatermark(watermark.getTimestamp());
    fireTimers();
  }

  @Override
  public void onEventTime(InternalTimer<String, VoidNamespace> timer) {
    state.fire(timer.getKey(), timer.getTimestamp(), this::wake);
  }

  @Override
  public void onProcessingTime(InternalTimer<String, VoidNamespace> timer) {}

  /// Flink calls this before it takes the snapshot of the keyed state.
  @Override
  public void snapshotState(StateSnapshotContext context) throws Exception {
    state.flush();
    watermarks.update(List.of(state.watermarkMs()));
  }

  @Override
  public void close() throws Exception {
    state.release();
    try (clients;
        Dataflow _ = dataflow) {
      super.close();
    }
  }

  /// The next stage gets the watermark after the results of all timers.
  private void fireTimers() throws Exception {
    var watermark = new Watermark(state.watermarkMs());
    getTimeServiceManager().orElseThrow().advanceWatermark(watermark);
    state.fireUpTo(watermark.getTimestamp(), this::wake);
    output.emitWatermark(watermark);
  }

  private void wake(long timeMs) {
    stage.wake(timeMs, state, out);
  }

  private final class Backend implements CachedState.Store {
    @Override
    public byte @Nullable [] get(String key, String slot) throws Exception {
      setCurrentKey(key);
      return slots.get(slot);
    }

    @Override
    public Iterable<Map.Entry<String, byte[]>> all(String key) throws Exception {
      setCurrentKey(key);
      return slots.entries();
    }

    @Override
    public boolean isEmpty(String key) throws Exception {
      setCurrentKey(key);
      return slots.isEmpty();
    }

    @Override
    public void set(String key, String slot, byte @Nullable [] value) throws Exception {
      setCurrentKey(key);
      if (value == null) {
        slots.remove(slot);
      } else {
        slots.put(slot, value);
      }
    }

    @Override
    public void wakeAt(String key, long timeMs) {
      setCurrentKey(key);
      timers.registerEventTimeTimer(VoidNamespace.INSTANCE, timeMs);
    }
  }
}
