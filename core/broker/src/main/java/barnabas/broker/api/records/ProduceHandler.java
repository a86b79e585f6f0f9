package barnabas.broker.api.records;

import barnabas.broker.activity.ProduceSampler;
import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.common.InternalTopicCreation;
import barnabas.broker.api.common.RequestVerifier;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.Topic;
import barnabas.record.RecordBatch;
import barnabas.replica.model.AppendAnswer;
import barnabas.replica.model.AppendRequest;
import barnabas.replica.model.Verifier;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceRequest.PartitionProduceData;
import barnabas.wire.ProduceRequest.TopicProduceData;
import barnabas.wire.ProduceResponse;
import barnabas.wire.ProduceResponse.PartitionProduceResponse;
import barnabas.wire.ProduceResponse.TopicProduceResponse;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Produce, key 0, versions 3 to 13, advertised from 0: writes batches of records.
///
/// - 3 adds batches of format 2 and the transactional id.
/// - 4 may return KAFKA_STORAGE_ERROR.
/// - 5 returns the log's start offset.
/// - 7 lets batches be compressed with zstd (KIP-110).
/// - 8 returns errors for single records (KIP-467).
/// - 9 is flexible.
/// - 10 may return the current leader (KIP-951).
/// - 11 may return TRANSACTION_ABORTABLE (KIP-890).
/// - 12 lets partitions join a transaction by being written to (KIP-890).
/// - 13 names topics by their ids (KIP-516).
///
/// Versions 0 to 2 are advertised but refused: librdkafka reads them to decide which codecs it may
/// use (KAFKA-18659).
final class ProduceHandler implements Handler {
  private static final short ABORTABLE_SINCE = 11;
  private static final short JOINS_SINCE = 12;
  private static final short TOPIC_IDS_SINCE = 13;

  private final ApiContext apis;
  private final Shard shard;
  private final ProduceSampler sampler;
  private final InternalTopicCreation transactionState;

  ProduceHandler(ApiContext apis) {
    this.apis = apis;
    this.shard = apis.shard();
    this.sampler = apis.activity().sampler(shard);
    this.transactionState =
        new InternalTopicCreation(apis, InternalTopic.TRANSACTION_STATE.topicName());
  }

  @Override
  public void handle(RequestContext context) {
    ProduceRequest request =
        DuplicatePartitions.resolve(ProduceRequest.read(context.body(), context.version()));
    ErrorCode refusal = refusal(context, request);
    if (refusal == ErrorCode.NONE && !transactionState.exists() && hasTransactionalBatch(request)) {
      // A producer from another cluster would retry until a coordinator exists to refuse it.
      transactionState.begin();
    }
    PendingProduce appends =
        new PendingProduce(
            context, shard, sampler, request, verifier(request, context.version()), count(request));
    int slot = 0;
    for (TopicProduceData topic : request.topicData()) {
      Topic known = refusal == ErrorCode.NONE ? topic(topic, context.version()) : null;
      ErrorCode ofTopic = refusal == ErrorCode.NONE ? denial(context, topic, known) : refusal;
      for (PartitionProduceData partition : topic.partitionData()) {
        ErrorCode error =
            ofTopic != ErrorCode.NONE ? ofTopic : check(known, partition, context.version());
        if (error != ErrorCode.NONE || known == null) {
          appends.appended(slot, AppendAnswer.refused(error, null));
        } else {
          appends.append(slot, known, partition.index(), bytes(partition.records()));
        }
        slot++;
      }
    }
    appends.go();
  }

  @Override
  public @Nullable ResponseMessage failure(
      Reader body, short version, ErrorCode error, String message) {
    ProduceRequest request = ProduceRequest.read(body, version);
    if (request.acks() == AppendRequest.ACKS_NONE) {
      return null;
    }
    AppendAnswer refused = AppendAnswer.refused(error, null);
    List<TopicProduceResponse> topics = new ArrayList<>();
    for (TopicProduceData topic : request.topicData()) {
      List<PartitionProduceResponse> partitions =
          topic.partitionData().stream()
              .map(partition -> PendingProduce.response(partition.index(), refused))
              .toList();
      topics.add(new TopicProduceResponse(topic.name(), topic.topicId(), partitions));
    }
    return ProduceResponse.DEFAULT.withResponses(topics);
  }

  private @Nullable Topic topic(TopicProduceData topic, short version) {
    return version >= TOPIC_IDS_SINCE
        ? shard.promoted().withId(topic.topicId())
        : shard.image().topic(topic.name());
  }

  private @Nullable Verifier verifier(ProduceRequest request, short version) {
    String id = request.transactionalId();
    return id == null
        ? null
        : new RequestVerifier(
            apis,
            id,
            version >= JOINS_SINCE,
            version >= ABORTABLE_SINCE,
            ErrorCode.NOT_ENOUGH_REPLICAS);
  }

  /// An unknown id has no name against which permissions could be checked.
  private static ErrorCode denial(
      RequestContext context, TopicProduceData topic, @Nullable Topic known) {
    if (known == null && context.version() >= TOPIC_IDS_SINCE) {
      return ErrorCode.NONE;
    }
    return context.allows(
            Operation.WRITE, Resource.topic(known == null ? topic.name() : known.name()))
        ? ErrorCode.NONE
        : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }

  /// Validates the request as a whole. A transactional batch needs a transactional id that the
  /// client may use (CVE-2018-17196).
  private static ErrorCode refusal(RequestContext context, ProduceRequest request) {
    String id = request.transactionalId();
    if (hasTransactionalBatch(request)
        && (id == null || !context.allows(Operation.WRITE, Resource.transactionalId(id)))) {
      context.noteRefusal("a transactional batch was sent without an authorized transactional id");
      return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }
    return request.acks() < -1 || request.acks() > 1
        ? ErrorCode.INVALID_REQUIRED_ACKS
        : ErrorCode.NONE;
  }

  private static boolean hasTransactionalBatch(ProduceRequest request) {
    for (TopicProduceData topic : request.topicData()) {
      for (PartitionProduceData partition : topic.partitionData()) {
        if (RecordBatch.isTransactional(bytes(partition.records()))) {
          return true;
        }
      }
    }
    return false;
  }

  private ErrorCode check(@Nullable Topic topic, PartitionProduceData partition, short version) {
    if (topic == null) {
      return version >= TOPIC_IDS_SINCE
          ? ErrorCode.UNKNOWN_TOPIC_ID
          : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
    if (topic.internal()) {
      return ErrorCode.INVALID_TOPIC_EXCEPTION;
    }
    if (partition.index() < 0 || partition.index() >= topic.partitions().size()) {
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
    if (shard.promoted().isPending(topic.name(), partition.index())) {
      return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }
    return partition.records() == null ? ErrorCode.INVALID_RECORD : ErrorCode.NONE;
  }

  private static ByteBuffer bytes(@Nullable Payload records) {
    return records instanceof Payload.Memory memory ? memory.bytes() : ByteBuffer.allocate(0);
  }

  private static int count(ProduceRequest request) {
    int count = 0;
    for (TopicProduceData topic : request.topicData()) {
      count += topic.partitionData().size();
    }
    return count;
  }
}
