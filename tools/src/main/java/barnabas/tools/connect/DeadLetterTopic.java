package barnabas.tools.connect;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.wire.CreateTopicsResponse.CreatableTopicResult;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;

/// Creates a sink's dead-letter topic before Connect does, with a higher size limit. A dead letter
/// is a record plus a stack trace, so it may exceed the default limit, and Connect drops dead
/// letters that the topic rejects.
final class DeadLetterTopic {
  private static final String KEY = "errors.deadletterqueue.topic.";

  /// The maximum size that a worker's producer sends.
  private static final Map<String, String> CONFIGS = Map.of("max.message.bytes", "33554432");

  private DeadLetterTopic() {}

  /// An existing topic is not changed. If this user may not create it, that is left to Connect.
  ///
  /// @param settings validated settings of a connector
  static void create(BlockingAdmin admin, Map<String, String> settings) {
    String name = settings.getOrDefault(KEY + "name", "").strip();
    String replicas = settings.getOrDefault(KEY + "replication.factor", "").strip();
    if (name.matches("[\\w.-]+") && replicas.matches("-1|\\d{1,3}")) {
      var _ =
          admin.askUnless(
              List.of(ErrorCode.TOPIC_ALREADY_EXISTS, ErrorCode.TOPIC_AUTHORIZATION_FAILED),
              CreatableTopicResult.DEFAULT,
              (one, reply) -> one.createTopic(name, 1, Short.parseShort(replicas), CONFIGS, reply));
    }
  }
}
