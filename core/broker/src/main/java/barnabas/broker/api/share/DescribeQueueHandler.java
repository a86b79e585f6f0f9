package barnabas.broker.api.share;

import static java.util.Objects.requireNonNullElse;

import barnabas.broker.api.common.Handler;
import barnabas.broker.peer.SharePartitionsDescribed.PartitionActivity;
import barnabas.broker.session.RequestContext;
import barnabas.coordinator.schema.ShareProgress;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.wire.DescribeQueueRequest;
import barnabas.wire.DescribeQueueResponse;
import barnabas.wire.DescribeQueueResponse.QueueHolder;
import barnabas.wire.DescribeQueueResponse.QueuePartition;
import barnabas.wire.DescribeQueueResponse.QueueRecord;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;

/// DescribeQueue, key 1703, version 0: tells what waits in a share group, who works on what, and
/// what fails (not in Apache Kafka).
record DescribeQueueHandler(ShareInspection inspection) implements Handler {
  private static final int RECORDS_MAX = 1_000;

  @Override
  public void handle(RequestContext context) {
    var request = DescribeQueueRequest.read(context.body(), context.version());
    if (context.refusedWithout(Operation.DESCRIBE, Resource.group(request.groupId()))) {
      return;
    }
    inspection.inspect(
        context,
        request.groupId(),
        Math.clamp(request.recordsMax(), 0, RECORDS_MAX),
        (refusal, found) -> {
          if (refusal != null) {
            context.fail(refusal.code(), refusal.reason());
          } else {
            context.answer(
                DescribeQueueResponse.DEFAULT.withPartitions(
                    found.stream()
                        .filter(each -> each.progress().nextOffset() >= 0)
                        .map(DescribeQueueHandler::partition)
                        .toList()));
          }
        });
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return DescribeQueueResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(message);
  }

  private static QueuePartition partition(ShareInspection.Found found) {
    ShareProgress progress = found.progress();
    PartitionActivity leader =
        requireNonNullElse(found.leader(), PartitionActivity.DEFAULT.withEndOffset(-1));
    return new QueuePartition(
        found.topic().name(),
        found.id().index(),
        progress.startOffset(),
        leader.endOffset(),
        found.unread(),
        progress.ready(),
        progress.delayed(),
        progress.blocked(),
        progress.acquired(),
        progress.archiving(),
        progress.nextDueMs(),
        progress.acceptedTotal(),
        progress.failedTotal(),
        progress.archivedTotal(),
        leader.full(),
        leader.holders().stream()
            .map(
                each ->
                    new QueueHolder(
                        each.memberId(),
                        each.clientId(),
                        each.records(),
                        each.firstOffset(),
                        each.sinceMs()))
            .toList(),
        leader.records().stream()
            .map(
                each ->
                    new QueueRecord(
                        each.offset(),
                        each.state(),
                        each.deliveryCount(),
                        each.lastFailure(),
                        each.dueMs()))
            .toList(),
        leader.deliverable());
  }
}
