package barnabas.metadata.image;

import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.RemotePointerSet;
import barnabas.metadata.schema.RemoteTopicDeleted;
import barnabas.wire.Uuid;
import java.util.stream.Stream;
import org.pcollections.IntTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The cluster's state in the remote store, and the events that it is stored as. Immutable.
///
/// @param pointers by topic id, then by partition
/// @param deletedTopics those whose objects are still to be deleted
public record RemoteLogs(
    PSortedMap<Uuid, PMap<Integer, RemotePointer>> pointers, PSortedSet<Uuid> deletedTopics) {
  static final RemoteLogs NONE = new RemoteLogs(TreePMap.empty(), TreePSet.empty());

  public RemotePointer pointer(PartitionId id) {
    PMap<Integer, RemotePointer> ofTopic = pointers.get(id.topicId());
    return ofTopic == null
        ? RemotePointer.NONE
        : ofTopic.getOrDefault(id.index(), RemotePointer.NONE);
  }

  /// The pointers of those partitions of a topic that have one.
  public PMap<Integer, RemotePointer> of(Uuid topicId) {
    return pointers.getOrDefault(topicId, IntTreePMap.empty());
  }

  public boolean hasRecords() {
    return pointers.values().stream()
        .flatMap(topic -> topic.values().stream())
        .anyMatch(RemotePointer::hasRecords);
  }

  RemoteLogs with(RemotePointerSet event) {
    return new RemoteLogs(
        pointers.plus(
            event.topicId(), of(event.topicId()).plus(event.index(), RemotePointer.of(event))),
        deletedTopics);
  }

  RemoteLogs with(RemoteTopicDeleted event) {
    Uuid id = event.topicId();
    return new RemoteLogs(
        pointers.minus(id), event.purged() ? deletedTopics.minus(id) : deletedTopics.plus(id));
  }

  Stream<Event> eventsOf(Uuid topicId) {
    return pointers.containsKey(topicId)
        ? of(topicId).entrySet().stream()
            .map(each -> each.getValue().event(new PartitionId(topicId, each.getKey())))
        : Stream.empty();
  }

  Stream<Event> deletions() {
    return deletedTopics.stream().map(id -> new RemoteTopicDeleted(id, false));
  }
}
