package barnabas.coordinator.streams;

import barnabas.coordinator.classic.ClassicGroups;
import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.coordinator.schema.StreamsMemberValue.HeldTask;
import barnabas.coordinator.schema.StreamsMemberValue.Task;
import barnabas.coordinator.state.ClassicProtocol;
import barnabas.coordinator.state.StreamsEvent;
import barnabas.coordinator.state.StreamsGroup;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.Refusal;
import barnabas.wire.StreamsGroupDescribeResponse.Assignment;
import barnabas.wire.StreamsGroupDescribeResponse.DescribedGroup;
import barnabas.wire.StreamsGroupDescribeResponse.Endpoint;
import barnabas.wire.StreamsGroupDescribeResponse.KeyValue;
import barnabas.wire.StreamsGroupDescribeResponse.Member;
import barnabas.wire.StreamsGroupDescribeResponse.Subtopology;
import barnabas.wire.StreamsGroupDescribeResponse.TaskIds;
import barnabas.wire.StreamsGroupDescribeResponse.TaskOffset;
import barnabas.wire.StreamsGroupDescribeResponse.TopicInfo;
import barnabas.wire.StreamsGroupDescribeResponse.Topology;
import barnabas.wire.StreamsGroupDescribeResponse.TopologyDescription;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupTopologyDescriptionUpdateRequest;
import barnabas.wire.StreamsGroupTopologyDescriptionUpdateResponse;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles StreamsGroupDescribe, and stores the topology descriptions that it returns (KIP-1331).
/// Owned by the coordinator's loop.
public record StreamsDescriptions(
    CoordinatorContext context, StreamsSessions sessions, ClassicGroups classicGroups) {
  private static final byte NOT_STORED = 1;
  private static final byte AVAILABLE = 3;

  /// The versions in which the update and the response encode a description alike.
  private static final short UPDATE_VERSION = 0;

  private static final short RESPONSE_VERSION = 1;

  /// @param nodes whether to include the topology's description
  public void describe(String groupId, boolean nodes, Consumer<DescribedGroup> answer) {
    context.answer(answer, described(groupId, nodes), code -> refused(groupId, code));
  }

  public static DescribedGroup refused(String groupId, ErrorCode code) {
    return DescribedGroup.DEFAULT.withGroupId(groupId).withErrorCode(code.code());
  }

  /// Stores the description that a member sends.
  public void update(
      StreamsGroupTopologyDescriptionUpdateRequest request,
      Consumer<StreamsGroupTopologyDescriptionUpdateResponse> answer) {
    Writer out = new Writer();
    request.topologyDescription().write(out, UPDATE_VERSION);
    var event = new StreamsEvent.Description(ClassicProtocol.copy(out.toBuffer()));
    Refusal refusal = refusal(request, event, out.size());
    context.submit(
        _ ->
            refusal == null
                ? Decision.of(List.of(event.of(request.groupId())), updated(ErrorCode.NONE))
                : Decision.answer(updated(refusal.code()).withErrorMessage(refusal.reason())),
        answer,
        code -> answer.accept(updated(code)));
  }

  public static StreamsGroupTopologyDescriptionUpdateResponse updated(ErrorCode code) {
    return StreamsGroupTopologyDescriptionUpdateResponse.DEFAULT.withErrorCode(code.code());
  }

  /// The error for an id that is not that of a streams group.
  static Refusal notFound(String groupId, ClassicGroups classicGroups) {
    return new Refusal(
        ErrorCode.GROUP_ID_NOT_FOUND,
        classicGroups.exists(groupId)
            ? "The group is not a streams group."
            : "The group was not found.");
  }

  private @Nullable Refusal refusal(
      StreamsGroupTopologyDescriptionUpdateRequest request, StreamsEvent event, int bytes) {
    StreamsGroup group = context.stored().streams(request.groupId());
    if (group == null) {
      return notFound(request.groupId(), classicGroups);
    } else if (!group.members().containsKey(request.memberId())) {
      return new Refusal(ErrorCode.UNKNOWN_MEMBER_ID, "The group has no such member.");
    } else if (request.topologyEpoch() != group.topology().epoch()) {
      return new Refusal(
          ErrorCode.INVALID_REQUEST,
          "The group's topology epoch is " + group.topology().epoch() + ".");
    }
    return bytes <= context.settings().batchBytesMax() / 2
            && context.memory().fitsStored(group.growth(event))
        ? null
        : new Refusal(
            ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED,
            "The coordinator has no space for a description of " + bytes + " bytes.");
  }

  private DescribedGroup described(String groupId, boolean nodes) {
    StreamsGroup group = context.stored().streams(groupId);
    if (group == null) {
      return refused(groupId, ErrorCode.GROUP_ID_NOT_FOUND)
          .withErrorMessage(notFound(groupId, classicGroups).reason());
    }
    LiveStreamsGroup live = sessions.group(groupId);
    TaskLayout layout = live.layout(group.topology(), context.topics());
    List<Member> members = new ArrayList<>();
    group.members().forEach((id, member) -> members.add(member(id, member, live.members.get(id))));
    DescribedGroup described =
        DescribedGroup.DEFAULT
            .withGroupId(groupId)
            .withGroupState(group.state().kafkaName)
            .withGroupEpoch(group.value().epoch())
            .withAssignmentEpoch(group.value().targetEpoch())
            .withAssignorName(StickyTaskAssignor.NAME)
            .withMembers(members)
            .withTopology(
                new Topology(
                    group.topology().epoch(),
                    group.topology().subtopologies().stream()
                        .map(part -> subtopology(part, layout))
                        .toList()));
    if (!nodes) {
      return described;
    }
    return group.description() instanceof ByteBuffer bytes
        ? described
            .withTopologyDescriptionStatus(AVAILABLE)
            .withTopologyDescription(TopologyDescription.read(new Reader(bytes), RESPONSE_VERSION))
        : described.withTopologyDescriptionStatus(NOT_STORED);
  }

  private static Subtopology subtopology(
      StreamsGroupHeartbeatRequest.Subtopology part, TaskLayout layout) {
    return new Subtopology(
        part.subtopologyId(),
        part.sourceTopics(),
        part.repartitionSinkTopics(),
        part.stateChangelogTopics().stream().map(topic -> topic(topic, layout)).toList(),
        part.repartitionSourceTopics().stream().map(topic -> topic(topic, layout)).toList());
  }

  private static TopicInfo topic(StreamsGroupHeartbeatRequest.TopicInfo topic, TaskLayout layout) {
    return new TopicInfo(
        topic.name(),
        Math.max(topic.partitions(), layout.partitions(topic.name())),
        topic.replicationFactor(),
        topic.topicConfigs().stream().map(each -> new KeyValue(each.key(), each.value())).toList());
  }

  private static Member member(
      String id, StreamsMemberValue member, LiveStreamsGroup.@Nullable Member live) {
    return new Member(
        id,
        member.epoch(),
        member.instanceId(),
        member.rackId(),
        member.clientId(),
        member.clientHost(),
        member.topologyEpoch(),
        member.processId(),
        member.endpointHost() instanceof String host
            ? new Endpoint(host, member.endpointPort())
            : null,
        member.tags().stream().map(tag -> new KeyValue(tag.key(), tag.value())).toList(),
        live == null ? List.of() : offsets(live.offsets),
        live == null ? List.of() : offsets(live.endOffsets),
        assignment(member.held().stream().map(HeldTask::task).toList()),
        assignment(member.target()),
        false);
  }

  private static List<TaskOffset> offsets(List<StreamsGroupHeartbeatRequest.TaskOffset> reported) {
    return reported.stream()
        .map(each -> new TaskOffset(each.subtopologyId(), each.partition(), each.offset()))
        .toList();
  }

  private static Assignment assignment(List<Task> tasks) {
    return new Assignment(
        Tasks.bySubtopology(tasks, false, TaskIds::new),
        Tasks.bySubtopology(tasks, true, TaskIds::new),
        List.of());
  }
}
