package barnabas.admin.offsets;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.GroupAdmin;
import barnabas.client.TopicPartition;
import barnabas.wire.ConsumerGroupDescribeResponse;
import barnabas.wire.DescribeGroupsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.GroupRebalances;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.RebalanceTag;
import barnabas.wire.StreamsGroupDescribeResponse;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Description of a group and its members, for the classic, consumer and streams protocols.
///
/// @param state such as `Stable`, `Empty` or `Assigning`
/// @param assignor the partition assignor; empty if there is none
/// @param rebalances the last ones that the coordinator remembers, oldest first; none from brokers
///   other than Barnabas
public record GroupDescription(
    String id,
    String state,
    String assignor,
    List<Member> members,
    List<GroupRebalances.Rebalance> rebalances) {

  private static final String NO_GROUP = "Dead";

  /// A member of the group.
  ///
  /// @param epoch the member epoch; null in the classic protocol
  /// @param parts its assigned partitions
  public record Member(
      String id,
      @Nullable String instance,
      String client,
      String host,
      @Nullable Integer epoch,
      SortedSet<TopicPartition> parts) {}

  /// @throws ToolFailure if there is no such group
  public static GroupDescription existing(BlockingAdmin admin, String group) {
    GroupDescription facts = of(admin, group);
    if (facts.state.equals(NO_GROUP)) {
      if (admin.groups().stream()
          .anyMatch(each -> each.groupId().equals(group) && Lookups.isQueue(each))) {
        throw new ToolFailure(
            ErrorCode.GROUP_ID_NOT_FOUND,
            "%s is a share group; './barnabas queues describe %s' shows it"
                .formatted(group, group));
      }
      throw new ToolFailure(
          ErrorCode.GROUP_ID_NOT_FOUND,
          "there is no group " + group + "; './barnabas groups list' shows them");
    }
    return facts;
  }

  /// Describes a group. An unknown group is `Dead` and has no members.
  public static GroupDescription of(BlockingAdmin admin, String group) {
    DescribeGroupsResponse.DescribedGroup classic =
        admin.ask((one, reply) -> one.groups().describe(group, reply));
    if (!classic.groupState().equals(NO_GROUP)) {
      return new GroupDescription(
          group,
          classic.groupState(),
          classic.protocolData(),
          classic.members().stream().map(GroupDescription::member).toList(),
          RebalanceTag.rebalancesIn(classic.unknownTags()));
    }
    ConsumerGroupDescribeResponse.DescribedGroup consumers =
        admin.askUnless(
            List.of(ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNSUPPORTED_VERSION),
            ConsumerGroupDescribeResponse.DescribedGroup.DEFAULT.withGroupState(NO_GROUP),
            (one, reply) -> one.groups().describeConsumers(group, reply));
    if (consumers.groupState().equals(NO_GROUP)) {
      return ofStreams(admin, group);
    }
    return new GroupDescription(
        group,
        consumers.groupState(),
        consumers.assignorName(),
        consumers.members().stream().map(GroupDescription::member).toList(),
        RebalanceTag.rebalancesIn(consumers.unknownTags()));
  }

  private static GroupDescription ofStreams(BlockingAdmin admin, String group) {
    StreamsGroupDescribeResponse.DescribedGroup streams =
        admin.askUnless(
            List.of(ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNSUPPORTED_VERSION),
            StreamsGroupDescribeResponse.DescribedGroup.DEFAULT.withGroupState(NO_GROUP),
            (one, reply) -> one.groups().describeStreams(group, reply));
    var sources = new TaskPartitions(admin, streams);
    return new GroupDescription(
        group,
        streams.groupState(),
        streams.assignorName() instanceof String assignor ? assignor : "",
        streams.members().stream()
            .map(
                member ->
                    new Member(
                        member.memberId(),
                        member.instanceId(),
                        member.clientId(),
                        member.clientHost(),
                        member.memberEpoch(),
                        sources.of(member)))
            .toList(),
        List.of());
  }

  /// @throws ToolFailure unless its offsets can be changed
  public void requireNoMembers() {
    if (!members.isEmpty()) {
      int count = members.size();
      throw new ToolFailure(
          ErrorCode.NON_EMPTY_GROUP,
          "%s is %s with %s: stop %s first, './barnabas groups describe %s' says where"
              .formatted(id, state, Counts.of(count, "member"), count == 1 ? "it" : "them", id));
    }
  }

  private static Member member(DescribeGroupsResponse.DescribedGroupMember member) {
    return new Member(
        member.memberId(),
        member.groupInstanceId(),
        member.clientId(),
        member.clientHost(),
        null,
        parts(member));
  }

  /// Empty if the group does not use the consumer protocol type.
  private static SortedSet<TopicPartition> parts(
      DescribeGroupsResponse.DescribedGroupMember member) {
    try {
      return GroupAdmin.assignment(member);
    } catch (MalformedMessageException otherProtocol) {
      return new TreeSet<>();
    }
  }

  private static Member member(ConsumerGroupDescribeResponse.Member member) {
    var parts = new TreeSet<TopicPartition>();
    for (ConsumerGroupDescribeResponse.TopicPartitions topic :
        member.assignment().topicPartitions()) {
      topic.partitions().forEach(index -> parts.add(new TopicPartition(topic.topicName(), index)));
    }
    return new Member(
        member.memberId(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        member.memberEpoch(),
        parts);
  }
}
