package barnabas.metadata.image;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.schema.AclSet;
import barnabas.metadata.schema.BrokerEpochsTaken;
import barnabas.metadata.schema.BrokerRegistered;
import barnabas.metadata.schema.BrokerStateSet;
import barnabas.metadata.schema.ClusterCreated;
import barnabas.metadata.schema.ConfigSet;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.FeatureSet;
import barnabas.metadata.schema.ImplicitHoldSet;
import barnabas.metadata.schema.LastGroupsSet;
import barnabas.metadata.schema.OwnershipSet;
import barnabas.metadata.schema.PartitionSet;
import barnabas.metadata.schema.ProducerIdsTaken;
import barnabas.metadata.schema.QuotaSet;
import barnabas.metadata.schema.RemotePointerSet;
import barnabas.metadata.schema.RemoteTopicDeleted;
import barnabas.metadata.schema.ScramCredentialSet;
import barnabas.metadata.schema.TokenRemoved;
import barnabas.metadata.schema.TokenSet;
import barnabas.metadata.schema.TopicCreated;
import barnabas.metadata.schema.UsersBegun;
import barnabas.wire.UnknownTag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;

/// Preserves tagged fields from a newer release when the log is compacted into a snapshot, so that
/// a node which receives this release's snapshot loses nothing. The last event about an object
/// determines its tags. Owned by its creator.
final class UnknownTags {
  /// By subject: a path whose parts each end with a slash.
  private PSortedMap<String, List<UnknownTag>> kept;

  UnknownTags(PSortedMap<String, List<UnknownTag>> kept) {
    this.kept = kept;
  }

  PSortedMap<String, List<UnknownTag>> kept() {
    return kept;
  }

  /// Records the unknown tags of an event that is applied.
  void keep(Event event) {
    if (kept.isEmpty() && event instanceof PartitionSet set && set.unknownTags().isEmpty()) {
      return;
    }
    if (event instanceof BrokerRegistered registered) {
      forgetBroker(registered.brokerId());
    }
    visit(event, this::store);
  }

  /// Gives an event of a snapshot the tags of its subject.
  Event restore(Event event) {
    return kept.isEmpty()
        ? event
        : visit(event, (none, path) -> kept.getOrDefault(subject(path), none));
  }

  void forgetBroker(int brokerId) {
    forget("broker", brokerId);
  }

  void forgetTopic(Topic topic) {
    forget("topic", topic.id());
    forget("config", ConfigResource.Kind.TOPIC.code(), topic.name());
  }

