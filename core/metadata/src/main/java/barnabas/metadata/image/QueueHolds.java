package barnabas.metadata.image;

import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.QueueHoldSet;
import barnabas.wire.Uuid;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The share groups that have state in each topic, and so are among its [Holds]. Their coordinators
/// keep this list. It is no config, so a tool that reconciles configs can't remove it. Immutable.
public record QueueHolds(PSortedMap<Uuid, PSortedSet<String>> byTopic) {
  static final QueueHolds NONE = new QueueHolds(TreePMap.empty());

  public PSortedSet<String> of(Uuid topicId) {
    return byTopic.getOrDefault(topicId, TreePSet.empty());
  }

  QueueHolds with(QueueHoldSet event) {
    PSortedSet<String> before = of(event.topicId());
    PSortedSet<String> after =
        event.removed() ? before.minus(event.groupId()) : before.plus(event.groupId());
    return after.isEmpty()
        ? without(event.topicId())
        : new QueueHolds(byTopic.plus(event.topicId(), after));
  }

  QueueHolds without(Uuid topicId) {
    return new QueueHolds(byTopic.minus(topicId));
  }

  Stream<Event> events() {
    return byTopic.entrySet().stream()
        .flatMap(
            topic ->
                topic.getValue().stream()
                    .map(group -> new QueueHoldSet(topic.getKey(), group, false)));
  }
}
