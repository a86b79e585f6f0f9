package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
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
        AlterRemoteLogs,
        AlterUsers,
        CreateAcls,
        CreatePartitions,
        CreateTopics,
        DeleteAcls,
        DeleteTopics,
        ElectLeaders,
        MovePartitions,
        RegisterBroker,
        RegisterWithLogs,
        SetTokenExpiry,
        TakeProducerIds,
        Command.WithVerdict {

  /// Computes the events, and the response to send once they are committed. Has no side effects.
  Decision<A> decide(Situation situation);

  /// Whether partitions stay leaderless until it is done. Such a command may use the log's reserved
  /// space, and several entries if one is too small: every prefix of its events must be safe.
  default boolean urgent() {
    return false;
  }

  /// An estimate of the objects that it creates or alters, if they can be many in a small cluster.
  default long items() {
    return 0;
  }

  /// Whether it takes the lead from healthy leaders, which are drained first.
  default boolean changesLeadersByPlan() {
    return false;
  }

  /// A command whose response only says whether it was done.
  sealed interface WithVerdict extends Command<Verdict>
      permits AdoptTopic,
          AlterRemoteLogs.Purged,
          AlterRemoteLogs.TrimToReplicas,
          BeginCluster,
          ChangeBrokerState,
          ClaimStore,
          SetOwnership,
          TakeOverStores,
          CreateToken,
          FenceAllBrokers,
          FinishMoves,
          ReadIndex,
          RemoveExpiredTokens,
          ResignFromIsr,
          ResignFromIsr.InFavourOf,
          ResignFromIsr.WithLog,
          ReturnLeaders,
          SetLastGroups,
          SetImplicitHolds,
          SetStandbyState,
          SettlePartitions,
          SkipProducerIds,
          UnregisterBroker,
          UpdateFeatures {

    @Override
    default Verdict refused(Verdict refusal) {
      return refusal;
    }
  }

  /// The outcome of a command: events that take effect atomically, or none.
  ///
  /// @param notes the lines that the controller logs once they are committed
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

  /// The state that a command runs on.
  ///
  /// @param image the newest state: the committed image plus the pending events
  /// @param configs the requester's configuration, with the controller's for the keys that it lacks
  /// @param voters the node ids of the quorum
  record Situation(
      ClusterImage image,
      Configs configs,
      Requester requester,
      int controllerId,
      Randomness randomness,
      Drained drained,
      List<Integer> voters) {

    /// A new unique id.
    Uuid drawId() {
      return Identity.drawId(randomness);
    }
  }
}
