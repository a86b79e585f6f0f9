package barnabas.tools.connect;

import barnabas.tools.connection.Administering;
import barnabas.wire.CreateTopicsResponse.CreatableTopicResult;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;

/// Makes a sink's dead-letter topic before Connect does. A dead letter is a record and a stack
/// trace, so it may exceed the usual limit, and Connect drops one that its topic refuses.
final class DeadLetterTopic {
  private static final String KEY = "errors.deadletterqueue.topic.";

  /// The most that a worker's producer sends.
  private static final Map<String, String> CONFIGS = Map.of("max.message.bytes", "33554432");

  private DeadLetterTopic() {}

  /// A topic that is there stays as it is. One that this user may not make is left to Connect.
  ///
  /// @param settings of a connector, checked
  static void create(Administering admin, Map<String, String> settings) {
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
