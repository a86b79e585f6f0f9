package barnabas.copy.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.StandbyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.metadata.image.StandbyState;
import barnabas.wire.DeleteTopicsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A command's right to change a cluster, which lasts until another command claims the cluster.
///
/// @param endpoint its changes are refused with PRODUCER_FENCED after that
/// @param principal the command's, as ACLs name it
public record Claim(Site site, StandbyState state, Endpoint endpoint, String principal)
    implements AutoCloseable {

  static boolean isFenced(ToolFailure failure) {
    return failure.code() == ErrorCode.PRODUCER_FENCED;
  }

  /// The message of a failure that concerns one item, so that the others can go on.
  ///
  /// @throws ToolFailure the same one, if it is temporary or the command is fenced
  static String lastingRefusal(ToolFailure failure) {
    if (Endpoint.isTemporary(failure) || isFenced(failure)) {
      throw failure;
    }
    return String.valueOf(failure.getMessage());
  }

  /// Waits until the partitions' leaders refuse all earlier writers, and have committed what those
  /// have appended.
  ///
  /// @return the end offsets
  public SortedMap<TopicPartition, Long> fence(Collection<TopicDefinition> topics) {
    Map<TopicPartition, CopyAdmin.Batches> empty = new TreeMap<>();
    for (TopicDefinition topic : topics) {
      var nothing = new CopyAdmin.Batches(topic.topicId(), 0, 0, Reader.NO_BYTES);
      topic.partitions().forEach(partition -> empty.put(partition, nothing));
    }
    return endpoint.append(empty);
  }

  /// Deletes topics by their ids, so that a repeated request can't delete a successor.
  void delete(Collection<TopicDefinition> topics) {
    List<Uuid> ids = topics.stream().map(TopicDefinition::topicId).toList();
    if (!ids.isEmpty()) {
      endpoint.<DeleteTopicsResponse.DeletableTopicResult>ask(
          (one, reply) -> new StandbyAdmin(one).deleteTopics(ids, reply));
    }
  }

  @Override
  public void close() {
    endpoint.close();
  }
}
