package barnabas.copy.standby;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.Admin;
import barnabas.client.CommittedOffset;
import barnabas.client.Reply;
import barnabas.client.ShareAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.metadata.schema.StagedGroup;
import barnabas.wire.AlterShareGroupOffsetsRequest.BackedUpPage;
import barnabas.wire.AlterShareGroupOffsetsRequest.BackedUpState;
import barnabas.wire.AlterShareGroupOffsetsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// Sets the offsets of groups and the state of queues on the standby, many groups at a time.
///
/// The offsets get no leader epochs. Those of the source would make a consumer take the standby's
/// log for truncated (KIP-320).
///
/// @param topics as [PointReplay#byId] gives them
/// @param uncovered the names of the standby's topics that the point does not cover
record GroupUpdates(Endpoint standby, Map<Uuid, TopicDefinition> topics, Set<String> uncovered) {

  private record Request(String group, BiConsumer<Admin, Reply<Boolean>> send) {}

  /// @return the reason for each group that has refused, as one with members does
  SortedMap<String, String> apply(List<StagedGroup> groups) {
    SortedMap<String, String> refused = new TreeMap<>();
    send(groups.stream().filter(StagedGroup::replaces).map(this::deletion), refused);
    List<Request> updates = new ArrayList<>();
    for (StagedGroup group : groups) {
      if (!refused.containsKey(group.groupId())) {
        addUpdates(group, updates);
      }
    }
    send(updates.stream(), refused);
    return refused;
  }

  private Request deletion(StagedGroup group) {
    String id = group.groupId();
    return request(
        group,
        BlockingAdmin.<Admin, String>unless(
            List.of(ErrorCode.GROUP_ID_NOT_FOUND),
            "",
            uncovered.isEmpty()
                ? (one, reply) -> one.groups().delete(id, reply)
                : (one, reply) -> deleteCovered(one, id, reply)));
  }

  /// A former primary has the only offsets in the topics that were never selected.
  private void deleteCovered(Admin admin, String group, Reply<String> outcome) {
    admin
        .groups()
        .committed(
            group,
            outcome.after(
                all -> {
                  all.keySet().removeIf(each -> uncovered.contains(each.topic()));
                  if (all.isEmpty()) {
                    deleteCoveredOfQueue(new ShareAdmin(admin), group, outcome);
                  } else {
                    admin.groups().deleteOffsets(group, all.keySet(), outcome);
                  }
                }));
  }

  private void deleteCoveredOfQueue(ShareAdmin admin, String group, Reply<String> outcome) {
    admin.offsets(
        group,
        outcome.after(
            all -> {
              Set<String> covered = new TreeSet<>();
              all.keySet().forEach(each -> covered.add(each.topic()));
              covered.removeAll(uncovered);
              if (covered.isEmpty()) {
                outcome.answered(group);
              } else {
                admin.deleteOffsets(group, covered, outcome);
              }
            }));
  }

  private void addUpdates(StagedGroup group, List<Request> updates) {
    Map<TopicPartition, CommittedOffset> offsets = new TreeMap<>();
    for (StagedGroup.StagedOffset each : group.offsets()) {
      if (!(topics.get(each.topicId()) instanceof TopicDefinition topic)) {
        continue;
      }
      var to = new TopicPartition(topic.name(), each.partition());
      if (each.progress().hasRemaining()) {
        updates.add(queueUpdate(group, to, each));
      } else {
        offsets.put(to, new CommittedOffset(each.offset(), -1, each.metadata()));
      }
    }
    if (!offsets.isEmpty()) {
      updates.add(
          GroupUpdates.<String>request(
              group, (one, reply) -> one.groups().commit(group.groupId(), offsets, reply)));
    }
  }

  private static Request queueUpdate(
      StagedGroup group, TopicPartition partition, StagedGroup.StagedOffset staged) {
    var state =
        new BackedUpState(
            staged.progress(),
            staged.pages().stream().map(page -> new BackedUpPage(page.entries())).toList());
    return GroupUpdates.<AlterShareGroupOffsetsResponse>request(
        group,
        (one, reply) ->
            new ShareAdmin(one)
                .restore(
                    group.groupId(),
                    Map.of(partition, staged.offset()),
                    Map.of(partition, state),
                    reply));
  }

  private static <R> Request request(StagedGroup group, BiConsumer<Admin, Reply<R>> send) {
    return new Request(
        group.groupId(),
        (one, reply) -> send.accept(one, Reply.of(_ -> reply.answered(true), reply::failed)));
  }

  private void send(Stream<Request> requests, SortedMap<String, String> refused) {
    standby
        .askEach(requests.toList(), Request::send)
        .forEach((request, failure) -> refused.put(request.group, Claim.lastingRefusal(failure)));
  }
}
