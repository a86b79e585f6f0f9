package barnabas.metadata.image;

import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.OwnershipSet;
import barnabas.metadata.schema.RemotePointerSet;
import barnabas.metadata.schema.RemoteTopicDeleted;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.pcollections.IntTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The cluster's state in the remote store, and the events that it is stored as. Immutable.
///
/// @param pointers by topic id, then by partition
/// @param deletedSinceMs the topics whose objects are still to be deleted, each with the
///   [Ownership#ownedMs] of its deletion
/// @param tiers the claim to the remote store
/// @param tables the claim to the warehouse of Iceberg tables
public record RemoteLogs(
    PSortedMap<Uuid, PMap<Integer, RemotePointer>> pointers,
    PSortedMap<Uuid, Long> deletedSinceMs,
    Ownership tiers,
    Ownership tables) {
  static final RemoteLogs NONE =
      new RemoteLogs(TreePMap.empty(), TreePMap.empty(), Ownership.NONE, Ownership.NONE);

  public Set<Uuid> deletedTopics() {
    return deletedSinceMs.keySet();
  }

  public Ownership ownership(Ownership.Store store) {
    return store == Ownership.Store.TIERS ? tiers : tables;
  }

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

  /// All of this state, for [#of(List)].
  public List<Event> events() {
    return Stream.concat(pointers.keySet().stream().flatMap(this::eventsOf), otherEvents())
        .toList();
  }

  /// The state that events make, of which it ignores other kinds.
  public static RemoteLogs of(List<Event> events) {
    RemoteLogs logs = NONE;
    for (Event event : events) {
      if (event instanceof RemotePointerSet set) {
        logs = logs.with(set);
      } else if (event instanceof RemoteTopicDeleted deleted) {
        logs = logs.with(deleted);
      } else if (event instanceof OwnershipSet set) {
        logs = logs.with(set);
      }
    }
    return logs;
  }

  RemoteLogs with(RemotePointerSet event) {
    return new RemoteLogs(
        pointers.plus(
            event.topicId(), of(event.topicId()).plus(event.index(), RemotePointer.of(event))),
        deletedSinceMs,
        tiers,
        tables);
  }

  RemoteLogs with(RemoteTopicDeleted event) {
    Uuid id = event.topicId();
    return new RemoteLogs(
        pointers.minus(id),
        event.purged() ? deletedSinceMs.minus(id) : deletedSinceMs.plus(id, event.sinceMs()),
        tiers,
        tables);
  }

  RemoteLogs with(OwnershipSet event) {
    Ownership next = Ownership.of(event);
    return new RemoteLogs(
        pointers,
        deletedSinceMs,
        event.store() == 0 ? next : tiers,
        event.store() == 1 ? next : tables);
  }

  Stream<Event> eventsOf(Uuid topicId) {
    return pointers.containsKey(topicId)
        ? of(topicId).entrySet().stream()
            .map(each -> each.getValue().event(new PartitionId(topicId, each.getKey())))
        : Stream.empty();
  }

  /// The events that belong to no existing topic.
  Stream<Event> otherEvents() {
    return Stream.concat(
        deletedSinceMs.entrySet().stream()
            .map(each -> new RemoteTopicDeleted(each.getKey(), false, each.getValue())),
        Stream.of(Ownership.Store.values())
            .filter(store -> ownership(store).version() > 0)
            .map(store -> ownership(store).event(store)));
  }
}
