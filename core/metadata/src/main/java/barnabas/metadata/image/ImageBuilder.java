package barnabas.metadata.image;

import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Acls;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.QuotaEntity;
import barnabas.metadata.config.TopicNames;
import barnabas.metadata.schema.AclSet;
import barnabas.metadata.schema.BrokerEpochsTaken;
import barnabas.metadata.schema.BrokerRegistered;
import barnabas.metadata.schema.BrokerRemoved;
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
import barnabas.metadata.schema.TopicDeleted;
import barnabas.metadata.schema.UsersBegun;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The builder of the next metadata image. It applies committed, replayed and pending events. Owned
/// by the method that creates it.
final class ImageBuilder {
  private String clusterId;
  private PSortedMap<Integer, Broker> brokers;
  private PSortedMap<String, Topic> topics;
  private PMap<Uuid, Topic> topicsById;
  private PMap<String, String> legibleNames;
  private PSortedMap<ConfigResource, PSortedMap<String, String>> configs;
  private PSortedMap<String, Short> features;
  private PSortedMap<QuotaEntity, PSortedMap<String, Double>> quotas;
  private Acls acls;
  private Users users;
  private RemoteLogs remoteLogs;
  private ImplicitHolds implicitHolds;
  private int partitionCount;
  private final BrokerTally.Draft leaders;
  private final BrokerTally.Draft replicas;
  private long nextBrokerEpoch;
  private long nextProducerId;
  private final UnknownTags unknownTags;

  /// The topic that is being changed, newer than in the maps: partitions come in runs of one topic.
  private @Nullable TopicDraft open;

  ImageBuilder(ClusterImage from) {
    clusterId = from.clusterId();
    brokers = from.brokers();
    topics = from.topics();
    topicsById = from.topicsById();
    legibleNames = from.legibleNames();
    configs = from.configs();
    features = from.features();
    quotas = from.quotas();
    acls = from.acls();
    users = from.users();
    remoteLogs = from.remoteLogs();
    implicitHolds = from.implicitHolds();
    partitionCount = from.partitionCount();
    leaders = new BrokerTally.Draft(from.leaders());
    replicas = new BrokerTally.Draft(from.replicas());
    nextBrokerEpoch = from.nextBrokerEpoch();
    nextProducerId = from.nextProducerId();
    unknownTags = new UnknownTags(from.unknownTags());
  }

  ClusterImage image() {
    closeTopic();
    return new ClusterImage(
        clusterId,
        brokers,
        topics,
        topicsById,
        legibleNames,
        configs,
        features,
        quotas,
        acls,
        users,
        remoteLogs,
        implicitHolds,
        partitionCount,
        leaders.tally(),
        replicas.tally(),
        nextBrokerEpoch,
        nextProducerId,
        unknownTags.kept());
  }

  /// Applies one event. Events are validated beforehand, so one that does not fit means a bug or
  /// corruption.
  ///
  /// Not a `switch` over the sealed type: every startup runs this code, and linking the first such
  /// switch of a JVM takes 20 to 40 ms, which no AOT cache keeps. A test proves that none is
  /// missed.
  void apply(Event event) {
    unknownTags.keep(event);
    if (event instanceof PartitionSet set) {
      setPartition(set);
    } else if (event instanceof ConfigSet set) {
      setConfig(set);
    } else if (event instanceof TopicCreated created) {
      create(created);
    } else if (event instanceof TopicDeleted deleted) {
      delete(deleted);
    } else if (event instanceof BrokerRegistered registered) {
      register(registered);
    } else if (event instanceof BrokerRemoved removed) {
      brokers = brokers.minus(removed.brokerId());
      unknownTags.forgetBroker(removed.brokerId());
    } else if (event instanceof ProducerIdsTaken taken) {
      nextProducerId = taken.nextProducerId();
    } else if (event instanceof BrokerEpochsTaken taken) {
      nextBrokerEpoch = taken.nextBrokerEpoch();
    } else if (event instanceof ClusterCreated created) {
      clusterId = created.clusterId();
    } else if (event instanceof FeatureSet set) {
      features =
          set.level() == 0 ? features.minus(set.name()) : features.plus(set.name(), set.level());
    } else if (event instanceof QuotaSet set) {
      setQuota(set);
    } else if (event instanceof BrokerStateSet set) {
      setState(set);
    } else if (event instanceof AclSet set) {
      setAcl(set);
    } else if (event instanceof LastGroupsSet set) {
      acls = acls.with(acls.lastGroups().with(set.principal(), set.groups()));
    } else if (event instanceof ScramCredentialSet set) {
      users = users.with(set);
    } else if (event instanceof UsersBegun begun) {
      users = users.with(begun);
    } else if (event instanceof TokenSet set) {
      users = users.with(users.tokens().with(set));
    } else if (event instanceof TokenRemoved removed) {
      users = users.with(users.tokens().with(removed));
    } else if (event instanceof RemotePointerSet set) {
      remoteLogs = remoteLogs.with(set);
    } else if (event instanceof RemoteTopicDeleted deleted) {
      remoteLogs = remoteLogs.with(deleted);
    } else if (event instanceof OwnershipSet set) {
      remoteLogs = remoteLogs.with(set);
    } else if (event instanceof ImplicitHoldSet set) {
      implicitHolds = implicitHolds.with(set);
    } else {
      throw new AssertionError("no handler for the event " + event);
    }
  }

