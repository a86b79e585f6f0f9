package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.Decision;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Holds back a transaction coordinator's commands while the end offsets of a standby's point are
/// read (ADR 46). Owned by the coordinator's loop.
///
/// During the pause no transaction is committed, and none begins or gets a further partition.
/// Markers that are under way go on, and are reported.
public final class DecisionPause {

  /// The limit for a pause whose sender has failed.
  private static final long PAUSE_MS_MAX = 1_000;

  /// More commands end the pause early.
  private static final int HELD_MAX = 10_000;

  private final TransactionContext context;
  private final MarkerWrites markers;
  private @Nullable Pause pause;

  /// A marker of a committed transaction that its partition has not confirmed.
  public record MissingMarker(PartitionName partition, long producerId, long decidedMs) {}

  private record Pause(
      long id, Loop.Timer timer, List<MissingMarker> missing, List<Runnable> held) {}

  DecisionPause(TransactionContext context, MarkerWrites markers) {
    this.context = context;
    this.markers = markers;
  }

  /// @return false if the state is not loaded, or another pause is in force
  public boolean begin(long id) {
    if (pause != null || !context.engine().isOpen()) {
      return false;
    }
    List<MissingMarker> missing = new ArrayList<>();
    addMissingMarkers(missing);
    pause =
        new Pause(
            id, context.loop().after(PAUSE_MS_MAX, this::release), missing, new ArrayList<>());
    return true;
  }

  /// @param answer gets the markers that were missing at the beginning, once their outcomes are
  ///   committed; nothing if the pause has not lasted until now
  public void end(long id, Consumer<Optional<List<MissingMarker>>> answer) {
    if (pause == null || pause.id != id) {
      answer.accept(Optional.empty());
      return;
    }
    List<MissingMarker> missing = pause.missing;
    context.submit(
        _ -> Decision.answer(ErrorCode.NONE),
        error -> error,
        error -> answer.accept(error == ErrorCode.NONE ? Optional.of(missing) : Optional.empty()));
    release();
  }

  /// Whether a command was kept for the end of the pause.
  boolean holds(Runnable command) {
    if (pause != null && pause.held.size() >= HELD_MAX) {
      release();
    }
    return pause != null && pause.held.add(command);
  }

  void release() {
    if (pause instanceof Pause ended) {
      pause = null;
      ended.timer.cancel();
      ended.held.forEach(Runnable::run);
    }
  }

  private void addMissingMarkers(List<MissingMarker> missing) {
    for (String id : markers.ids()) {
      if (context.stored().find(id) instanceof Transaction prepared
          && prepared.state().isDecided(true)) {
        for (PartitionName partition : markers.unmarked(id, prepared)) {
          missing.add(new MissingMarker(partition, prepared.producer().id(), prepared.updatedMs()));
        }
      }
    }
  }
}
