package barnabas.admin.connection;

import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.DescribeTransactionsResponse.TransactionState;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListGroupsResponse;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lookups of topics, offsets, groups and transactions that several commands share.
public final class Lookups {
  /// The topic, or null if there is none.
  public static Topology.@Nullable Topic topic(BlockingAdmin admin, String name) {
    Topology answer = admin.ask((one, reply) -> one.describe(List.of(name), reply));
    return MissingTopics.isAbsent(answer, name) ? null : answer.topic(name);
  }

  /// Those of these topics that exist, in one request.
  public static List<Topology.Topic> topics(BlockingAdmin admin, List<String> names) {
    Topology answer = admin.ask((one, reply) -> one.describe(names, reply));
    return names.stream()
        .filter(name -> !MissingTopics.isAbsent(answer, name))
        .map(answer.topics()::get)
        .toList();
  }

  /// @throws ToolFailure if the topic does not exist or cannot be described
  public static Topology.Topic existingTopic(BlockingAdmin admin, String name) {
    Topology.Topic topic = topic(admin, name);
    if (topic == null) {
      throw MissingTopics.missing(admin.topicsToSuggest(), name);
    }
    return described(topic);
  }

  /// @throws ToolFailure if the broker has answered with an error
  public static Topology.Topic described(Topology.Topic topic) {
    if (topic.error() != ErrorCode.NONE) {
      throw new ToolFailure(
          topic.error(),
          BlockingAdmin.errorMessage(topic.error(), topic.name() + ": " + topic.error()));
    }
    return topic;
  }

  /// The topics that the user has asked for, but may not describe.
  public static List<String> denied(Topology answer) {
    return answer.topics().values().stream()
        .filter(topic -> topic.error() == ErrorCode.TOPIC_AUTHORIZATION_FAILED)
        .map(Topology.Topic::name)
        .toList();
  }

  /// The coordinator's description of a transactional id, or null if there is no such id.
  public static @Nullable TransactionState transaction(BlockingAdmin admin, String id) {
    TransactionState found =
        admin.askUnless(
            List.of(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND),
            TransactionState.DEFAULT,
            (one, reply) -> one.transactions().describe(id, reply));
    return found.transactionalId().isEmpty() ? null : found;
  }

  /// Warns that a list is incomplete if its internal topic has offline partitions, which no broker
  /// answers for.
  public static void warnIfOffline(BlockingAdmin admin, String name, Consumer<String> warn) {
    Topology.Topic topic = topic(admin, name);
    if (topic != null && !online(topic).equals(topic)) {
      warn.accept("the list may be incomplete: " + name + " has offline partitions");
    }
  }

  /// The topic without its offline partitions, for commands that show partial results.
  public static Topology.Topic online(Topology.Topic topic) {
    List<Topology.Partition> led =
        topic.partitions().stream().filter(one -> one.leaderId() != Topology.NO_LEADER).toList();
    return new Topology.Topic(topic.name(), topic.id(), topic.error(), topic.internal(), led);
  }

  /// The offset of each partition at a timestamp, or at [Admin#EARLIEST] or [Admin#LATEST].
  public static SortedMap<TopicPartition, Long> offsets(
      BlockingAdmin admin, Topology.Topic topic, long time) {
    var times = new TreeMap<TopicPartition, Long>();
    for (Topology.Partition one : topic.partitions()) {
      times.put(new TopicPartition(topic.name(), one.index()), time);
    }
    return admin.ask((one, reply) -> one.listOffsets(times, reply));
  }

  /// The last stable offset of each partition: where its first open transaction begins, or its end.
  public static SortedMap<TopicPartition, Long> stableOffsets(
      BlockingAdmin admin, Topology.Topic topic) {
    var latest = new TreeMap<TopicPartition, Long>();
    for (Topology.Partition one : topic.partitions()) {
      latest.put(new TopicPartition(topic.name(), one.index()), Admin.LATEST);
    }
    return admin.ask((one, reply) -> one.listStableOffsets(latest, reply));
  }

  /// A group's committed offsets.
  public static SortedMap<TopicPartition, Long> committedOffsets(
      BlockingAdmin admin, String group) {
    SortedMap<TopicPartition, CommittedOffset> found =
        admin.ask((one, reply) -> one.groups().committed(group, reply));
    var offsets = new TreeMap<TopicPartition, Long>();
    found.forEach((partition, offset) -> offsets.put(partition, offset.offset()));
    return offsets;
  }

  /// Whether a share group exists, as far as the user may list it.
  ///
  /// @throws ToolFailure if a group of another type has the id
  public static boolean queueExists(BlockingAdmin admin, String id) {
    for (ListGroupsResponse.ListedGroup group : admin.groups()) {
      if (group.groupId().equals(id)) {
        if (!isQueue(group)) {
          throw new ToolFailure(
              ErrorCode.GROUP_ID_NOT_FOUND,
              "%s is a %s group, not a queue; give the queue another name"
                  .formatted(id, group.groupType().toLowerCase(Locale.ROOT)));
        }
        return true;
      }
    }
    return false;
  }

  private Lookups() {}

  /// Whether a group is a share group.
  public static boolean isQueue(ListGroupsResponse.ListedGroup group) {
    return group.groupType().equalsIgnoreCase("share");
  }
}
