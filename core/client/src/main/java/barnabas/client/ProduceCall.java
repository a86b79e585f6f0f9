package barnabas.client;

import barnabas.record.Compression;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceResponse;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Builds a Produce request for batches of several partitions, and extracts each batch's result
/// from the response.
final class ProduceCall {

  /// The last version that names topics.
  private static final int HIGHEST = 12;

  /// The first version that may carry zstd.
  private static final int ZSTD_LOWEST = 7;

  /// The first version with which a partition joins a transaction by itself (KIP-890).
  private static final int JOINING_LOWEST = 12;

  private ProduceCall() {}

  static Call<ProduceResponse> of(List<ProducerBatch> batches, ProducerSettings settings) {
    Map<String, List<ProduceRequest.PartitionProduceData>> topics = new TreeMap<>();
    for (ProducerBatch batch : batches) {
      topics
          .computeIfAbsent(batch.partition.topic(), t -> new ArrayList<>())
          .add(
              new ProduceRequest.PartitionProduceData(
                  batch.partition.partition(), Payload.of(batch.close().bytes())));
    }
    List<ProduceRequest.TopicProduceData> data = new ArrayList<>();
    topics.forEach(
        (topic, partitions) ->
            data.add(new ProduceRequest.TopicProduceData(topic, Uuid.ZERO, partitions)));
    ProducerSettings.Transactional transactional = settings.transactional();
    ProduceRequest request =
        ProduceRequest.DEFAULT
            .withTransactionalId(transactional == null ? null : transactional.id())
            .withAcks(settings.acks())
            .withTimeoutMs((int) settings.client().requestTimeoutMs())
            .withTopicData(data);
    boolean zstd = settings.compression().type() == Compression.ZSTD;
    return Call.of(request, ProduceResponse.class, settings.client().requestTimeoutMs())
        .from(zstd ? ZSTD_LOWEST : ApiKey.PRODUCE.lowestVersion())
        .upTo(HIGHEST);
  }

  /// The same request in the versions of a transaction's protocol.
  static Call<ProduceResponse> inTransaction(Call<ProduceResponse> call, boolean joins) {
    return joins ? call.from(JOINING_LOWEST) : call.upTo(JOINING_LOWEST - 1);
  }

  /// The result for a batch; one that is missing counts as a lost response.
  static BatchResult resultOf(ProduceResponse response, TopicPartition partition) {
    for (ProduceResponse.TopicProduceResponse topic : response.responses()) {
      if (!topic.name().equals(partition.topic())) {
        continue;
      }
      for (ProduceResponse.PartitionProduceResponse answer : topic.partitionResponses()) {
        if (answer.index() == partition.partition()) {
          return new BatchResult(
              ErrorCode.of(answer.errorCode()), message(answer), answer.baseOffset());
        }
      }
    }
    return new BatchResult(
        ErrorCode.NETWORK_EXCEPTION, "the response has no result for " + partition, -1);
  }

  private static String message(ProduceResponse.PartitionProduceResponse answer) {
    StringBuilder message = new StringBuilder();
    if (answer.errorMessage() != null) {
      message.append(answer.errorMessage());
    }
    for (ProduceResponse.BatchIndexAndErrorMessage fault : answer.recordErrors()) {
      if (answer.recordErrors().size() > 1
          || !String.valueOf(answer.errorMessage())
              .contains(String.valueOf(fault.batchIndexErrorMessage()))) {
        message.append(" [%d: %s]".formatted(fault.batchIndex(), fault.batchIndexErrorMessage()));
      }
    }
    return message.isEmpty() ? ErrorCode.of(answer.errorCode()).name() : message.toString();
  }

  /// The result of producing a batch.
  record BatchResult(ErrorCode code, String message, long baseOffset) {}
}
