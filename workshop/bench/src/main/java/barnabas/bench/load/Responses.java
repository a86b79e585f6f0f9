package barnabas.bench.load;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Fully decodes and checks setup responses, and builds the [ExpectedResponse] patterns for
/// responses under load.
public final class Responses {
  /// Correlation id and tagged fields.
  private static final int HEADER_BYTES = 5;

  /// An array's or a short text's length, where it takes one byte.
  private static final int LENGTH_BYTES = 1;

  private static final int PRODUCED_PARTITION_BYTES = 33;

  public static void created(ByteBuffer answer) {
    short version = Requests.CREATE_TOPICS_VERSION;
    new CreateTopicsResponseData(body(answer, ApiKeys.CREATE_TOPICS, version), version)
        .topics()
        .forEach(
            topic -> {
              // An attempt that took too long has made it after all.
              if (topic.errorCode() != Errors.TOPIC_ALREADY_EXISTS.code()) {
                refuse(topic.errorCode(), topic.errorMessage());
              }
            });
  }

  public static void deleted(ByteBuffer answer) {
    short version = Requests.DELETE_TOPICS_VERSION;
    new DeleteTopicsResponseData(body(answer, ApiKeys.DELETE_TOPICS, version), version)
        .responses().stream()
            // A row that has failed may not have created its topic.
            .filter(one -> one.errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
            .forEach(one -> refuse(one.errorCode(), one.errorMessage()));
  }

  public static void altered(ByteBuffer answer) {
    short version = Requests.ALTER_CONFIGS_VERSION;
    new IncrementalAlterConfigsResponseData(
            body(answer, ApiKeys.INCREMENTAL_ALTER_CONFIGS, version), version)
        .responses()
        .forEach(one -> refuse(one.errorCode(), one.errorMessage()));
  }

  public static void produced(ByteBuffer answer) {
    short version = Requests.PRODUCE_VERSION;
    new ProduceResponseData(body(answer, ApiKeys.PRODUCE, version), version)
        .responses()
        .forEach(
            topic ->
                topic
                    .partitionResponses()
                    .forEach(one -> refuse(one.errorCode(), one.errorMessage())));
  }

  /// @param bytesMin of each partition
  public static void fetched(ByteBuffer answer, int bytesMin) {
    short version = Requests.FETCH_VERSION;
    var data = new FetchResponseData(body(answer, ApiKeys.FETCH, version), version);
    refuse(data.errorCode(), null);
    for (var topic : data.responses()) {
      for (var partition : topic.partitions()) {
        refuse(partition.errorCode(), null);
        if (partition.records() == null || partition.records().sizeInBytes() < bytesMin) {
          throw new IllegalStateException("a fetch returned no records");
        }
      }
    }
  }

  /// Bytes of the only partition that was asked for.
  public static long size(ByteBuffer answer) {
    short version = Requests.LOG_DIRS_VERSION;
    long bytes = 0;
    for (var directory :
        new DescribeLogDirsResponseData(body(answer, ApiKeys.DESCRIBE_LOG_DIRS, version), version)
            .results()) {
      refuse(directory.errorCode(), null);
      for (var topic : directory.topics()) {
        bytes += topic.partitions().getFirst().partitionSize();
      }
    }
    return bytes;
  }

  /// Successes of a produce request to this many partitions of one topic.
  public static ExpectedResponse producedTo(String topic, int partitions) {
    int first = HEADER_BYTES + LENGTH_BYTES + LENGTH_BYTES + topic.length() + LENGTH_BYTES;
    int[] errorsAt = new int[partitions];
    for (int i = 0; i < partitions; i++) {
      errorsAt[i] = first + i * PRODUCED_PARTITION_BYTES + Integer.BYTES;
    }
    // Behind the partitions: the topic's tagged fields, the throttle time, and tagged fields.
    int bytes = first + partitions * PRODUCED_PARTITION_BYTES + 1 + Integer.BYTES + 1;
    return new ExpectedResponse(bytes, bytes, errorsAt);
  }

  /// Responses to fetches of this many bytes of one topic. Brokers may send less, and a last batch
  /// more.
  public static ExpectedResponse fetchedFrom(String topic, int bytes) {
    int error = HEADER_BYTES + Integer.BYTES;
    int firstPartition =
        error + Short.BYTES + Integer.BYTES + 2 * LENGTH_BYTES + topic.length() + LENGTH_BYTES;
    return new ExpectedResponse(bytes / 8, bytes * 5 / 4, error, firstPartition + Integer.BYTES);
  }

  /// The partitions that the broker on this port leads, in ascending order.
  static List<Integer> ledBy(ByteBuffer answer, int port) {
    short version = Requests.METADATA_VERSION;
    var data = new MetadataResponseData(body(answer, ApiKeys.METADATA, version), version);
    List<Integer> ids =
        data.brokers().stream().filter(one -> one.port() == port).map(one -> one.nodeId()).toList();
    return data.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(partition -> ids.contains(partition.leaderId()))
        .map(partition -> partition.partitionIndex())
        .sorted()
        .toList();
  }

  static ByteBufferAccessor body(ByteBuffer answer, ApiKeys key, short version) {
    answer.position(key.responseHeaderVersion(version) >= 1 ? HEADER_BYTES : Integer.BYTES);
    return new ByteBufferAccessor(answer);
  }

  private static void refuse(short code, @Nullable String message) {
    if (code != 0) {
      throw new IllegalStateException("error " + code + (message == null ? "" : ": " + message));
    }
  }

  private Responses() {}
}
