package barnabas.broker.api.transaction;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.CoordinatorCheck;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.common.OffsetCommits;
import barnabas.broker.api.common.RequestVerifier;
import barnabas.broker.session.RequestContext;
import barnabas.coordinator.OffsetCommit;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.state.GroupIds;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.replica.model.Verifier;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestPartition;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestTopic;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.OffsetCommitResponse.OffsetCommitResponsePartition;
import barnabas.wire.OffsetCommitResponse.OffsetCommitResponseTopic;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.TxnOffsetCommitRequest;
import barnabas.wire.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import barnabas.wire.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import barnabas.wire.TxnOffsetCommitResponse;
import barnabas.wire.TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition;
import barnabas.wire.TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// TxnOffsetCommit, key 28, versions 0 to 6: commits a group's offsets with a transaction.
///
/// - 2 adds the leader epoch of the record read last (KIP-320).
/// - 3 is flexible, and names the member, so that the group can fence it (KIP-447).
/// - 4 may return TRANSACTION_ABORTABLE (KIP-890).
/// - 5 needs no AddOffsetsToTxn before it (KIP-890).
/// - 6 names topics by their ids, and may return GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH.
final class TxnOffsetCommitHandler implements Handler {
  private static final int ABORTABLE_SINCE = 4;
  private static final int JOINS_SINCE = 5;
  private static final int IDS_SINCE = 6;

  private final ApiContext apis;
  private final CoordinatorCheck check;

  TxnOffsetCommitHandler(ApiContext apis) {
    this.apis = apis;
    this.check = new CoordinatorCheck(apis);
  }

  @Override
  public void handle(RequestContext context) {
    short version = context.version();
    TxnOffsetCommitRequest request = TxnOffsetCommitRequest.read(context.body(), version);
    if (context.refusedWithout(Operation.WRITE, Resource.transactionalId(request.transactionalId()))
        || context.refusedWithout(Operation.READ, Resource.group(request.groupId()))) {
      return;
    }
    // Only commits outside of transactions may have an empty group id, as old clients send it.
    if (!GroupIds.isValid(request.groupId())) {
      context.fail(ErrorCode.INVALID_GROUP_ID, "The group id is invalid.");
      return;
    }
    OffsetCommits.commit(
        context,
        apis.shard(),
        plain(request),
        version >= IDS_SINCE,
        (asked, answer) -> commit(context, request, asked, answer),
        answer -> context.answer(response(answer, version)));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return response(
        OffsetCommit.refused(plain(TxnOffsetCommitRequest.read(body, version)), error), version);
  }

  private void commit(
      RequestContext context,
      TxnOffsetCommitRequest request,
      OffsetCommitRequest asked,
      Consumer<OffsetCommitResponse> answer) {
    ProducerIdentity producer = new ProducerIdentity(request.producerId(), request.producerEpoch());
    Verifier verifier =
        new RequestVerifier(
            apis,
            request.transactionalId(),
            context.version() >= JOINS_SINCE,
            context.version() >= ABORTABLE_SINCE,
            ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    Function<ErrorCode, OffsetCommitResponse> refused = error -> OffsetCommit.refused(asked, error);
    short plainVersion = ApiKey.OFFSET_COMMIT.highestVersion();
    apis.groups()
        .<OffsetCommitResponse>askInTransaction(
            asked.groupId(),
            producer,
            verifier,
            (coordinator, answered) ->
                coordinator.commitOffsets(asked, plainVersion, producer, answered),
            refused,
            given ->
                context.step(() -> check.pass(context, asked.groupId(), given, refused, answer)));
  }

  /// The same offsets as an ordinary commit has them.
  private static OffsetCommitRequest plain(TxnOffsetCommitRequest request) {
    return OffsetCommitRequest.DEFAULT
        .withGroupId(request.groupId())
        .withGenerationIdOrMemberEpoch(request.generationIdOrMemberEpoch())
        .withMemberId(request.memberId())
        .withGroupInstanceId(request.groupInstanceId())
        .withTopics(request.topics().stream().map(TxnOffsetCommitHandler::plain).toList());
  }

  private static OffsetCommitRequestTopic plain(TxnOffsetCommitRequestTopic topic) {
    return new OffsetCommitRequestTopic(
        topic.name(),
        topic.topicId(),
        topic.partitions().stream().map(TxnOffsetCommitHandler::plain).toList());
  }

  private static OffsetCommitRequestPartition plain(TxnOffsetCommitRequestPartition partition) {
    return OffsetCommitRequestPartition.DEFAULT
        .withPartitionIndex(partition.partitionIndex())
        .withCommittedOffset(partition.committedOffset())
        .withCommittedLeaderEpoch(partition.committedLeaderEpoch())
        .withCommittedMetadata(partition.committedMetadata());
  }

  private static TxnOffsetCommitResponse response(OffsetCommitResponse plain, short version) {
    List<TxnOffsetCommitResponseTopic> topics = new ArrayList<>();
    for (OffsetCommitResponseTopic topic : plain.topics()) {
      List<TxnOffsetCommitResponsePartition> partitions = new ArrayList<>();
      for (OffsetCommitResponsePartition partition : topic.partitions()) {
        ErrorCode error = forProducer(ErrorCode.of(partition.errorCode()), version);
        partitions.add(
            new TxnOffsetCommitResponsePartition(partition.partitionIndex(), error.code()));
      }
      topics.add(new TxnOffsetCommitResponseTopic(topic.name(), topic.topicId(), partitions));
    }
    return TxnOffsetCommitResponse.DEFAULT.withTopics(topics);
  }

  /// Producers take every error for fatal that they don't expect here.
  private static ErrorCode forProducer(ErrorCode error, short version) {
    return switch (error) {
      case GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH ->
          version >= IDS_SINCE ? error : ErrorCode.ILLEGAL_GENERATION;
      case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, KAFKA_STORAGE_ERROR ->
          ErrorCode.NOT_COORDINATOR;
      case NOT_ENOUGH_REPLICAS, LEADER_NOT_AVAILABLE, CONCURRENT_TRANSACTIONS ->
          ErrorCode.COORDINATOR_NOT_AVAILABLE;
      default -> error;
    };
  }
}
