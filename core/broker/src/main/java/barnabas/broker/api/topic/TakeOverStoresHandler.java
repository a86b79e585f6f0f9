package barnabas.broker.api.topic;

import barnabas.broker.api.common.Handler;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.command.TakeOverStores;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.RemoteLogs;
import barnabas.metadata.image.RemotePointer;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.TakeOverStoresRequest;
import barnabas.wire.TakeOverStoresResponse;
import java.util.Map;

/// TakeOverStores, key 1709, version 0: describes the cluster's claims to its stores, or makes it
/// their owner (not in Apache Kafka).
record TakeOverStoresHandler(Shard shard, ControllerClient controller) implements Handler {
  private static final int TIMEOUT_MS = 30_000;

  @Override
  public void handle(RequestContext context) {
    var request = TakeOverStoresRequest.read(context.body(), context.version());
    if (context.refusedWithout(Operation.CLUSTER_ACTION, Resource.CLUSTER)) {
      return;
    }
    Command<Verdict> command = request.execute() ? command(request) : new ReadIndex();
    controller.submit(
        context,
        command,
        TIMEOUT_MS,
        verdict -> {
          RemoteLogs state = shard.image().remoteLogs();
          context
              .takeAnswerAudit()
              .accept(
                  new TakeOverStoresResponse(
                      0, verdict.code().code(), verdict.message(), Reader.NO_BYTES));
          LargeRequests.answer(
              context,
              state.pointers().values().stream().mapToLong(Map::size).sum(),
              _ ->
                  new TakeOverStoresResponse(
                      0,
                      verdict.code().code(),
                      verdict.message(),
                      EventCodec.encode(state.events())));
        });
  }

  private static TakeOverStores command(TakeOverStoresRequest request) {
    return new TakeOverStores(
        request.generation(),
        request.leaderEpoch(),
        request.nextProducerId(),
        request.partitions().stream()
            .map(
                each ->
                    new TakeOverStores.Partition(
                        new PartitionId(each.topicId(), each.index()),
                        RemotePointer.Adoption.of(each.adoption()),
                        each.replacedEndOffset()))
            .toList());
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return new TakeOverStoresResponse(0, error.code(), message, Reader.NO_BYTES);
  }
}
