package barnabas.broker.api.topic;

import static barnabas.metadata.acl.Operation.DESCRIBE;

import barnabas.broker.api.common.Authorizations;
import barnabas.broker.api.common.BrokerView;
import barnabas.broker.session.Permissions;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.config.TopicNames;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.wire.ErrorCode;
import barnabas.wire.MetadataRequest.MetadataRequestTopic;
import barnabas.wire.MetadataResponse.MetadataResponsePartition;
import barnabas.wire.MetadataResponse.MetadataResponseTopic;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds the topics of a Metadata response from an image. Immutable, so any thread may use it.
///
/// @param withOperations whether the authorized operations are asked for
record MetadataTopics(BrokerView brokers, short version, boolean withOperations) {
  private static final short LISTENER_ERROR_SINCE = 6;

  List<MetadataResponseTopic> all(Permissions client) {
    List<MetadataResponseTopic> topics = new ArrayList<>();
    for (Topic topic : brokers.image().topics().values()) {
      if (client.may(DESCRIBE, Resource.topic(topic.name()))) {
        topics.add(described(client, topic));
      }
    }
    return topics;
  }

  /// @param refusals why topics were not created, by name
  List<MetadataResponseTopic> named(
      Permissions client, List<MetadataRequestTopic> asked, Map<String, ErrorCode> refusals) {
    ClusterImage image = brokers.image();
    List<MetadataResponseTopic> topics = new ArrayList<>(asked.size());
    for (MetadataRequestTopic topic : asked) {
      boolean byId = !topic.topicId().isZero();
      String name = topic.name();
      Topic known = find(image, topic);
      String meant = known != null ? known.name() : byId ? null : name;
      boolean denied = meant != null && !client.allows(DESCRIBE, Resource.topic(meant));
      if (known != null && !denied) {
        topics.add(described(client, known));
      } else {
        ErrorCode error =
            denied ? ErrorCode.TOPIC_AUTHORIZATION_FAILED : unknown(byId, name, refusals);
        topics.add(
            MetadataResponseTopic.DEFAULT
                .withErrorCode(error.code())
                .withName(byId ? null : name == null ? "" : name)
                .withTopicId(topic.topicId())
                .withTopicAuthorizedOperations(
                    meant == null || error == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                        ? Authorizations.NOT_ASKED
                        : operations(client, meant)));
      }
    }
    return topics;
  }

  /// Null if the topic does not exist.
  static @Nullable Topic find(ClusterImage image, MetadataRequestTopic asked) {
    String name = asked.name();
    if (!asked.topicId().isZero()) {
      return image.topic(asked.topicId());
    }
    return name == null ? null : image.topic(name);
  }

  private static ErrorCode unknown(
      boolean byId, @Nullable String name, Map<String, ErrorCode> refusals) {
    if (byId) {
      return ErrorCode.UNKNOWN_TOPIC_ID;
    }
    if (name == null || TopicNames.fault(name) != null) {
      return ErrorCode.INVALID_TOPIC_EXCEPTION;
    }
    ErrorCode refusal = refusals.getOrDefault(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    return switch (refusal) {
      case TOPIC_AUTHORIZATION_FAILED, INVALID_TOPIC_EXCEPTION -> refusal;
      case NOT_CONTROLLER, REQUEST_TIMED_OUT -> ErrorCode.LEADER_NOT_AVAILABLE;
      // Someone may still create it with other settings. Producers give up at most other errors.
      default -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    };
  }

  private MetadataResponseTopic described(Permissions client, Topic topic) {
    return new MetadataResponseTopic(
        (short) 0,
        topic.name(),
        topic.id(),
        topic.internal(),
        new Partitions(this, topic.partitions()),
        operations(client, topic.name()));
  }

  private MetadataResponsePartition described(int index, PartitionState partition) {
    ErrorCode error = brokers.leaderError(partition);
    if (error == ErrorCode.LISTENER_NOT_FOUND && version < LISTENER_ERROR_SINCE) {
      error = ErrorCode.LEADER_NOT_AVAILABLE;
    }
    return new MetadataResponsePartition(
        error.code(),
        index,
        error == ErrorCode.NONE ? partition.leader() : PartitionState.NO_LEADER,
        partition.leaderEpoch(),
        partition.replicas(),
        partition.isr(),
        brokers.offlineReplicas(partition));
  }

  private int operations(Permissions client, String topic) {
    return withOperations ? Authorizations.onTopic(client, topic) : Authorizations.NOT_ASKED;
  }

  /// A topic's partitions, each created when it is read. A million at once would take 50 MB.
  private static final class Partitions extends AbstractList<MetadataResponsePartition> {
    private final MetadataTopics topics;
    private final List<PartitionState> states;

    Partitions(MetadataTopics topics, List<PartitionState> states) {
      this.topics = topics;
      this.states = states;
    }

    @Override
    public int size() {
      return states.size();
    }

    @Override
    public MetadataResponsePartition get(int index) {
      return topics.described(index, states.get(index));
    }
  }
}
