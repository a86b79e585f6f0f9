package barnabas.metadata.image;

import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.ImplicitHoldSet;
import barnabas.wire.Uuid;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The queues and SQL queries that have a position in each topic, and so are among its [Holds].
/// Their coordinators keep this list. It is no config, so a tool that reconciles configs can't
/// remove it. Immutable.
public record ImplicitHolds(PSortedMap<Uuid, PSortedSet<String>> byTopic) {
  static final ImplicitHolds NONE = new ImplicitHolds(TreePMap.empty());

  public PSortedSet<String> of(Uuid topicId) {
    return byTopic.getOrDefault(topicId, TreePSet.empty());
  }

  ImplicitHolds with(ImplicitHoldSet event) {
    PSortedSet<String> before = of(event.topicId());
    PSortedSet<String> after =
        event.removed() ? before.minus(event.groupId()) : before.plus(event.groupId());
    return after.isEmpty()
        ? without(event.topicId())
        : new ImplicitHolds(byTopic.plus(event.topicId(), after));
  }

  ImplicitHolds without(Uuid topicId) {
    return new ImplicitHolds(byTopic.minus(topicId));
  }

  Stream<Event> events() {
    return byTopic.entrySet().stream()
        .flatMap(
            topic ->
                topic.getValue().stream()
                    .map(group -> new ImplicitHoldSet(topic.getKey(), group, false)));
  }
}
