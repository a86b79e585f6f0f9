package barnabas.coordinator.membership;

import barnabas.coordinator.assignment.TopicCatalogue;
import barnabas.coordinator.engine.Callback;
import barnabas.coordinator.engine.Coordinator;
import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.engine.Engine;
import barnabas.coordinator.state.GroupCommand;
import barnabas.coordinator.state.GroupEvent;
import barnabas.coordinator.state.GroupMemory;
import barnabas.coordinator.state.StoredGroups;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What all parts of one group coordinator share: its stored groups behind their engine, its loop
/// and its settings. Owned by that loop.
///
/// @param name names the coordinator in logs
/// @param history the rebalances that were logged lately
public record CoordinatorContext(
    String name,
    Loop loop,
    GroupSettings settings,
    GroupMemory memory,
    TopicCatalogue topics,
    RebalanceHistory history,
    Engine<StoredGroups, GroupEvent> engine) {

  public static final long NANOS_PER_MS = 1_000_000;

  /// The newest state, committed or not. What is answered from it goes through [#answer].
  public StoredGroups stored() {
    return engine.state();
  }

  /// Submits a command, which is decided on the newest state.
  ///
  /// @param answered hears the answer once it is committed
  /// @param refused hears why there is none
  /// @return the answer before it is committed; null if there is none
  public <A> @Nullable A submit(
      GroupCommand<A> command, Consumer<? super A> answered, Consumer<ErrorCode> refused) {
    return engine.submit(
        command, Callback.of(answered, refusal -> refused.accept(Coordinator.errorOf(refusal))));
  }

  /// Answers from the newest state, once that is committed.
  ///
  /// @param refused makes the answer if it can't be committed
  public <T> void answer(
      Consumer<? super T> answer, T response, Function<ErrorCode, ? extends T> refused) {
    engine.submit(
        _ -> Decision.answer(response),
        Callback.<T>of(
            answer, refusal -> answer.accept(refused.apply(Coordinator.errorOf(refusal)))));
  }
}
