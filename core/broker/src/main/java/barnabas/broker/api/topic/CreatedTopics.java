package barnabas.broker.api.topic;

import static barnabas.metadata.acl.Operation.DESCRIBE_CONFIGS;

import barnabas.broker.session.Permissions;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.config.ConfigEntry;
import barnabas.metadata.config.TopicNames;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.wire.CreateTopicsResponse.CreatableTopicConfigs;
import barnabas.wire.CreateTopicsResponse.CreatableTopicResult;
import barnabas.wire.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Builds the results of one CreateTopics response. Topics with equal configs share one list. Owned
/// by the thread that builds the response.
///
/// The topics exist already, so the response must fit: beyond a size limit, results have an error
/// in place of their configs.
final class CreatedTopics {
  /// The size of a config without its strings.
  private static final int FIXED_BYTES = 6;

  private final Configs configs;
  private final ClusterImage image;
  private final Map<Object, List<CreatableTopicConfigs>> lists = new HashMap<>();
  private final Map<CreatableTopicConfigs, CreatableTopicConfigs> shared = new HashMap<>();
  private long bytesLeft;

  /// @param bytesMax the approximate size limit of all configs
  CreatedTopics(Configs configs, ClusterImage image, long bytesMax) {
    this.configs = configs;
    this.image = image;
    this.bytesLeft = bytesMax;
  }

  /// A topic's name and error, without a description.
  static CreatableTopicResult outcome(CreateTopics.Made made) {
    return CreatableTopicResult.DEFAULT
        .withName(made.name())
        .withErrorCode(made.refusal().code().code())
        .withErrorMessage(made.refusal().message());
  }

  CreatableTopicResult result(Permissions client, CreateTopics.Made made) {
    if (made.refusal().refused()) {
      return outcome(made);
    }
    CreatableTopicResult result = outcome(made).withTopicId(made.topicId());
    if (!client.may(DESCRIBE_CONFIGS, Resource.topic(made.name()))) {
      return result.withTopicConfigErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
    }
    if (bytesLeft <= 0) {
      return result.withTopicConfigErrorCode(ErrorCode.INVALID_REQUEST.code());
    }
    Object alike =
        TopicNames.internal(made.name())
            ? made.name()
            : Map.entry(made.replicationFactor(), made.configs());
    List<CreatableTopicConfigs> its = lists.computeIfAbsent(alike, _ -> list(made));
    for (CreatableTopicConfigs each : its) {
      bytesLeft -= FIXED_BYTES + each.name().length() + String.valueOf(each.value()).length();
    }
    return result
        .withNumPartitions(made.partitions())
        .withReplicationFactor((short) made.replicationFactor())
        .withConfigs(its);
  }

  private List<CreatableTopicConfigs> list(CreateTopics.Made made) {
    return configs
        .describeTopic(image, made.name(), made.replicationFactor(), made.configs())
        .stream()
        .map(entry -> shared.computeIfAbsent(config(entry), first -> first))
        .toList();
  }

  private static CreatableTopicConfigs config(ConfigEntry entry) {
    return new CreatableTopicConfigs(
        entry.key().name(),
        entry.value(),
        entry.readOnly(),
        entry.source().code(),
        entry.key().sensitive());
  }
}