  private void forget(Object... path) {
    if (!kept.isEmpty()) {
      String prefix = subject(path);
      kept = kept.minusAll(kept.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
    }
  }

  private List<UnknownTag> store(List<UnknownTag> tags, Object... path) {
    if (!tags.isEmpty()) {
      kept = kept.plus(subject(path), tags.stream().map(UnknownTags::detached).toList());
    } else if (!kept.isEmpty()) {
      kept = kept.minus(subject(path));
    }
    return tags;
  }

  /// A slice would keep its whole entry in memory.
  private static UnknownTag detached(UnknownTag tag) {
    ByteBuffer bytes = tag.bytes().duplicate();
    return new UnknownTag(tag.tag(), ByteBuffer.allocate(bytes.remaining()).put(bytes).flip());
  }

  private static String subject(Object... path) {
    return Stream.of(path).map(part -> part + "/").collect(Collectors.joining());
  }

  /// No `switch`, as in [ImageBuilder#apply]. An event that removes an object leaves no tags.
  private static Event visit(Event event, Visitor visitor) {
    if (event instanceof PartitionSet e) {
      return e.withUnknownTags(visitor.tags(e.unknownTags(), "topic", e.topicId(), e.index()));
    } else if (event instanceof ConfigSet e) {
      List<UnknownTag> tags = e.value() == null ? List.of() : e.unknownTags();
      return e.withUnknownTags(
          visitor.tags(tags, "config", e.resourceType(), e.resourceName(), e.key()));
    } else if (event instanceof TopicCreated e) {
      return e.withUnknownTags(visitor.tags(e.unknownTags(), "topic", e.topicId()));
    } else if (event instanceof BrokerRegistered e) {
      return visitBroker(e, visitor);
    } else if (event instanceof ProducerIdsTaken e) {
      return e.withUnknownTags(visitor.tags(e.unknownTags(), "producer ids"));
    } else if (event instanceof BrokerEpochsTaken e) {
      return e.withUnknownTags(visitor.tags(e.unknownTags(), "broker epochs"));
    } else if (event instanceof ClusterCreated e) {
      return e.withUnknownTags(visitor.tags(e.unknownTags(), "cluster"));
    } else if (event instanceof FeatureSet e) {
      List<UnknownTag> tags = e.level() == 0 ? List.of() : e.unknownTags();
      return e.withUnknownTags(visitor.tags(tags, "feature", e.name()));
    } else if (event instanceof QuotaSet e) {
      return visitQuota(e, visitor);
    } else if (event instanceof BrokerStateSet e) {
      return e.withUnknownTags(visitor.tags(e.unknownTags(), "broker", e.brokerId(), "state"));
    } else if (event instanceof AclSet e) {
      AclSet bare = e.withRemoved(false).withUnknownTags(List.of());
      return e.withUnknownTags(
          visitor.tags(e.removed() ? List.of() : e.unknownTags(), "acl", bare));
    } else if (event instanceof LastGroupsSet e) {
      List<UnknownTag> tags = e.groups().isEmpty() ? List.of() : e.unknownTags();
      return e.withUnknownTags(visitor.tags(tags, "last groups", e.principal()));
    } else if (event instanceof ScramCredentialSet e) {
      List<UnknownTag> tags = e.removed() ? List.of() : e.unknownTags();
      return e.withUnknownTags(visitor.tags(tags, "credential", e.mechanism(), e.user()));
    } else if (event instanceof UsersBegun e) {
      return e.withUnknownTags(visitor.tags(e.unknownTags(), "users"));
    } else if (event instanceof TokenSet e) {
      return e.withUnknownTags(visitor.tags(e.unknownTags(), "token", e.tokenId()));
    } else if (event instanceof TokenRemoved e) {
      return e.withUnknownTags(visitor.tags(List.of(), "token", e.tokenId()));
    } else if (event instanceof RemotePointerSet e) {
      return e.withUnknownTags(
          visitor.tags(e.unknownTags(), "topic", e.topicId(), e.index(), "remote"));
    } else if (event instanceof RemoteTopicDeleted e) {
      return e.withUnknownTags(
          visitor.tags(e.purged() ? List.of() : e.unknownTags(), "remote", e.topicId()));
    } else if (event instanceof OwnershipSet e) {
      return e.withUnknownTags(visitor.tags(e.unknownTags(), "ownership", e.store()));
    } else if (event instanceof ImplicitHoldSet e) {
      List<UnknownTag> tags = e.removed() ? List.of() : e.unknownTags();
      return e.withUnknownTags(visitor.tags(tags, "topic", e.topicId(), "queue", e.groupId()));
    }
    return event;
  }

  private static Event visitBroker(BrokerRegistered event, Visitor visitor) {
    Visitor its = (tags, path) -> visitor.tags(tags, "broker", event.brokerId(), List.of(path));
    List<BrokerRegistered.Endpoint> endpoints = new ArrayList<>(event.endpoints());
    endpoints.replaceAll(e -> e.withUnknownTags(its.tags(e.unknownTags(), "at", e.listener())));
    List<BrokerRegistered.AbsentDirectory> absent = new ArrayList<>(event.absent());
    absent.replaceAll(a -> a.withUnknownTags(its.tags(a.unknownTags(), "absent", a.directoryId())));
    List<BrokerRegistered.Feature> features = new ArrayList<>(event.features());
    features.replaceAll(f -> f.withUnknownTags(its.tags(f.unknownTags(), "feature", f.name())));
    List<BrokerRegistered.Setting> settings = new ArrayList<>(event.settings());
    settings.replaceAll(s -> s.withUnknownTags(its.tags(s.unknownTags(), "setting", s.key())));
    return event
        .withEndpoints(endpoints)
        .withAbsent(absent)
        .withFeatures(features)
        .withSettings(settings)
        .withUnknownTags(its.tags(event.unknownTags()));
  }

  private static Event visitQuota(QuotaSet event, Visitor visitor) {
    List<String> whose = event.entity().stream().map(p -> p.type() + "=" + p.name()).toList();
    Visitor its =
        (tags, path) ->
            visitor.tags(
                event.removed() ? List.of() : tags, "quota", whose, event.key(), List.of(path));
    List<QuotaSet.EntityPart> parts = new ArrayList<>(event.entity());
    parts.replaceAll(p -> p.withUnknownTags(its.tags(p.unknownTags(), p.type())));
    return event.withEntity(parts).withUnknownTags(its.tags(event.unknownTags()));
  }

  /// Receives the tags of one struct, and returns those that it should have.
  private interface Visitor {
    List<UnknownTag> tags(List<UnknownTag> tags, Object... path);
  }
}