  private void setState(BrokerStateSet event) {
    Broker broker = brokers.get(event.brokerId());
    if (broker == null) {
      throw new IllegalStateException("no broker for " + event);
    }
    brokers = brokers.plus(broker.id(), broker.withState(Broker.State.of(event.state())));
  }

  private void register(BrokerRegistered event) {
    SortedMap<String, String> settings = new TreeMap<>();
    event.settings().forEach(setting -> settings.put(setting.key(), setting.value()));
    Broker broker =
        new Broker(
            event.brokerId(),
            event.brokerEpoch(),
            event.incarnationId(),
            event.endpoints().stream()
                .map(
                    e ->
                        new Broker.Endpoint(e.listener(), e.host(), e.port(), e.securityProtocol()))
                .toList(),
            event.rack(),
            event.directories(),
            event.absent().stream()
                .map(a -> new Broker.AbsentDirectory(a.directoryId(), a.incarnationId()))
                .toList(),
            event.interBrokerListener().isEmpty() ? null : event.interBrokerListener(),
            event.features().stream()
                .map(f -> new Features.Feature(f.name(), f.lowest(), f.highest()))
                .toList(),
            settings,
            Broker.State.ACTIVE);
    brokers = brokers.plus(broker.id(), broker);
    nextBrokerEpoch = Math.max(nextBrokerEpoch, broker.epoch() + 1);
    if (event.leadsAnew()) {
      closeTopic();
      List.copyOf(topics.values()).forEach(topic -> leadAgain(topic, broker.id()));
    }
  }

  private void leadAgain(Topic topic, int leader) {
    PartitionList.Draft partitions = open(topic.id()).partitions();
    for (int index = 0; index < partitions.size(); index++) {
      PartitionState partition = partitions.get(index);
      if (partition.leader() == leader) {
        partitions.set(index, partition.ledAgainBy(leader));
      }
    }
  }

  private void create(TopicCreated event) {
    closeTopic();
    if (topics.containsKey(event.name()) || topicsById.containsKey(event.topicId())) {
      throw new IllegalStateException("topic exists: " + event);
    }
    if (TopicNames.mayCollide(event.name())) {
      legibleNames = legibleNames.plus(TopicNames.legible(event.name()), event.name());
    }
    open =
        new TopicDraft(
            new Topic(event.name(), event.topicId(), PartitionList.EMPTY, BrokerTally.EMPTY));
  }

  private void delete(TopicDeleted event) {
    closeTopic();
    Topic topic = topic(event.topicId());
    topics = topics.minus(topic.name());
    topicsById = topicsById.minus(topic.id());
    legibleNames = legibleNames.minus(TopicNames.legible(topic.name()));
    configs = configs.minus(ConfigResource.topic(topic.name()));
    implicitHolds = implicitHolds.without(topic.id());
    partitionCount -= topic.partitions().size();
    topic.leaders().counts().forEach((leader, count) -> leaders.add(leader, -count));
    topic.partitions().forEach(each -> countReplicas(each.replicas(), -1));
    unknownTags.forgetTopic(topic);
  }

