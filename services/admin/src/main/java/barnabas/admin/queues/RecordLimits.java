package barnabas.admin.queues;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.ConfigAdmin;
import barnabas.client.ProducerRecord;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import java.util.List;

/// The configs by which a topic refuses a record.
///
/// @param bytesMax 0 if the user may not read the configs
record RecordLimits(long bytesMax, boolean needsKey) {
  static RecordLimits of(BlockingAdmin admin, String topic) {
    DescribeConfigsResult described =
        admin.askUnless(
            List.of(ErrorCode.TOPIC_AUTHORIZATION_FAILED),
            DescribeConfigsResult.DEFAULT,
            (one, reply) -> one.configs().describe(ConfigAdmin.Resource.topic(topic), reply));
    long bytesMax = 0;
    boolean needsKey = false;
    for (var config : described.configs()) {
      if (config.name().equals("max.message.bytes") && config.value() instanceof String value) {
        bytesMax = Long.parseLong(value);
      } else if (config.name().equals("cleanup.policy") && config.value() instanceof String value) {
        needsKey = value.contains("compact");
      }
    }
    return new RecordLimits(bytesMax, needsKey);
  }

  /// Half of the limit is left for the headers of the batch.
  boolean mayRefuse(ProducerRecord record, long bytes) {
    return bytes > bytesMax / 2 || (needsKey && record.key() == null);
  }
}
