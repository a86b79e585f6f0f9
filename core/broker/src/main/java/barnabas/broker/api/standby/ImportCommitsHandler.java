package barnabas.broker.api.standby;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.common.InternalTopicCreation;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ResultCollector;
import barnabas.coordinator.engine.Coordinator;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.Topic;
import barnabas.wire.ErrorCode;
import barnabas.wire.ImportCommitsRequest;
import barnabas.wire.ImportCommitsRequest.CommitsOfPartition;
import barnabas.wire.ImportCommitsResponse;
import barnabas.wire.ImportCommitsResponse.PartitionResult;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.function.Consumer;

/// ImportCommits, key 1713, version 0: stores the last commits that transactional ids have in a
/// standby's source (not in Apache Kafka).
///
/// A producer that repeats such a commit after a promotion gets the answer that the source has
/// given. The copier calls it in each round, so it is not audited.
record ImportCommitsHandler(ApiContext apis, InternalTopicCreation creation) implements Handler {
  static final String TOPIC = InternalTopic.TRANSACTION_STATE.topicName();

  @Override
  public void handle(RequestContext context) {
    var request = ImportCommitsRequest.read(context.body(), context.version());
    if (context.refusedWithout(Operation.CLUSTER_ACTION, Resource.CLUSTER)) {
      return;
    }
    if (apis.shard().settings().standby().isPrimary()) {
      context.fail(ErrorCode.POLICY_VIOLATION, "A primary keeps its own transactional ids.");
    } else {
      creation.then(context, () -> store(context, request));
    }
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return ImportCommitsResponse.DEFAULT
        .withErrorCode(error.code())
        .withErrorMessage(message)
        .withPartitions(
            ImportCommitsRequest.read(body, version).partitions().stream()
                .map(each -> new PartitionResult(each.index(), error.code()))
                .toList());
  }

  private void store(RequestContext context, ImportCommitsRequest request) {
    if (!(apis.shard().image().topic(TOPIC) instanceof Topic topic)) {
      context.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE, TOPIC + " could not be created yet.");
      return;
    }
    int count = topic.partitions().size();
    if (!request.partitions().stream().allMatch(each -> isValid(each, count))) {
      context.fail(
          ErrorCode.INVALID_REQUEST, "A transactional id is empty or in another partition.");
      return;
    }
    var response = ImportCommitsResponse.DEFAULT.withPartitionCount(count);
    ResultCollector.<CommitsOfPartition, PartitionResult>all(
        request.partitions(),
        (each, answer) -> store(request.forgetsAll(), each, answer),
        results -> context.step(() -> context.answer(response.withPartitions(results))));
  }

  private void store(
      boolean forgetsAll, CommitsOfPartition part, Consumer<PartitionResult> answer) {
    apis.transactions()
        .<ErrorCode>askAt(
            part.index(),
            (coordinator, stored) -> coordinator.importCommits(forgetsAll, part.commits(), stored),
            error -> error,
            error -> answer.accept(new PartitionResult(part.index(), error.code())));
  }

  private static boolean isValid(CommitsOfPartition part, int count) {
    return part.index() >= 0
        && part.index() < count
        && part.commits().stream()
            .map(each -> each.transactionalId())
            .allMatch(id -> !id.isEmpty() && Coordinator.partitionFor(id, count) == part.index());
  }
}
