package barnabas.metadata.command;

import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Requester;
import barnabas.metadata.schema.Event;
import barnabas.quorum.Identity;
import barnabas.wire.Uuid;
import barnabas.world.Randomness;
import java.util.List;

/// A request to change the cluster's metadata. It computes its events and its response from the
/// latest state; the `Controller` commits the events.
///
/// @param <A> the type of its response
public sealed interface Command<A> extends ControllerRequest<A>
    permits AlterConfigs,
        AlterIsr,
        AlterQuotas,
        AlterUsers,
        BeginCluster,
        ChangeBrokerState,
        CreateAcls,
        CreatePartitions,
        CreateTopics,
        DeleteAcls,
        DeleteTopics,
        ElectLeaders,
        FinishMoves,
        MovePartitions,
        ReadIndex,
        RegisterBroker,
        ReturnLeaders,
        SettlePartitions,
        ResignFromIsr,
        TakeProducerIds,
        UnregisterBroker,
        UpdateFeatures {

  /// What should happen, and what is answered once it has. Changes nothing.
  Decision<A> decide(Situation situation);

  /// Whether partitions stay without a leader unless it is done. Such a command may use the log's
  /// reserved room, and several entries if one is too small: every prefix of its events must be
  /// safe.
  default boolean urgent() {
    return false;
  }

  /// Whether it takes the lead from healthy leaders, which are drained first.
  default boolean changesLeadersByPlan() {
    return false;
  }

  /// What was decided: events that happen together, or none.
  ///
  /// @param notes what the controller logs once they are committed
  record Decision<A>(List<Event> events, A answer, List<Note> notes) {
    public Decision {
      events = List.copyOf(events);
      notes = List.copyOf(notes);
    }

    Decision(List<Event> events, A answer) {
      this(events, answer, List.of());
    }

    static <A> Decision<A> nothing(A answer) {
      return new Decision<>(List.of(), answer);
    }
  }

  /// A line for the log.
  record Note(boolean warns, String text) {
    static Note info(String text) {
      return new Note(false, text);
    }

    static Note warning(String text) {
      return new Note(true, text);
    }
  }

  /// What is decided upon.
  ///
  /// @param image the newest state: what is committed and what was decided since
  /// @param configs the asker's configuration, and the controller's where that says nothing
  /// @param voters the node ids of the quorum
  record Situation(
      ClusterImage image,
      Configs configs,
      Requester asker,
      int controllerId,
      Randomness randomness,
      Drained drained,
      List<Integer> voters) {

    /// An id for something new.
    Uuid drawId() {
      return Identity.drawId(randomness);
    }
  }
}
