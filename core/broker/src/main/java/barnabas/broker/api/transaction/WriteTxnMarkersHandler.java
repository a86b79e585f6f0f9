package barnabas.broker.api.transaction;

import barnabas.broker.api.common.Authorizations;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.common.PartitionCalls;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.replica.Partition;
import barnabas.replica.model.Marker;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.WriteTxnMarkersRequest;
import barnabas.wire.WriteTxnMarkersRequest.WritableTxnMarker;
import barnabas.wire.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import barnabas.wire.WriteTxnMarkersResponse;
import barnabas.wire.WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult;
import barnabas.wire.WriteTxnMarkersResponse.WritableTxnMarkerResult;
import barnabas.wire.WriteTxnMarkersResponse.WritableTxnMarkerTopicResult;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// WriteTxnMarkers, key 27, versions 1 to 2: ends transactions in partitions, as tools do with
/// hanging ones.
///
/// - 2 says whether the transaction raised its producer's epoch (KIP-1228).
///
/// If the broker has an inter-broker listener, a commit is accepted only there.
record WriteTxnMarkersHandler(Shard shard) implements Handler {
  private static final Logger LOG = LoggerFactory.getLogger(WriteTxnMarkersHandler.class);
  private static final int RAISES_EPOCH = 2;

  @Override
  public void handle(RequestContext context) {
    WriteTxnMarkersRequest request = WriteTxnMarkersRequest.read(context.body(), context.version());
    boolean onlyAborts = request.markers().stream().noneMatch(WritableTxnMarker::transactionResult);
    if (!(context.may(Operation.ALTER, Resource.CLUSTER) && onlyAborts)
        && Authorizations.refusedUnlessBroker(context, shard)) {
      return;
    }
    PartitionCalls<ErrorCode> calls =
        new PartitionCalls<>(
            shard, context, error -> error, answers -> context.answer(response(request, answers)));
    String client = context.describe();
    for (WritableTxnMarker asked : request.markers()) {
      Marker marker =
          new Marker(
              asked.producerId(),
              asked.producerEpoch(),
              asked.transactionResult(),
              asked.coordinatorEpoch(),
              asked.transactionVersion() >= RAISES_EPOCH,
              Long.MAX_VALUE,
              -1);
      for (WritableTxnMarkerTopic topic : asked.topics()) {
        for (int index : topic.partitionIndexes()) {
          calls.ask(
              shard.image().topic(topic.name()),
              index,
              (partition, answer) -> write(client, partition, marker, answer));
        }
      }
    }
    calls.go();
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return response(WriteTxnMarkersRequest.read(body, version), PartitionCalls.forAll(error));
  }

  private static void write(
      String client, Partition partition, Marker marker, Consumer<ErrorCode> answer) {
    if (marker.producerId() < 0 || marker.producerEpoch() < 0) {
      answer.accept(ErrorCode.INVALID_REQUEST);
      return;
    }
    partition.appendMarker(
        marker,
        error -> {
          if (error == ErrorCode.NONE) {
            LOG.info(
                "{}-{}: the transaction of producer {} is {} by {}",
                partition.topic(),
                partition.id().partition(),
                marker.producerId(),
                marker.committed() ? "committed" : "aborted",
                client);
          }
          answer.accept(error);
        });
  }

  private static WriteTxnMarkersResponse response(
      WriteTxnMarkersRequest request, List<ErrorCode> answers) {
    Iterator<ErrorCode> next = answers.iterator();
    List<WritableTxnMarkerResult> markers = new ArrayList<>();
    for (WritableTxnMarker asked : request.markers()) {
      List<WritableTxnMarkerTopicResult> topics = new ArrayList<>();
      for (WritableTxnMarkerTopic topic : asked.topics()) {
        List<WritableTxnMarkerPartitionResult> partitions = new ArrayList<>();
        for (int index : topic.partitionIndexes()) {
          partitions.add(new WritableTxnMarkerPartitionResult(index, next.next().code()));
        }
        topics.add(new WritableTxnMarkerTopicResult(topic.name(), partitions));
      }
      markers.add(new WritableTxnMarkerResult(asked.producerId(), topics));
    }
    return WriteTxnMarkersResponse.DEFAULT.withMarkers(markers);
  }
}
