package barnabas.admin.deletion;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.CreatePartitionsResponse.CreatePartitionsTopicResult;
import barnabas.wire.ErrorCode;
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
    return new TopicReaders(admin, topic).againstMorePartitions();
  }

  /// Adds the partitions, and commits their offset 0 for the topic's groups without members.
  public void execute() {
    List<String> groups = new TopicReaders(admin, topic).stoppedGroups();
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
