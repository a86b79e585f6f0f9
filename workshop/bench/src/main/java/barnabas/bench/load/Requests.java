package barnabas.bench.load;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Builds serialized requests with their length prefix, which can be sent any number of times.
public final class Requests {

  static final short PRODUCE_VERSION = 9;
  static final short FETCH_VERSION = 12;
  static final short CREATE_TOPICS_VERSION = 7;
  static final short DELETE_TOPICS_VERSION = 5;
  static final short ALTER_CONFIGS_VERSION = 1;
  static final short METADATA_VERSION = 12;
  static final short LOG_DIRS_VERSION = 4;

  /// As `fetch.max.bytes` of Kafka's consumer.
  private static final int FETCH_BYTES_MAX = 50 << 20;

  private static final int TIMEOUT_MS = 60_000;
  private static final byte TOPIC_RESOURCE = 2;
  private static final byte SET = 0;

  /// Creates a topic on one replica.
  public static ByteBuffer createTopic(String topic, int partitions, Map<String, String> configs) {
    var configured = new CreateTopicsRequestData.CreatableTopicConfigCollection();
    configs.forEach(
        (name, value) ->
            configured.add(
                new CreateTopicsRequestData.CreatableTopicConfig().setName(name).setValue(value)));
    var topics = new CreateTopicsRequestData.CreatableTopicCollection();
    topics.add(
        new CreateTopicsRequestData.CreatableTopic()
            .setName(topic)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) 1)
            .setConfigs(configured));
    return frame(
        ApiKeys.CREATE_TOPICS,
        CREATE_TOPICS_VERSION,
        new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(TIMEOUT_MS));
  }

  public static ByteBuffer deleteTopics(List<String> topics) {
    return frame(
        ApiKeys.DELETE_TOPICS,
        DELETE_TOPICS_VERSION,
        new DeleteTopicsRequestData().setTopicNames(topics).setTimeoutMs(TIMEOUT_MS));
  }

  /// Sets one configuration of a topic.
  public static ByteBuffer configure(String topic, String name, String value) {
    var configs = new IncrementalAlterConfigsRequestData.AlterableConfigCollection();
    configs.add(
        new IncrementalAlterConfigsRequestData.AlterableConfig()
            .setName(name)
            .setConfigOperation(SET)
            .setValue(value));
    var resources = new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection();
    resources.add(
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(TOPIC_RESOURCE)
            .setResourceName(topic)
            .setConfigs(configs));
    return frame(
        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
        ALTER_CONFIGS_VERSION,
        new IncrementalAlterConfigsRequestData().setResources(resources));
  }

  /// Produces a batch to each of some partitions, with acks=all and no idempotence.
  public static ByteBuffer produce(
      String topic, int firstPartition, int partitions, MemoryRecords batch) {
    return produce(
        topic,
        IntStream.range(firstPartition, firstPartition + partitions).boxed().toList(),
        _ -> batch);
  }

  /// The same for any partitions, each with its own batch.
  public static ByteBuffer produce(
      String topic, List<Integer> partitions, IntFunction<MemoryRecords> batch) {
    var data = new ArrayList<ProduceRequestData.PartitionProduceData>();
    for (int partition : partitions) {
      data.add(
          new ProduceRequestData.PartitionProduceData()
              .setIndex(partition)
              .setRecords(batch.apply(partition)));
    }
    var topics = new ProduceRequestData.TopicProduceDataCollection();
    topics.add(new ProduceRequestData.TopicProduceData().setName(topic).setPartitionData(data));
    return frame(
        ApiKeys.PRODUCE,
        PRODUCE_VERSION,
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS).setTopicData(topics));
  }

  /// Fetches from one offset of each partition, without a session.
  ///
  /// @param bytesMax of each partition
  public static ByteBuffer fetch(String topic, int partitions, long offset, int bytesMax) {
    return direct(
        fetch(topic, IntStream.range(0, partitions).boxed().toList(), _ -> offset, bytesMax));
  }

  /// The same for any partitions, each from its own offset. It is sent once, so it is on the heap.
  static ByteBuffer fetch(
      String topic, List<Integer> partitions, IntToLongFunction offset, int bytesMax) {
    var data = new ArrayList<FetchRequestData.FetchPartition>();
    for (int partition : partitions) {
      data.add(
          new FetchRequestData.FetchPartition()
              .setPartition(partition)
              .setFetchOffset(offset.applyAsLong(partition))
              .setPartitionMaxBytes(bytesMax));
    }
    return heapFrame(
        ApiKeys.FETCH,
        FETCH_VERSION,
        new FetchRequestData()
            .setMaxBytes(Math.min(FETCH_BYTES_MAX, bytesMax * partitions.size()))
            .setMinBytes(1)
            .setMaxWaitMs(500)
            .setSessionId(0)
            .setSessionEpoch(-1)
            .setTopics(
                List.of(new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(data))));
  }

  /// Asks for the leaders of a topic.
  static ByteBuffer metadata(String topic) {
    return frame(
        ApiKeys.METADATA,
        METADATA_VERSION,
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic))));
  }

  /// Asks how large a topic's only partition is.
  public static ByteBuffer describeSize(String topic) {
    var topics = new DescribeLogDirsRequestData.DescribableLogDirTopicCollection();
    topics.add(
        new DescribeLogDirsRequestData.DescribableLogDirTopic()
            .setTopic(topic)
            .setPartitions(List.of(0)));
    return frame(
        ApiKeys.DESCRIBE_LOG_DIRS,
        LOG_DIRS_VERSION,
        new DescribeLogDirsRequestData().setTopics(topics));
  }

  /// A batch of records without keys, whose values don't compress.
  public static MemoryRecords batch(int records, int valueBytes) {
    return batch(records, valueBytes, 42);
  }

  /// The same with other values for each seed.
  static MemoryRecords batch(int records, int valueBytes, int seed) {
    return batch(records, valueBytes, seed, _ -> null);
  }

  /// The same with the keys from `firstKey` on.
  public static MemoryRecords keyedBatch(int firstKey, int records, int valueBytes) {
    return batch(
        records,
        valueBytes,
        firstKey,
        i -> ByteBuffer.allocate(Integer.BYTES).putInt(firstKey + i).array());
  }

  private static MemoryRecords batch(
      int records, int valueBytes, int seed, IntFunction<byte @Nullable []> key) {
    var random = new Random(seed);
    long now = System.currentTimeMillis();
    var made = new SimpleRecord[records];
    for (int i = 0; i < records; i++) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      made[i] = new SimpleRecord(now, key.apply(i), value);
    }
    return MemoryRecords.withRecords(Compression.NONE, made);
  }

  private static ByteBuffer frame(ApiKeys key, short version, ApiMessage body) {
    return direct(heapFrame(key, version, body));
  }

  /// A socket writes a direct buffer without copying it first.
  private static ByteBuffer direct(ByteBuffer frame) {
    return ByteBuffer.allocateDirect(frame.remaining()).put(frame).flip();
  }

  private static ByteBuffer heapFrame(ApiKeys key, short version, ApiMessage body) {
    short headerVersion = key.requestHeaderVersion(version);
    var header =
        new RequestHeaderData()
            .setRequestApiKey(key.id)
            .setRequestApiVersion(version)
            .setCorrelationId(1)
            .setClientId("bench");
    ByteBuffer head = MessageUtil.toByteBufferAccessor(header, headerVersion).buffer();
    ByteBuffer rest = MessageUtil.toByteBufferAccessor(body, version).buffer();
    ByteBuffer all = ByteBuffer.allocate(4 + head.remaining() + rest.remaining());
    all.putInt(head.remaining() + rest.remaining()).put(head).put(rest).flip();
    return all;
  }

  private Requests() {}
}
