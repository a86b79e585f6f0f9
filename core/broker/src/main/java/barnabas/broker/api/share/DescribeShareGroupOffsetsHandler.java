package barnabas.broker.api.share;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ResultCollector;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.Topic;
import barnabas.wire.DescribeShareGroupOffsetsRequest;
import barnabas.wire.DescribeShareGroupOffsetsRequest.WantedGroup;
import barnabas.wire.DescribeShareGroupOffsetsRequest.WantedTopic;
import barnabas.wire.DescribeShareGroupOffsetsResponse;
import barnabas.wire.DescribeShareGroupOffsetsResponse.GroupOffsets;
import barnabas.wire.DescribeShareGroupOffsetsResponse.PartitionOffset;
import barnabas.wire.DescribeShareGroupOffsetsResponse.TopicOffsets;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// DescribeShareGroupOffsets, key 90, versions 0 to 1: returns the start offsets of share groups
/// (KIP-932).
///
/// - 1 returns the lag (KIP-1226).
record DescribeShareGroupOffsetsHandler(ApiContext apis, ShareInspection inspection)
    implements Handler {
  private static final PartitionOffset NO_OFFSET =
      PartitionOffset.DEFAULT.withStartOffset(-1).withLeaderEpoch(-1);

  @Override
  public void handle(RequestContext context) {
    var request = DescribeShareGroupOffsetsRequest.read(context.body(), context.version());
    Map<String, WantedGroup> groups = new LinkedHashMap<>();
    request.groups().forEach(group -> groups.putIfAbsent(group.groupId(), group));
    ResultCollector.<WantedGroup, GroupOffsets>all(
        List.copyOf(groups.values()),
        (group, answer) -> describe(context, group, answer),
        all -> context.answer(DescribeShareGroupOffsetsResponse.DEFAULT.withGroups(all)));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return DescribeShareGroupOffsetsResponse.DEFAULT.withGroups(
        DescribeShareGroupOffsetsRequest.read(body, version).groups().stream()
            .map(group -> refused(group, error).withErrorMessage(message))
            .toList());
  }

  private void describe(RequestContext context, WantedGroup group, Consumer<GroupOffsets> answer) {
    if (!context.allows(Operation.DESCRIBE, Resource.group(group.groupId()))) {
      answer.accept(refused(group, ErrorCode.GROUP_AUTHORIZATION_FAILED));
      return;
    }
    inspection.inspect(
        context,
        group.groupId(),
        0,
        (refusal, found) -> {
          if (refusal != null && refusal.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
            answer.accept(refused(group, refusal.code()));
            return;
          }
          Map<PartitionId, PartitionOffset> offsets = new LinkedHashMap<>();
          found.forEach(each -> offsets.put(each.id(), offset(each)));
          List<WantedTopic> wanted = group.topics();
          List<TopicOffsets> topics =
              wanted == null
                  ? all(found)
                  : wanted.stream().map(topic -> named(context, topic, offsets)).toList();
          answer.accept(GroupOffsets.DEFAULT.withGroupId(group.groupId()).withTopics(topics));
        });
  }

  private static List<TopicOffsets> all(List<ShareInspection.Found> found) {
    Map<Uuid, TopicOffsets> topics = new LinkedHashMap<>();
    for (ShareInspection.Found each : found) {
      topics
          .computeIfAbsent(
              each.topic().id(), id -> new TopicOffsets(each.topic().name(), id, new ArrayList<>()))
          .partitions()
          .add(offset(each));
    }
    return List.copyOf(topics.values());
  }

  private TopicOffsets named(
      RequestContext context, WantedTopic wanted, Map<PartitionId, PartitionOffset> offsets) {
    boolean allowed = context.allows(Operation.DESCRIBE, Resource.topic(wanted.topicName()));
    Topic topic = allowed ? apis.shard().image().topic(wanted.topicName()) : null;
    Uuid id = topic == null ? Uuid.ZERO : topic.id();
    PartitionOffset absent =
        allowed ? NO_OFFSET : NO_OFFSET.withErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
    return new TopicOffsets(
        wanted.topicName(),
        id,
        wanted.partitions().stream()
            .map(
                index ->
                    offsets.getOrDefault(
                        new PartitionId(id, index), absent.withPartitionIndex(index)))
            .toList());
  }

  private static PartitionOffset offset(ShareInspection.Found found) {
    int index = found.id().index();
    return new PartitionOffset(
        index,
        found.progress().startOffset(),
        found.topic().partitions().get(index).leaderEpoch(),
        found.lag(),
        ErrorCode.NONE.code(),
        null);
  }

  private static GroupOffsets refused(WantedGroup group, ErrorCode error) {
    return GroupOffsets.DEFAULT.withGroupId(group.groupId()).withErrorCode(error.code());
  }
}
