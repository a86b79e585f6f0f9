package barnabas.console.api;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.deletion.DeletionChecks;
import barnabas.admin.facts.Activity;
import barnabas.admin.offsets.GroupDescription;
import barnabas.admin.offsets.OffsetPlan;
import barnabas.admin.offsets.OffsetPlan.OffsetMove;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.console.api.OffsetChange.OffsetPreview;
import barnabas.console.http.Call;
import barnabas.console.http.Routes;
import barnabas.console.user.ApiError;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The routes for consumer groups.
final class GroupRoutes {
  /// @param rebalances oldest first; they need DESCRIBE on the cluster
  /// @param uncommitted the partitions of its topics in which it has no offset, and so no known lag
  /// @param permissions what the user may do with it
  record GroupDetails(
      String id,
      String state,
      String assignor,
      List<Member> members,
      List<Rebalance> rebalances,
      Activity.GroupActivity activity,
      List<Uncommitted> uncommitted,
      List<Operation> permissions) {}

  record Member(
      String id,
      @Nullable String instanceId,
      String clientId,
      String host,
      List<Assigned> partitions) {}

  record Assigned(String topic, int partition) {}

  /// @param end null if the partition's leader does not answer
  record Uncommitted(String topic, int partition, @Nullable Long end) {}

  record Rebalance(long atMs, int epoch, int members, String reason) {}

  /// @param previewed the moves of a preview, to set exactly these offsets
  /// @param confirm the group's id; without it, nothing is changed
  record Reset(
      List<OffsetChange> topics, @Nullable List<OffsetMove> previewed, @Nullable String confirm) {}

  /// @param confirm the group's id
  /// @param force whether to delete the progress of a hold, a service or a queue
  record GroupDeletion(@Nullable String confirm, @Nullable Boolean force) {}

  private GroupRoutes() {}

  static void addTo(Routes routes) {
    routes.reads(
        "GET groups",
        "Lists the groups with their lag.",
        Activity.GroupList.class,
        call -> call.user().activity().groups());
    routes.reads(
        "GET groups/{group}",
        "Describes a group.",
        Period.class,
        GroupDetails.class,
        GroupRoutes::describe);
    routes.changes(
        "POST groups/{group}/reset",
        "Previews or, with confirm, sets the offsets of a group without members.",
        Reset.class,
        OffsetPreview.class,
        GroupRoutes::reset);
    routes.changes(
        "DELETE groups/{group}",
        "Deletes a group without members, with its offsets.",
        GroupDeletion.class,
        GroupRoutes::delete);
  }

  private static GroupDetails describe(Call call, Period period) {
    GroupDescription group = GroupDescription.existing(call.admin(), call.path("group"));
    return new GroupDetails(
        group.id(),
        group.state(),
        group.assignor(),
        group.members().stream().map(GroupRoutes::member).toList(),
        group.rebalances().stream()
            .map(one -> new Rebalance(one.atMs(), one.epoch(), one.members(), one.words()))
            .toList(),
        call.user().activity().group(group.id(), period.sinceMs()),
        uncommitted(call.admin(), group),
        Api.permissions(call.user(), Resource.group(group.id())));
  }

  private static List<Uncommitted> uncommitted(BlockingAdmin admin, GroupDescription group) {
    Set<TopicPartition> committed = Lookups.committedOffsets(admin, group.id()).keySet();
    List<String> topics =
        Stream.concat(
                committed.stream(), group.members().stream().flatMap(each -> each.parts().stream()))
            .map(TopicPartition::topic)
            .distinct()
            .toList();
    Topology topology = admin.ask((one, reply) -> one.describe(topics, reply));
    Set<TopicPartition> missing = new TreeSet<>();
    Map<TopicPartition, Long> online = new TreeMap<>();
    for (Topology.Topic topic : topology.topics().values()) {
      for (Topology.Partition each : topic.partitions()) {
        var partition = new TopicPartition(topic.name(), each.index());
        if (!committed.contains(partition)) {
          missing.add(partition);
          if (each.leaderId() != Topology.NO_LEADER) {
            online.put(partition, Admin.LATEST);
          }
        }
      }
    }
    Map<TopicPartition, Long> ends = offsetsIfReachable(admin, online);
    return missing.stream()
        .map(each -> new Uncommitted(each.topic(), each.partition(), ends.get(each)))
        .toList();
  }

  private static SortedMap<TopicPartition, Long> offsetsIfReachable(
      BlockingAdmin admin, Map<TopicPartition, Long> times) {
    try {
      return admin.ask((one, reply) -> one.listOffsets(times, reply));
    } catch (ToolFailure failure) {
      if (!failure.code().retriable()) {
        throw failure;
      }
      return new TreeMap<>();
    }
  }

  private static Member member(GroupDescription.Member member) {
    return new Member(
        member.id(),
        member.instance(),
        member.client(),
        member.host().replaceFirst("^/", ""),
        member.parts().stream().map(one -> new Assigned(one.topic(), one.partition())).toList());
  }

  private static OffsetPreview reset(Call call, Reset reset) {
    String group = call.path("group");
    BlockingAdmin admin = call.admin();
    if (reset.topics.isEmpty()) {
      throw ApiError.invalid("Give at least one topic.");
    }
    SortedMap<TopicPartition, Long> before = Lookups.committedOffsets(admin, group);
    OffsetPlan plan =
        OffsetPlan.concat(reset.topics.stream().map(change -> change.planReset(call, before)));
    if (reset.previewed != null) {
      plan = plan.withPreview(reset.previewed, (previewed, _) -> previewed);
    }
    if (reset.confirm != null) {
      call.confirmed("group", reset.confirm);
      GroupDescription.of(admin, group).requireNoMembers();
      plan.commit(admin, group);
    }
    return new OffsetPreview(plan.moves());
  }

  private static void delete(Call call, GroupDeletion deletion) {
    String group = call.confirmed("group", deletion.confirm);
    call.user().require(Operation.DELETE, Resource.group(group));
    ApiError.requireForce(
        deletion.force, () -> DeletionChecks.againstGroupDeletion(call.admin(), group));
    call.admin().<String>change((one, reply) -> one.groups().delete(group, reply));
  }
}
