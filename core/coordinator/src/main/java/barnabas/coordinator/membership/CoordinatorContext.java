package barnabas.coordinator.membership;

import barnabas.coordinator.assignment.TopicCatalogue;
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

/// The shared context of one group coordinator: the engine with its stored groups, the loop and the
/// settings. Owned by that loop.
///
/// @param name the coordinator's name in logs
/// @param history its recent rebalances
public record CoordinatorContext(
    String name,
    Loop loop,
    GroupSettings settings,
    GroupMemory memory,
    TopicCatalogue topics,
    RebalanceHistory history,
    LostEpochs lostEpochs,
    Engine<StoredGroups, GroupEvent> engine) {

  public static final long NANOS_PER_MS = 1_000_000;

  /// The latest state, committed or not. Responses based on it must go through [#answer].
  public StoredGroups stored() {
    return engine.state();
  }

  /// The error for a request whose group is missing, or of another type. A member of a standby's
  /// source must join again, since only its offsets were copied. GROUP_ID_NOT_FOUND would end it.
  ///
  /// @param epoch the member's; 0 if it joins, and negative if it leaves
  public ErrorCode groupNotFound(int epoch) {
    return epoch != 0 && topics.hasBeenStandby()
        ? ErrorCode.UNKNOWN_MEMBER_ID
        : ErrorCode.GROUP_ID_NOT_FOUND;
  }

  /// Submits a command, which is decided on the latest state.
  ///
  /// @param answered gets the response once it is committed
  /// @param refused gets the error if the command fails
  /// @return the response before it is committed; null if the command was rejected
  public <A> @Nullable A submit(
      GroupCommand<A> command, Consumer<? super A> answered, Consumer<ErrorCode> refused) {
    return engine.submit(
        command, answered, refusal -> refused.accept(Coordinator.errorOf(refusal)));
  }

  /// Answers from the newest state, once that is committed.
  ///
  /// @param refused makes the answer if it can't be committed
  public <T> void answer(
      Consumer<? super T> answer, T response, Function<ErrorCode, ? extends T> refused) {
    engine.submit(
        _ -> Decision.answer(response),
        answer,
        refusal -> answer.accept(refused.apply(Coordinator.errorOf(refusal))));
  }
}
