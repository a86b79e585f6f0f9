package barnabas.broker.api.common;

import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.Topic;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestPartition;
import barnabas.wire.OffsetCommitRequest.OffsetCommitRequestTopic;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.OffsetCommitResponse.OffsetCommitResponsePartition;
import barnabas.wire.OffsetCommitResponse.OffsetCommitResponseTopic;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The checks that transactional and plain offset commits share: only partitions that exist, and
/// that the client may read, reach the coordinator.
public final class OffsetCommits {
  private OffsetCommits() {}

  /// @param byId whether the request names topics by their ids
  /// @param coordinator receives the rest of the request, with names and ids, and responds to it
  /// @param answer receives the result of the whole request
  public static void commit(
      RequestContext context,
      Shard shard,
      OffsetCommitRequest request,
      boolean byId,
      BiConsumer<OffsetCommitRequest, Consumer<OffsetCommitResponse>> coordinator,
      Consumer<OffsetCommitResponse> answer) {
    List<Named> named =
        request.topics().stream().map(topic -> named(context, shard, topic, byId)).toList();
    List<OffsetCommitRequestTopic> known =
        named.stream().map(Named::there).filter(topic -> !topic.partitions().isEmpty()).toList();
    if (known.isEmpty()) {
      answer.accept(merged(named, OffsetCommitResponse.DEFAULT));
    } else {
      coordinator.accept(request.withTopics(known), given -> answer.accept(merged(named, given)));
    }
  }

  private static Named named(
      RequestContext context, Shard shard, OffsetCommitRequestTopic asked, boolean byId) {
    Topic found =
        byId ? shard.promoted().withId(asked.topicId()) : shard.image().topic(asked.name());
    if (found == null && byId) {
      return new Named(asked, null, ErrorCode.UNKNOWN_TOPIC_ID);
    }
    return context.allows(
            Operation.READ, Resource.topic(found == null ? asked.name() : found.name()))
        ? new Named(asked, found, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        : new Named(asked, null, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  /// The coordinator's response, merged with the errors of the partitions that were rejected here.
  private static OffsetCommitResponse merged(List<Named> named, OffsetCommitResponse answer) {
    Iterator<OffsetCommitResponseTopic> next = answer.topics().iterator();
    List<OffsetCommitResponseTopic> topics = new ArrayList<>();
    for (Named topic : named) {
      boolean asked = !topic.there().partitions().isEmpty();
      Iterator<OffsetCommitResponsePartition> answers =
          asked
              ? next.next().partitions().iterator()
              : List.<OffsetCommitResponsePartition>of().iterator();
      List<OffsetCommitResponsePartition> partitions = new ArrayList<>();
      for (OffsetCommitRequestPartition partition : topic.asked.partitions()) {
        partitions.add(
            topic.has(partition) ? answers.next() : answered(partition, topic.unknown()));
      }
      topics.add(
          new OffsetCommitResponseTopic(topic.asked.name(), topic.asked.topicId(), partitions));
    }
    return OffsetCommitResponse.DEFAULT.withTopics(topics);
  }

  private static OffsetCommitResponsePartition answered(
      OffsetCommitRequestPartition partition, short error) {
    return new OffsetCommitResponsePartition(partition.partitionIndex(), error);
  }

  /// A requested topic, resolved against the metadata.
  ///
  /// @param absent the error if there is no such topic
  private record Named(OffsetCommitRequestTopic asked, @Nullable Topic topic, ErrorCode absent) {

    boolean has(OffsetCommitRequestPartition partition) {
      int index = partition.partitionIndex();
      return topic != null && index >= 0 && index < topic.partitions().size();
    }

    short unknown() {
      return (topic == null ? absent : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION).code();
    }

    /// The topic with those of its partitions that there are.
    OffsetCommitRequestTopic there() {
      return topic == null
          ? asked.withPartitions(List.of())
          : asked
              .withName(topic.name())
              .withTopicId(topic.id())
              .withPartitions(asked.partitions().stream().filter(this::has).toList());
    }
  }
}
