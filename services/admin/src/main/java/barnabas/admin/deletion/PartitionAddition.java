package barnabas.admin.deletion;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.client.CommittedOffset;
import barnabas.client.GroupAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.CreatePartitionsResponse.CreatePartitionsTopicResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListGroupsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Adds partitions to a topic so that no group skips their first records.
///
/// @param total the new number of partitions
public record PartitionAddition(BlockingAdmin admin, Topology.Topic topic, int total) {

  /// A group's coordinator may learn of the partitions later than the controller answers.
  private static final int COMMIT_ATTEMPTS = 100;

  private static final long RETRY_MS = 100;

  /// The reasons not to add the partitions; empty if there are none.
  ///
  /// @throws ToolFailure if the brokers would refuse the change
  public List<String> reasons() {
    admin.<CreatePartitionsTopicResult>validate(
        (one, reply) -> one.createPartitions(topic.name(), total, reply));
    return againstMorePartitions(new TopicReaders(admin, topic));
  }

  /// Adds the partitions, and commits their offset 0 for the topic's groups without members.
  public void execute() {
    List<String> groups = stoppedGroups(new TopicReaders(admin, topic));
    admin.<CreatePartitionsTopicResult>changeOrValidate(
        (one, reply) -> one.createPartitions(topic.name(), total, reply));
    List<String> refusals = new ArrayList<>();
    for (String group : groups) {
      try {
        commitStarts(group);
      } catch (ToolFailure refusal) {
        refusals.add(group + ": " + refusal.getMessage());
      }
    }
    if (!refusals.isEmpty()) {
      throw new ToolFailure(
          "the partitions were added, but groups got no offsets there, and may skip records (%s); './barnabas groups reset' with --partition and --to-earliest sets the offsets"
              .formatted(String.join("; ", refusals)));
    }
  }

  /// A broker does not know its consumers' `auto.offset.reset`, so every running group counts. A
  /// hold, a queue and a service begin a new partition at its first record.
  private List<String> againstMorePartitions(TopicReaders readers) {
    List<ServiceReaders.Reader> services = readers.services();
    List<String> keyed = new ArrayList<>();
    if (readers.retention.compacts()) {
      keyed.add("the topic is compacted");
    }
    services.stream()
        .filter(ServiceReaders.Reader::keepsKeys)
        .forEach(reader -> keyed.add(reader.name() + " has one row for each key"));
    for (String queue : readers.queues()) {
      if (readers.mayHaveConfig(queue, "share.key.ordering.enable", Boolean::parseBoolean)) {
        keyed.add("the queue " + queue + " keeps the order of each key");
      }
    }
    List<String> reasons = new ArrayList<>();
    if (!readers.ofUnknownConfigs().isEmpty() && readers.mayHaveRecords()) {
      reasons.addAll(readers.ofUnknownConfigs());
    }
    if (!keyed.isEmpty() && readers.mayHaveRecords()) {
      reasons.add(
          "keys of %s would move to other partitions, but %s"
              .formatted(topic.name(), String.join(", and ", keyed)));
    }
    readers
        .consumerGroups()
        .filter(readers::hasMemberHere)
        .map(ListGroupsResponse.ListedGroup::groupId)
        .filter(id -> !readers.retention.holds().contains(id))
        .filter(id -> services.stream().noneMatch(reader -> id.equals(reader.group())))
        .forEach(
            id ->
                reasons.add(
                    "the group %s is running, and with auto.offset.reset=latest would skip the first records of a new partition"
                        .formatted(id)));
    return reasons;
  }

  /// The applications' groups without members that have offsets in the topic.
  private static List<String> stoppedGroups(TopicReaders readers) {
    return readers
        .consumerGroups()
        .filter(group -> !GroupAdmin.hasMembers(group))
        .map(ListGroupsResponse.ListedGroup::groupId)
        .filter(id -> !readers.offsets(id).isEmpty())
        .toList();
  }

  private void commitStarts(String group) {
    Map<TopicPartition, CommittedOffset> starts = new TreeMap<>();
    for (int index = topic.partitions().size(); index < total; index++) {
      starts.put(new TopicPartition(topic.name(), index), CommittedOffset.of(0));
    }
    for (int attempt = 1; ; attempt++) {
      try {
        admin.<String>apply((one, reply) -> one.groups().commit(group, starts, reply));
        return;
      } catch (ToolFailure refusal) {
        if (refusal.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || attempt == COMMIT_ATTEMPTS) {
          throw refusal;
        }
        admin.pause(RETRY_MS);
      }
    }
  }
}