  private void setPartition(PartitionSet event) {
    TopicDraft topic = open(event.topicId());
    PartitionList.Draft partitions = topic.partitions();
    if (event.index() < 0 || event.index() > partitions.size()) {
      throw new IllegalStateException("a gap before " + event);
    }
    // A partition shares its list of replicas with its last state, or with the last partition.
    int nearest = Math.min(event.index(), partitions.size() - 1);
    List<Integer> known = nearest < 0 ? List.of() : partitions.get(nearest).replicas();
    PartitionState partition =
        new PartitionState(
            known.equals(event.replicas()) ? known : event.replicas(),
            event.isr(),
            event.leader(),
            event.leaderEpoch(),
            event.partitionEpoch(),
            event.elr(),
            event.lastKnownElr(),
            event.logReports().isEmpty()
                ? List.of()
                : event.logReports().stream().map(LogReport::of).toList(),
            event.adding(),
            event.lost(),
            event.uncleanEpoch(),
            event.target().isEmpty() ? null : new Move(event.original(), event.target()));
    if (event.index() == partitions.size()) {
      partitionCount++;
      leaders.add(partition.leader(), 1);
      topic.leaders().add(partition.leader(), 1);
      countReplicas(partition.replicas(), 1);
    } else {
      PartitionState before = partitions.get(event.index());
      leaders.move(before.leader(), partition.leader());
      topic.leaders().move(before.leader(), partition.leader());
      if (!before.replicas().equals(partition.replicas())) {
        countReplicas(before.replicas(), -1);
        countReplicas(partition.replicas(), 1);
      }
    }
    partitions.set(event.index(), partition);
  }

  private void countReplicas(List<Integer> brokerIds, int change) {
    for (int i = 0; i < brokerIds.size(); i++) {
      replicas.add(brokerIds.get(i), change);
    }
  }

  private void setConfig(ConfigSet event) {
    ConfigResource.Kind kind = ConfigResource.Kind.of(event.resourceType());
    if (kind == null) {
      throw new IllegalStateException("unknown config resource type " + event.resourceType());
    }
    ConfigResource resource = new ConfigResource(kind, event.resourceName());
    PSortedMap<String, String> before = configs.getOrDefault(resource, TreePMap.empty());
    @Nullable String value = event.value();
    PSortedMap<String, String> after =
        value == null ? before.minus(event.key()) : before.plus(event.key(), value);
    configs = after.isEmpty() ? configs.minus(resource) : configs.plus(resource, after);
  }

  private void setQuota(QuotaSet event) {
    QuotaEntity entity = new QuotaEntity(null, null, null);
    for (QuotaSet.EntityPart each : event.entity()) {
      QuotaEntity.Part part = QuotaEntity.Part.of(each.type());
      if (part == null) {
        throw new IllegalStateException("a quota of a " + each.type());
      }
      @Nullable String name = each.name();
      entity = entity.with(part, name == null ? QuotaEntity.DEFAULT : name);
    }
    PSortedMap<String, Double> before = quotas.getOrDefault(entity, TreePMap.empty());
    PSortedMap<String, Double> after =
        event.removed() ? before.minus(event.key()) : before.plus(event.key(), event.value());
    quotas = after.isEmpty() ? quotas.minus(entity) : quotas.plus(entity, after);
  }

  private void setAcl(AclSet event) {
    Acl acl =
        Acl.of(
            event.resourceType(),
            event.resourceName(),
            event.patternType(),
            event.principal(),
            event.host(),
            event.operation(),
            event.permission());
    acls = event.removed() ? acls.minus(acl) : acls.plus(acl);
  }

  private void closeTopic() {
    if (open != null) {
      Topic topic = open.topic();
      topics = topics.plus(topic.name(), topic);
      topicsById = topicsById.plus(topic.id(), topic);
      open = null;
    }
  }

  private TopicDraft open(Uuid id) {
    if (open == null || !open.id().equals(id)) {
      closeTopic();
      open = new TopicDraft(topic(id));
    }
    return open;
  }

  private Topic topic(Uuid id) {
    Topic topic = topicsById.get(id);
    if (topic == null) {
      throw new IllegalStateException("no topic with the id " + id);
    }
    return topic;
  }
}
