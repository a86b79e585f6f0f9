package barnabas.broker.api;

import static barnabas.broker.session.Operation.DESCRIBE;

import barnabas.broker.session.RequestContext;
import barnabas.broker.session.Resource;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListPartitionReassignmentsRequest;
import barnabas.wire.ListPartitionReassignmentsResponse;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;

/// ListPartitionReassignments, key 46, version 0: lists partitions that are moving to other brokers
/// (KIP-455).
///
/// Always empty, because no API moves replicas. Kafka's tools ask for it.
final class ListPartitionReassignmentsHandler implements Handler {

  @Override
  public void handle(RequestContext context) {
    ListPartitionReassignmentsRequest.read(context.body(), context.version());
    if (context.refusedWithout(DESCRIBE, Resource.CLUSTER)) {
      return;
    }
    context.answer(ListPartitionReassignmentsResponse.DEFAULT.withErrorMessage(null));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return ListPartitionReassignmentsResponse.DEFAULT
        .withErrorCode(error.code())
        .withErrorMessage(message);
  }
}
