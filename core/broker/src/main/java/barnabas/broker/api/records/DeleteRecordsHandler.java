package barnabas.broker.api.records;

import static barnabas.metadata.acl.Operation.DELETE;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.common.PartitionCalls;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.image.Topic;
import barnabas.replica.model.DeletedRecords;
import barnabas.wire.DeleteRecordsRequest;
import barnabas.wire.DeleteRecordsRequest.DeleteRecordsPartition;
import barnabas.wire.DeleteRecordsRequest.DeleteRecordsTopic;
import barnabas.wire.DeleteRecordsResponse;
import barnabas.wire.DeleteRecordsResponse.DeleteRecordsPartitionResult;
import barnabas.wire.DeleteRecordsResponse.DeleteRecordsTopicResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.SqlNames;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// DeleteRecords, key 21, versions 0 to 2: deletes the oldest records of partitions (KIP-107).
///
/// - 2 is flexible.
///
/// Refused for topics that are only compacted (POLICY_VIOLATION) and for internal topics
/// (INVALID_TOPIC_EXCEPTION). SQL's checkpoints are refused like compacted topics during a backup,
/// which needs those of its own time.
record DeleteRecordsHandler(ApiContext apis) implements Handler {
  /// Some clients send a timeout of 0 by default. Healthy followers need less than this.
  private static final int WAIT_MS_MIN = 1_000;

  private static final int WAIT_MS_MAX = 300_000;

  @Override
  public void handle(RequestContext context) {
    DeleteRecordsRequest request = DeleteRecordsRequest.read(context.body(), context.version());
    int timeoutMs = Math.clamp(request.timeoutMs(), WAIT_MS_MIN, WAIT_MS_MAX);
    PartitionCalls<DeletedRecords> calls =
        new PartitionCalls<>(
            apis.shard(),
            context,
            error -> new DeletedRecords(error, -1),
            answers -> context.answer(response(request, answers)));
    for (DeleteRecordsTopic topic : request.topics()) {
      boolean allowed = context.allows(DELETE, Resource.topic(topic.name()));
      Topic known = apis.shard().image().topic(topic.name());
      ErrorCode refusal = known == null ? ErrorCode.NONE : refusal(known);
      for (DeleteRecordsPartition partition : topic.partitions()) {
        int index = partition.partitionIndex();
        boolean isThere = known != null && index >= 0 && index < known.partitions().size();
        if (!allowed) {
          calls.answer(new DeletedRecords(ErrorCode.TOPIC_AUTHORIZATION_FAILED, -1));
        } else if (isThere && refusal != ErrorCode.NONE) {
          calls.answer(new DeletedRecords(refusal, -1));
        } else {
          calls.ask(
              known,
              index,
              (asked, answer) -> asked.deleteRecords(partition.offset(), timeoutMs, answer));
        }
      }
    }
    calls.go();
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return response(
        DeleteRecordsRequest.read(body, version),
        PartitionCalls.forAll(new DeletedRecords(error, -1)));
  }

  /// Why no records of a topic may be deleted.
  private ErrorCode refusal(Topic topic) {
    if (topic.internal()) {
      return ErrorCode.INVALID_TOPIC_EXCEPTION;
    } else if (topic.name().startsWith(SqlNames.CHECKPOINTS_PREFIX)
        && apis.shard().isPausedForBackup()) {
      return ErrorCode.POLICY_VIOLATION;
    }
    return TopicSettings.of(apis.configs(), apis.shard().image(), topic.name()).deleted()
        ? ErrorCode.NONE
        : ErrorCode.POLICY_VIOLATION;
  }

  private static DeleteRecordsResponse response(
      DeleteRecordsRequest request, List<DeletedRecords> answers) {
    Iterator<DeletedRecords> next = answers.iterator();
    List<DeleteRecordsTopicResult> topics = new ArrayList<>();
    for (DeleteRecordsTopic topic : request.topics()) {
      List<DeleteRecordsPartitionResult> partitions = new ArrayList<>();
      for (DeleteRecordsPartition partition : topic.partitions()) {
        DeletedRecords answer = next.next();
        partitions.add(
            new DeleteRecordsPartitionResult(
                partition.partitionIndex(), answer.lowWatermark(), answer.error().code()));
      }
      topics.add(new DeleteRecordsTopicResult(topic.name(), partitions));
    }
    return DeleteRecordsResponse.DEFAULT.withTopics(topics);
  }
}
