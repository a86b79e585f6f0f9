package barnabas.bench.bare;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestHeader;

/// The responses that the produce rows need, all of them successes.
final class BareProtocol {
  private static final int NODE = 1;

  /// The highest versions for Kafka's producer. Later ones identify topics by id.
  private static final Map<ApiKeys, Integer> VERSIONS =
      Map.of(
          ApiKeys.API_VERSIONS, 4,
          ApiKeys.METADATA, 9,
          ApiKeys.INIT_PRODUCER_ID, 4,
          ApiKeys.PRODUCE, 9);

  private final int port;

  /// The next offset of each partition, by topic.
  private final Map<String, long[]> endOffsets = new LinkedHashMap<>();

  BareProtocol(int port) {
    this.port = port;
  }

  /// A response with its length prefix.
  ///
  /// @param batchBytes the size of the request's largest batch; 0 if it has none
  record Handled(ByteBuffer response, int batchBytes) {}

  Handled handle(ByteBuffer request) {
    RequestHeader header = RequestHeader.parse(request);
    var body = new ByteBufferAccessor(request);
    short version = header.apiVersion();
    if (header.apiKey() == ApiKeys.PRODUCE) {
      return produce(header, new ProduceRequestData(body, version));
    }
    ApiMessage response =
        switch (header.apiKey()) {
          case API_VERSIONS -> apiVersions();
          case METADATA -> metadata();
          case INIT_PRODUCER_ID -> new InitProducerIdResponseData().setProducerId(1);
          case CREATE_TOPICS -> create(new CreateTopicsRequestData(body, version));
          case DELETE_TOPICS -> deleteAll();
          default -> throw new IllegalArgumentException("only producers are served: " + header);
        };
    return new Handled(frame(header, response), 0);
  }

  private Handled produce(RequestHeader header, ProduceRequestData request) {
    var response = new ProduceResponseData();
    int batchBytes = 0;
    for (var topic : request.topicData()) {
      var produced = new ProduceResponseData.TopicProduceResponse().setName(topic.name());
      long[] ends = Objects.requireNonNull(endOffsets.get(topic.name()), topic.name());
      for (var partition : topic.partitionData()) {
        int index = partition.index();
        long baseOffset = ends[index];
        ends[index] = checkAndAssignOffsets((MemoryRecords) partition.records(), baseOffset);
        batchBytes = Math.max(batchBytes, partition.records().sizeInBytes());
        produced
            .partitionResponses()
            .add(
                new ProduceResponseData.PartitionProduceResponse()
                    .setIndex(index)
                    .setBaseOffset(baseOffset));
      }
      response.responses().add(produced);
    }
    return new Handled(frame(header, response), batchBytes);
  }

  /// Verifies the batches' checksums, which the protocol requires of every broker.
  ///
  /// @return the offset after the batches
  private static long checkAndAssignOffsets(MemoryRecords records, long baseOffset) {
    long next = baseOffset;
    for (var batch : records.batches()) {
      batch.ensureValid();
      batch.setLastOffset(next + batch.lastOffset() - batch.baseOffset());
      next = batch.nextOffset();
    }
    return next;
  }

  private static ApiMessage apiVersions() {
    var response = new ApiVersionsResponseData();
    VERSIONS.forEach(
        (key, highest) ->
            response
                .apiKeys()
                .add(
                    new ApiVersionsResponseData.ApiVersion()
                        .setApiKey(key.id)
                        .setMaxVersion(highest.shortValue())));
    return response;
  }

  private ApiMessage metadata() {
    var response = new MetadataResponseData().setClusterId("bare").setControllerId(NODE);
    var broker = new MetadataResponseData.MetadataResponseBroker();
    response.brokers().add(broker.setNodeId(NODE).setHost("127.0.0.1").setPort(port));
    endOffsets.forEach(
        (name, ends) -> {
          var topic = new MetadataResponseData.MetadataResponseTopic().setName(name);
          for (int i = 0; i < ends.length; i++) {
            topic
                .partitions()
                .add(
                    new MetadataResponseData.MetadataResponsePartition()
                        .setPartitionIndex(i)
                        .setLeaderId(NODE)
                        .setReplicaNodes(List.of(NODE))
                        .setIsrNodes(List.of(NODE)));
          }
          response.topics().add(topic);
        });
    return response;
  }

  private ApiMessage create(CreateTopicsRequestData request) {
    request
        .topics()
        .forEach(topic -> endOffsets.put(topic.name(), new long[topic.numPartitions()]));
    return new CreateTopicsResponseData();
  }

  /// The rows use one topic at a time.
  private ApiMessage deleteAll() {
    endOffsets.clear();
    return new DeleteTopicsResponseData();
  }

  private static ByteBuffer frame(RequestHeader request, ApiMessage response) {
    ByteBuffer body = MessageUtil.toByteBufferAccessor(response, request.apiVersion()).buffer();
    // The header's version is also the size of its empty tagged fields.
    int headerBytes = Integer.BYTES + request.apiKey().responseHeaderVersion(request.apiVersion());
    return ByteBuffer.allocate(Integer.BYTES + headerBytes + body.remaining())
        .putInt(headerBytes + body.remaining())
        .putInt(request.correlationId())
        .position(Integer.BYTES + headerBytes)
        .put(body)
        .flip();
  }
}
