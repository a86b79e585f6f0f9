package barnabas.sim.history;

import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.AddPartitionsToTxnRequest;
import barnabas.wire.AddPartitionsToTxnResponse;
import barnabas.wire.ConsumerGroupHeartbeatRequest;
import barnabas.wire.ConsumerGroupHeartbeatResponse;
import barnabas.wire.EndTxnRequest;
import barnabas.wire.EndTxnResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.HeartbeatResponse;
import barnabas.wire.InitProducerIdRequest;
import barnabas.wire.InitProducerIdResponse;
import barnabas.wire.JoinGroupRequest;
import barnabas.wire.JoinGroupResponse;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.OffsetFetchResponse;
import barnabas.wire.Payload;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceResponse;
import barnabas.wire.ShareAcknowledgeRequest;
import barnabas.wire.ShareAcknowledgeResponse;
import barnabas.wire.ShareFetchRequest;
import barnabas.wire.ShareFetchResponse;
import barnabas.wire.SyncGroupRequest;
import barnabas.wire.SyncGroupResponse;
import barnabas.wire.TxnOffsetCommitRequest;
import barnabas.wire.TxnOffsetCommitResponse;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Formats the relevant fields of requests and responses for a trace.
public final class TraceFormat {
  private TraceFormat() {}

  public static String of(@Nullable Object message) {
    return switch (message) {
      case null -> "";
      case ProduceRequest request -> of(request);
      case ProduceResponse response -> of(response);
      case InitProducerIdResponse r ->
          "%s id %d epoch %d".formatted(code(r.errorCode()), r.producerId(), r.producerEpoch());
      case InitProducerIdRequest r when r.transactionalId() != null ->
          "%s id %d epoch %d".formatted(r.transactionalId(), r.producerId(), r.producerEpoch());
      case EndTxnRequest r ->
          "%s id %d epoch %d"
              .formatted(r.committed() ? "commit" : "abort", r.producerId(), r.producerEpoch());
      case EndTxnResponse r -> code(r.errorCode());
      case AddPartitionsToTxnRequest r -> r.v3AndBelowTopics().toString();
      case AddPartitionsToTxnResponse r -> r.resultsByTopicV3AndBelow().toString();
      case TxnOffsetCommitRequest r ->
          "%s generation %d id %d epoch %d %s"
              .formatted(
                  r.groupId(),
                  r.generationIdOrMemberEpoch(),
                  r.producerId(),
                  r.producerEpoch(),
                  r.topics());
      case TxnOffsetCommitResponse r -> r.topics().toString();
      case JoinGroupRequest r -> "%s member '%s'".formatted(r.groupId(), r.memberId());
      case JoinGroupResponse r ->
          "%s generation %d member %s leader %s"
              .formatted(code(r.errorCode()), r.generationId(), r.memberId(), r.leader());
      case SyncGroupRequest r ->
          "%s generation %d member %s".formatted(r.groupId(), r.generationId(), r.memberId());
      case SyncGroupResponse r -> code(r.errorCode());
      case HeartbeatResponse r -> code(r.errorCode());
      case ConsumerGroupHeartbeatRequest r ->
          "%s epoch %d member %s owns %s"
              .formatted(r.groupId(), r.memberEpoch(), r.memberId(), r.topicPartitions());
      case ConsumerGroupHeartbeatResponse r ->
          "%s epoch %d is assigned %s"
              .formatted(code(r.errorCode()), r.memberEpoch(), r.assignment());
      case OffsetCommitRequest request -> of(request);
      case OffsetCommitResponse response -> of(response);
      case OffsetFetchResponse response -> of(response);
      case ShareFetchRequest r -> "epoch %d %s".formatted(r.shareSessionEpoch(), r.topics());
      case ShareFetchResponse response -> of(response);
      case ShareAcknowledgeRequest r -> "epoch %d %s".formatted(r.shareSessionEpoch(), r.topics());
      case ShareAcknowledgeResponse r -> code(r.errorCode()) + " " + r.responses();
      default -> "";
    };
  }

  private static String of(ShareFetchResponse response) {
    StringJoiner words = new StringJoiner(", ").add(code(response.errorCode()));
    for (var topic : response.responses()) {
      for (var each : topic.partitions()) {
        words.add(
            "%d: %s, acknowledged %s, %s"
                .formatted(
                    each.partitionIndex(),
                    code(each.errorCode()),
                    code(each.acknowledgeErrorCode()),
                    each.acquiredRecords()));
      }
    }
    return words.toString();
  }

  private static String of(ProduceRequest request) {
    StringJoiner text = new StringJoiner(", ");
    for (ProduceRequest.TopicProduceData topic : request.topicData()) {
      for (ProduceRequest.PartitionProduceData partition : topic.partitionData()) {
        if (partition.records() instanceof Payload.Memory memory) {
          for (RecordBatch batch : RecordBatches.in(memory.bytes())) {
            text.add(
                "%s-%d: %d records of producer %d epoch %d from sequence %d"
                    .formatted(
                        topic.name(),
                        partition.index(),
                        batch.recordCount(),
                        batch.producerId(),
                        batch.producerEpoch(),
                        batch.baseSequence()));
          }
        }
      }
    }
    return text.toString();
  }

  private static String of(ProduceResponse response) {
    StringJoiner text = new StringJoiner(", ");
    for (ProduceResponse.TopicProduceResponse topic : response.responses()) {
      for (ProduceResponse.PartitionProduceResponse p : topic.partitionResponses()) {
        text.add(
            "%s-%d: %s offset %d"
                .formatted(topic.name(), p.index(), code(p.errorCode()), p.baseOffset()));
      }
    }
    return text.toString();
  }

  private static String of(OffsetCommitRequest request) {
    StringJoiner text = new StringJoiner(", ");
    text.add(
        "%s generation %d member %s"
            .formatted(request.groupId(), request.generationIdOrMemberEpoch(), request.memberId()));
    for (OffsetCommitRequest.OffsetCommitRequestTopic topic : request.topics()) {
      for (OffsetCommitRequest.OffsetCommitRequestPartition p : topic.partitions()) {
        text.add("%s-%d: %d".formatted(topic.name(), p.partitionIndex(), p.committedOffset()));
      }
    }
    return text.toString();
  }

  private static String of(OffsetCommitResponse response) {
    StringJoiner text = new StringJoiner(", ");
    for (OffsetCommitResponse.OffsetCommitResponseTopic topic : response.topics()) {
      for (OffsetCommitResponse.OffsetCommitResponsePartition p : topic.partitions()) {
        text.add("%s-%d: %s".formatted(topic.name(), p.partitionIndex(), code(p.errorCode())));
      }
    }
    return text.toString();
  }

  private static String of(OffsetFetchResponse response) {
    StringJoiner text = new StringJoiner(", ");
    for (OffsetFetchResponse.OffsetFetchResponseGroup group : response.groups()) {
      text.add(group.groupId() + " " + code(group.errorCode()));
      for (OffsetFetchResponse.OffsetFetchResponseTopics topic : group.topics()) {
        for (OffsetFetchResponse.OffsetFetchResponsePartitions p : topic.partitions()) {
          text.add("%s-%d: %d".formatted(topic.name(), p.partitionIndex(), p.committedOffset()));
        }
      }
    }
    return text.toString();
  }

  private static String code(short number) {
    ErrorCode code = ErrorCode.of(number);
    return code == ErrorCode.NONE ? "ok" : code.toString();
  }
}
