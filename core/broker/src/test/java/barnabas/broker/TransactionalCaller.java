package barnabas.broker;

import barnabas.metadata.config.InternalTopic;
import barnabas.record.BatchBuilder;
import barnabas.sim.ports.SimNode;
import barnabas.wire.AddOffsetsToTxnRequest;
import barnabas.wire.AddOffsetsToTxnResponse;
import barnabas.wire.AddPartitionsToTxnRequest;
import barnabas.wire.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import barnabas.wire.AddPartitionsToTxnResponse;
import barnabas.wire.ApiKey;
import barnabas.wire.EndTxnRequest;
import barnabas.wire.EndTxnResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.FindCoordinatorResponse;
import barnabas.wire.InitProducerIdRequest;
import barnabas.wire.InitProducerIdResponse;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceResponse;
import barnabas.wire.TxnOffsetCommitRequest;
import barnabas.wire.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import barnabas.wire.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import barnabas.wire.TxnOffsetCommitResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiFunction;

/// A transactional producer that sends single requests, for the topic `flights` and the group `g`.
public final class TransactionalCaller {
  final String id;
  public Caller caller;
  public long producerId = -1;
  public short epoch = -1;
  int timeoutMs = 60_000;
  String group = "g";
  String topic = "flights";
  private final boolean raisesEpoch;

  /// A connection to the leader of a partition.
  private final BiFunction<String, Integer, Caller> leaders;

  /// @param raisesEpoch whether it speaks transaction.version 2
  TransactionalCaller(OneNode node, String id, boolean raisesEpoch) {
    this.id = id;
    this.raisesEpoch = raisesEpoch;
    caller = node.caller();
    leaders = (_, _) -> caller;
    find(0, "g");
    find(1, id);
  }

  /// For a cluster whose internal topics have one partition each.
  public TransactionalCaller(Nodes nodes, String id, boolean raisesEpoch) {
    this.id = id;
    this.raisesEpoch = raisesEpoch;
    caller = nodes.caller(1);
    leaders = (name, partition) -> nodes.caller(nodes.state(name, partition).leader());
    find(0, "g");
    find(1, id);
    nodes.world.runFor(100);
    reconnect();
  }

  /// Goes to the broker that is its coordinator now.
  public void reconnect() {
    caller = leaders.apply(InternalTopic.TRANSACTION_STATE.topicName(), 0);
  }

  private void find(int keyType, String key) {
    caller.call(
        FindCoordinatorRequest.DEFAULT.withKeyType((byte) keyType).withKey(key),
        3,
        FindCoordinatorResponse.class);
  }

  public ErrorCode init() {
    var answer =
        caller.call(
            new InitProducerIdRequest(id, timeoutMs, producerId, epoch, List.of()),
            InitProducerIdResponse.class);
    return adopt(answer.errorCode(), answer.producerId(), answer.producerEpoch());
  }

  /// Writes a record, after adding its partition if the protocol needs that.
  public ErrorCode send(int partition, int sequence) {
    if (!raisesEpoch) {
      caller.call(
          new AddPartitionsToTxnRequest(
              List.of(),
              id,
              producerId,
              epoch,
              List.of(new AddPartitionsToTxnTopic(topic, List.of(partition), List.of())),
              List.of()),
          3,
          AddPartitionsToTxnResponse.class);
    }
    return produce(request(partition, sequence));
  }

  ProduceRequest request(int partition, int sequence) {
    BatchBuilder batch =
        new BatchBuilder()
            .producer(producerId, epoch, sequence)
            .transactional()
            .append(SimNode.WALL_START_MS, null, ByteBuffer.allocate(1));
    return OneNode.produce(topic, partition, batch.build().bytes()).withTransactionalId(id);
  }

  ErrorCode produce(ProduceRequest request) {
    Caller leader =
        leaders.apply(topic, request.topicData().getFirst().partitionData().getFirst().index());
    return ErrorCode.of(
        OneNode.only(leader.call(request, raisesEpoch ? 12 : 9, ProduceResponse.class))
            .errorCode());
  }

  public ErrorCode commitOffset(long offset) {
    return commitOffset(offset, "", -1);
  }

  ErrorCode commitOffset(long offset, String member, int generation) {
    if (!raisesEpoch) {
      caller.call(
          new AddOffsetsToTxnRequest(id, producerId, epoch, group, List.of()),
          AddOffsetsToTxnResponse.class);
    }
    var offsets =
        TxnOffsetCommitRequestTopic.DEFAULT
            .withName(topic)
            .withPartitions(
                List.of(TxnOffsetCommitRequestPartition.DEFAULT.withCommittedOffset(offset)));
    var answer =
        leaders
            .apply(InternalTopic.CONSUMER_OFFSETS.topicName(), 0)
            .call(
                new TxnOffsetCommitRequest(
                    id,
                    group,
                    producerId,
                    epoch,
                    generation,
                    member,
                    null,
                    List.of(offsets),
                    List.of()),
                raisesEpoch ? 5 : 3,
                TxnOffsetCommitResponse.class);
    return ErrorCode.of(answer.topics().getFirst().partitions().getFirst().errorCode());
  }

  /// Sends EndTxn; its correlation id is the result.
  int beginEnd(boolean committed) {
    return caller.send(
        new EndTxnRequest(id, producerId, epoch, committed, List.of()), raisesEpoch ? 5 : 3);
  }

  public ErrorCode end(boolean committed) {
    var answer =
        (EndTxnResponse) caller.await(ApiKey.END_TXN, raisesEpoch ? 5 : 3, beginEnd(committed));
    return adopt(answer.errorCode(), answer.producerId(), answer.producerEpoch());
  }

  private ErrorCode adopt(short error, long givenId, short givenEpoch) {
    if (givenId >= 0) {
      producerId = givenId;
      epoch = givenEpoch;
    }
    return ErrorCode.of(error);
  }
}
