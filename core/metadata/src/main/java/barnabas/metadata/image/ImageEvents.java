package barnabas.metadata.image;

import barnabas.metadata.acl.Acl;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.QuotaEntity;
import barnabas.metadata.schema.AclSet;
import barnabas.metadata.schema.BrokerEpochsTaken;
import barnabas.metadata.schema.BrokerRegistered;
import barnabas.metadata.schema.BrokerStateSet;
import barnabas.metadata.schema.ClusterCreated;
import barnabas.metadata.schema.ConfigSet;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.FeatureSet;
import barnabas.metadata.schema.LastGroupsSet;
import barnabas.metadata.schema.PartitionSet;
import barnabas.metadata.schema.ProducerIdsTaken;
import barnabas.metadata.schema.QuotaSet;
import barnabas.metadata.schema.TopicCreated;
import barnabas.wire.Uuid;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The contents of a metadata snapshot: the events that rebuild an image from an empty one.
///
/// @param index the last entry that the image has
public record ImageEvents(ClusterImage image, long index) {

  /// The events, created topic by topic on demand.
  public Iterator<Event> iterator() {
    // Joined by `concat`, since the iterator of a `flatMap` makes all of an inner stream at once.
    Stream<Stream<Event>> first = Stream.of(cluster(), features(), brokers());
    Stream<Stream<Event>> topics =
        image.topics().values().stream()
            .map(topic -> Stream.concat(topic(topic), image.remoteLogs().eventsOf(topic.id())));
    Stream<Stream<Event>> acls = image.acls().all().stream().map(acl -> Stream.of(acl(acl, false)));
    Stream<Stream<Event>> last =
        Stream.of(
            lastGroups(),
            configs(),
            image.implicitHolds().events(),
            quotas(),
            image.users().events(),
            image.remoteLogs().otherEvents(),
            counters());
    return Stream.concat(Stream.concat(first, topics), Stream.concat(acls, last))
        .flatMap(events -> events)
        .map(new UnknownTags(image.unknownTags())::restore)
        .iterator();
  }

  private Stream<Event> cluster() {
    return image.clusterId().isEmpty()
        ? Stream.empty()
        : Stream.of(new ClusterCreated(image.clusterId()));
  }

  private Stream<Event> lastGroups() {
    return image.acls().lastGroups().byPrincipal().entrySet().stream()
        .map(user -> new LastGroupsSet(user.getKey(), user.getValue()));
  }

  private Stream<Event> features() {
    return image.features().entrySet().stream()
        .map(feature -> new FeatureSet(feature.getKey(), feature.getValue()));
  }

  private Stream<Event> brokers() {
    return image.brokers().values().stream().flatMap(this::broker);
  }

  private static Stream<Event> topic(Topic topic) {
    return Stream.concat(Stream.of(new TopicCreated(topic.id(), topic.name())), partitions(topic));
  }

  private static Stream<Event> partitions(Topic topic) {
    return IntStream.range(0, topic.partitions().size())
        .mapToObj(index -> partition(topic.id(), index, topic.partitions().get(index)));
  }

  private Stream<Event> configs() {
    return image.configs().entrySet().stream().flatMap(ImageEvents::configsOf);
  }

  private static Stream<Event> configsOf(
      Map.Entry<ConfigResource, ? extends Map<String, String>> entry) {
    return entry.getValue().entrySet().stream()
        .map(config -> config(entry.getKey(), config.getKey(), config.getValue()));
  }

  private Stream<Event> quotas() {
    return image.quotas().entrySet().stream()
        .flatMap(
            entry ->
                entry.getValue().entrySet().stream()
                    .map(quota -> quota(entry.getKey(), quota.getKey(), quota.getValue(), false)));
  }

  private Stream<Event> counters() {
    return Stream.of(
        new BrokerEpochsTaken(image.nextBrokerEpoch(), index),
        new ProducerIdsTaken(image.nextProducerId(), -1, -1));
  }

  private Stream<Event> broker(Broker broker) {
    Event registration = registration(broker, false);
    return Features.level(image, Features.BARNABAS_VERSION) == 0
        ? Stream.of(registration)
        : Stream.of(registration, new BrokerStateSet(broker.id(), broker.state().code()));
  }

  public static BrokerRegistered registration(Broker broker, boolean leadsAgain) {
    List<BrokerRegistered.Endpoint> endpoints =
        broker.endpoints().stream()
            .map(
                e ->
                    new BrokerRegistered.Endpoint(
                        e.listener(), e.host(), e.port(), e.securityProtocol()))
            .toList();
    return new BrokerRegistered(
        broker.id(),
        broker.epoch(),
        broker.incarnationId(),
        endpoints,
        broker.rack(),
        broker.directories(),
        leadsAgain,
        broker.absent().stream()
            .map(a -> new BrokerRegistered.AbsentDirectory(a.id(), a.incarnationId()))
            .toList(),
        Objects.requireNonNullElse(broker.interBrokerListener(), ""),
        broker.features().stream()
            .map(f -> new BrokerRegistered.Feature(f.name(), f.lowest(), f.highest()))
            .toList(),
        broker.settings().entrySet().stream()
            .map(s -> new BrokerRegistered.Setting(s.getKey(), s.getValue()))
            .toList());
  }

  public static PartitionSet partition(Uuid topicId, int index, PartitionState partition) {
    boolean moves = partition.move() != null;
    return new PartitionSet(
        topicId,
        index,
        partition.replicas(),
        partition.isr(),
        partition.leader(),
        partition.leaderEpoch(),
        partition.partitionEpoch(),
        partition.elr(),
        partition.lastKnownElr(),
        partition.adding(),
        partition.lost(),
        partition.uncleanEpoch(),
        moves ? partition.original() : List.of(),
        moves ? partition.target() : List.of(),
        partition.logReports().isEmpty()
            ? List.of()
            : partition.logReports().stream().map(LogReport::stored).toList());
  }

  public static QuotaSet quota(QuotaEntity entity, String key, double value, boolean removed) {
    List<QuotaSet.EntityPart> parts =
        entity.parts().stream()
            .map(part -> new QuotaSet.EntityPart(part.type(), entity.nameOrNull(part)))
            .toList();
    return new QuotaSet(parts, key, removed ? 0 : value, removed);
  }

  public static Event acl(Acl acl, boolean removed) {
    return new AclSet(
        acl.pattern().type().code(),
        acl.pattern().name(),
        acl.pattern().patternType().code(),
        acl.principal(),
        acl.host(),
        acl.operation().code(),
        acl.permission().code(),
        removed);
  }

  public static ConfigSet config(ConfigResource resource, String key, @Nullable String value) {
    return new ConfigSet(resource.kind().code(), resource.name(), key, value);
  }
}
