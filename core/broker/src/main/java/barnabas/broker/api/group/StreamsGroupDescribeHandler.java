package barnabas.broker.api.group;

import static barnabas.metadata.acl.Operation.DESCRIBE;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Authorizations;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.coordinator.streams.StreamsDescriptions;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.image.Features;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.StreamsGroupDescribeRequest;
import barnabas.wire.StreamsGroupDescribeResponse;
import barnabas.wire.StreamsGroupDescribeResponse.DescribedGroup;
import barnabas.wire.StreamsGroupDescribeResponse.Subtopology;
import barnabas.wire.StreamsGroupDescribeResponse.Topology;
import barnabas.wire.StreamsGroupDescribeResponse.TopologyDescription;
import barnabas.wire.StreamsGroupDescribeResponse.TopologyDescriptionNode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// StreamsGroupDescribe, key 89, versions 0 to 1: describes streams groups (KIP-1071).
///
/// - 1 returns the topology's description (KIP-1331) and the assignor (KIP-1357).
///
/// Needs `streams.version` 1, the default.
record StreamsGroupDescribeHandler(ApiContext apis, GroupCalls groups) implements Handler {

  @Override
  public void handle(RequestContext context) {
    var request = StreamsGroupDescribeRequest.read(context.body(), context.version());
    if (Features.level(apis.shard().image(), Features.STREAMS_VERSION) == 0) {
      context.fail(ErrorCode.UNSUPPORTED_VERSION, StreamsGroupHeartbeatHandler.DISABLED);
      return;
    }
    boolean operations = request.includeAuthorizedOperations();
    boolean nodes = request.includeTopologyDescription();
    groups.<DescribedGroup>askEach(
        context,
        DESCRIBE,
        request.groupIds(),
        (coordinator, groupId, answer) ->
            coordinator.streamsDescriptions().describe(groupId, nodes, answer),
        StreamsDescriptions::refused,
        answers ->
            context.answer(
                StreamsGroupDescribeResponse.DEFAULT.withGroups(
                    answers.stream().map(group -> allowed(context, group, operations)).toList())));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return StreamsGroupDescribeResponse.DEFAULT.withGroups(
        StreamsGroupDescribeRequest.read(body, version).groupIds().stream()
            .map(groupId -> StreamsDescriptions.refused(groupId, error).withErrorMessage(message))
            .toList());
  }

  private static DescribedGroup allowed(
      RequestContext context, DescribedGroup group, boolean operations) {
    if (!topics(group).stream().allMatch(name -> context.allows(DESCRIBE, Resource.topic(name)))) {
      return StreamsDescriptions.refused(group.groupId(), ErrorCode.TOPIC_AUTHORIZATION_FAILED)
          .withErrorMessage("The group uses topics that the client may not describe.");
    }
    return operations && group.errorCode() == ErrorCode.NONE.code()
        ? group.withAuthorizedOperations(Authorizations.onGroup(context, group.groupId()))
        : group;
  }

  /// Every topic that the response would name.
  private static SortedSet<String> topics(DescribedGroup group) {
    SortedSet<String> names = new TreeSet<>();
    List<Subtopology> parts =
        group.topology() instanceof Topology topology ? topology.subtopologies() : null;
    for (Subtopology part : parts == null ? List.<Subtopology>of() : parts) {
      names.addAll(part.sourceTopics());
      names.addAll(part.repartitionSinkTopics());
      part.repartitionSourceTopics().forEach(topic -> names.add(topic.name()));
      part.stateChangelogTopics().forEach(topic -> names.add(topic.name()));
    }
    if (group.topologyDescription() instanceof TopologyDescription description) {
      List<TopologyDescriptionNode> nodes = new ArrayList<>();
      description.subtopologies().forEach(part -> nodes.addAll(part.nodes()));
      description.globalStores().forEach(store -> nodes.add(store.source()));
      SortedSet<String> named = new TreeSet<>();
      for (TopologyDescriptionNode node : nodes) {
        named.addAll(node.sourceTopics());
        if (node.sinkTopic() instanceof String sink) {
          named.add(sink);
        }
      }
      // Nodes name repartition topics without the application id.
      named.removeIf(name -> names.contains(group.groupId() + "-" + name));
      names.addAll(named);
    }
    return names;
  }
}
