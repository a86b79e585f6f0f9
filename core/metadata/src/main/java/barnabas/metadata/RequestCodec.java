package barnabas.metadata;

import barnabas.metadata.command.AdoptTopic;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.command.AlterIsr;
import barnabas.metadata.command.AlterQuotas;
import barnabas.metadata.command.AlterRemoteLogs;
import barnabas.metadata.command.AlterUsers;
import barnabas.metadata.command.BeginCluster;
import barnabas.metadata.command.ChangeBrokerState;
import barnabas.metadata.command.ClaimStore;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.ControllerRequest;
import barnabas.metadata.command.CreateAcls;
import barnabas.metadata.command.CreatePartitions;
import barnabas.metadata.command.CreateToken;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.DeleteAcls;
import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.command.FenceAllBrokers;
import barnabas.metadata.command.FinishMoves;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.command.QuorumRequest;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.command.RegisterBroker;
import barnabas.metadata.command.RegisterWithLogs;
import barnabas.metadata.command.RemoveExpiredTokens;
import barnabas.metadata.command.ResignFromIsr;
import barnabas.metadata.command.ReturnLeaders;
import barnabas.metadata.command.SetImplicitHolds;
import barnabas.metadata.command.SetLastGroups;
import barnabas.metadata.command.SetOwnership;
import barnabas.metadata.command.SetStandbyState;
import barnabas.metadata.command.SetTokenExpiry;
import barnabas.metadata.command.SettlePartitions;
import barnabas.metadata.command.SkipProducerIds;
import barnabas.metadata.command.TakeOverStores;
import barnabas.metadata.command.TakeProducerIds;
import barnabas.metadata.command.UnregisterBroker;
import barnabas.metadata.command.UpdateFeatures;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Requester;
import barnabas.wire.MalformedMessageException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.List;

/// Serializes controller requests and their responses with [ValueCodec].
///
/// The components of these records are a protocol between releases, and a test pins them. A request
/// that needs other components becomes a new kind at the end of the list, and is sent once a level
/// of `Features.BARNABAS_VERSION` allows it. An enum travels by name, so a new constant needs only
/// the level.
final class RequestCodec {
  /// The id of a kind is its place here.
  static final List<Class<?>> KINDS =
      List.of(
          AlterConfigs.class,
          AlterIsr.class,
          AlterQuotas.class,
          BeginCluster.class,
          ChangeBrokerState.class,
          CreatePartitions.class,
          CreateTopics.class,
          DeleteTopics.class,
          ElectLeaders.class,
          ReadIndex.class,
          RegisterBroker.class,
          SettlePartitions.class,
          ResignFromIsr.class,
          TakeProducerIds.class,
          UnregisterBroker.class,
          UpdateFeatures.class,
          QuorumRequest.Describe.class,
          QuorumRequest.AddVoter.class,
          QuorumRequest.RemoveVoter.class,
          MovePartitions.class,
          ReturnLeaders.class,
          CreateAcls.class,
          DeleteAcls.class,
          AlterUsers.class,
          FinishMoves.class,
          CreateToken.class,
          SetTokenExpiry.class,
          RemoveExpiredTokens.class,
          SkipProducerIds.class,
          RegisterWithLogs.class,
          FenceAllBrokers.class,
          ResignFromIsr.WithLog.class,
          AlterRemoteLogs.class,
          AlterRemoteLogs.Purged.class,
          AdoptTopic.class,
          ClaimStore.class,
          SetLastGroups.class,
          SetOwnership.class,
          TakeOverStores.class,
          ResignFromIsr.InFavourOf.class,
          AlterRemoteLogs.TrimToReplicas.class,
          SetStandbyState.class,
          SetImplicitHolds.class);

  private RequestCodec() {}

  static short id(ControllerRequest<?> request) {
    return (short) KINDS.indexOf(request.getClass());
  }

  static ByteBuffer encode(ControllerRequest<?> request) {
    return ValueCodec.encode(request.getClass(), request);
  }

  static ByteBuffer encode(Requester requester) {
    return ValueCodec.encode(Requester.class, requester);
  }

  static ControllerRequest<?> decode(short id, ByteBuffer bytes) {
    if (id < 0 || id >= KINDS.size()) {
      throw new MalformedMessageException("unknown controller request type " + id);
    }
    return (ControllerRequest<?>) ValueCodec.decode(KINDS.get(id), bytes);
  }

  static Requester decodeRequester(ByteBuffer bytes) {
    return (Requester) ValueCodec.decode(Requester.class, bytes);
  }

  static <A> ByteBuffer encodeAnswer(ControllerRequest<A> request, A answer) {
    return ValueCodec.encode(answerType(request.getClass()), answer);
  }

  @SuppressWarnings("unchecked") // A is the type that it is read as.
  static <A> A decodeAnswer(ControllerRequest<A> request, ByteBuffer bytes) {
    return (A) ValueCodec.decode(answerType(request.getClass()), bytes);
  }

  /// The `A` of the one interface that a request implements.
  static Type answerType(Class<?> kind) {
    return Command.WithVerdict.class.isAssignableFrom(kind)
        ? Verdict.class
        : ValueCodec.argument(kind.getGenericInterfaces()[0], 0);
  }
}
