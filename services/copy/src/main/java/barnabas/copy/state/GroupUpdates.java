package barnabas.copy.state;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.client.Admin;
import barnabas.client.CommittedOffset;
import barnabas.client.Reply;
import barnabas.client.ShareAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Report;
import barnabas.wire.AlterShareGroupOffsetsRequest.BackedUpState;
import barnabas.wire.AlterShareGroupOffsetsResponse;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// Sets the offsets of groups and the state of queues in a cluster, many groups at a time.
///
/// @param spared the topics in which a replaced group keeps its offsets
public record GroupUpdates(Endpoint target, Set<String> spared) {
  private record Request(String group, BiConsumer<Admin, Reply<Boolean>> send) {}

  /// @return the reason for each group that has refused, as one with members does
  public SortedMap<String, String> apply(List<GroupChange> changes) {
    SortedMap<String, String> refused = new TreeMap<>();
    send(changes.stream().filter(GroupChange::replaces).map(this::deletion), refused);
    send(
        changes.stream()
            .filter(each -> !refused.containsKey(each.group()))
            .flatMap(GroupUpdates::updates),
        refused);
    return refused;
  }

  /// The same with a note for each group that has refused.
  public SortedSet<String> apply(List<GroupChange> changes, Report report) {
    SortedMap<String, String> refused = apply(changes);
    refused.forEach((group, reason) -> report.note(refusal(group, reason)));
    return new TreeSet<>(refused.keySet());
  }

  public static String refusal(String group, String reason) {
    return "not copied: the offsets of group " + group + "; " + reason;
  }

  /// A consumer group keeps the offsets that the change sets, so that it is never without them.
  private Request deletion(GroupChange change) {
    String group = change.group();
    Set<TopicPartition> kept =
        change.offsets().isQueue() ? Set.of() : change.offsets().offsets().keySet();
    return request(
        group,
        BlockingAdmin.<Admin, String>unless(
            List.of(ErrorCode.GROUP_ID_NOT_FOUND),
            "",
            (one, reply) ->
                one.groups()
                    .committed(
                        group,
                        reply.after(
                            all -> {
                              boolean isConsumerGroup = !all.isEmpty();
                              boolean keepsAny =
                                  all.keySet()
                                      .removeIf(
                                          each ->
                                              kept.contains(each) || spared.contains(each.topic()));
                              if (keepsAny && all.isEmpty()) {
                                reply.answered(group);
                              } else if (keepsAny) {
                                one.groups().deleteOffsets(group, all.keySet(), reply);
                              } else if (isConsumerGroup || spared.isEmpty()) {
                                one.groups().delete(group, reply);
                              } else {
                                deleteOffsetsOfQueue(new ShareAdmin(one), group, reply);
                              }
                            }))));
  }

  private void deleteOffsetsOfQueue(ShareAdmin admin, String group, Reply<String> outcome) {
    admin.offsets(
        group,
        outcome.after(
            all -> {
              Set<String> topics = new TreeSet<>();
              all.keySet().forEach(each -> topics.add(each.topic()));
              topics.removeAll(spared);
              if (topics.isEmpty()) {
                outcome.answered(group);
              } else {
                admin.deleteOffsets(group, topics, outcome);
              }
            }));
  }

  /// The state of a queue may be large, so each partition has a request of its own.
  private static Stream<Request> updates(GroupChange change) {
    String group = change.group();
    SortedMap<TopicPartition, CommittedOffset> offsets = change.offsets().offsets();
    if (!change.offsets().isQueue()) {
      return offsets.isEmpty()
          ? Stream.empty()
          : Stream.of(
              GroupUpdates.<String>request(
                  group, (one, reply) -> one.groups().commit(group, offsets, reply)));
    }
    return offsets.entrySet().stream()
        .map(
            each -> {
              Map<TopicPartition, Long> start = Map.of(each.getKey(), each.getValue().offset());
              return GroupUpdates.<AlterShareGroupOffsetsResponse>request(
                  group,
                  change.queues().get(each.getKey()) instanceof BackedUpState state
                      ? (one, reply) ->
                          new ShareAdmin(one)
                              .restore(group, start, Map.of(each.getKey(), state), reply)
                      : (one, reply) -> new ShareAdmin(one).reset(group, start, reply));
            });
  }

  private static <R> Request request(String group, BiConsumer<Admin, Reply<R>> send) {
    return new Request(
        group,
        (one, reply) -> send.accept(one, Reply.of(_ -> reply.answered(true), reply::failed)));
  }

  private void send(Stream<Request> requests, SortedMap<String, String> refused) {
    target
        .askEach(requests.toList(), Request::send)
        .forEach(
            (request, failure) -> refused.put(request.group, Endpoint.lastingRefusal(failure)));
  }
}
