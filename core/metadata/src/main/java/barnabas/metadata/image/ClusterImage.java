package barnabas.metadata.image;

import barnabas.metadata.acl.Acls;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.QuotaEntity;
import barnabas.metadata.config.TopicNames;
import barnabas.metadata.schema.Event;
import barnabas.wire.UnknownTag;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// An immutable snapshot of all cluster metadata. Consecutive images share their unchanged parts,
/// so a change costs only in proportion to its size, and every loop can hold its own image.
///
/// @param clusterId empty until the cluster is bootstrapped
/// @param brokers by id
/// @param topics by name, in order
/// @param topicsById the same topics
/// @param legibleNames the topics whose names have `.` or `_`, by the name with `_` for each `.`
/// @param configs the dynamic configs, by resource, then by key
/// @param features finalized levels
/// @param quotas the client quotas, by entity, then by key
/// @param partitionCount over all topics
/// @param leaders the number of partitions that each broker leads
/// @param replicas the number of replicas on each broker, with those that are being added
/// @param nextBrokerEpoch larger than every broker epoch that was given
/// @param nextProducerId larger than every producer id that was given
/// @param unknownTags the tagged fields that a newer release wrote into events, by the object that
///   they describe
public record ClusterImage(
    String clusterId,
    PSortedMap<Integer, Broker> brokers,
    PSortedMap<String, Topic> topics,
    PMap<Uuid, Topic> topicsById,
    PMap<String, String> legibleNames,
    PSortedMap<ConfigResource, PSortedMap<String, String>> configs,
    PSortedMap<String, Short> features,
    PSortedMap<QuotaEntity, PSortedMap<String, Double>> quotas,
    Acls acls,
    Users users,
    RemoteLogs remoteLogs,
    ImplicitHolds implicitHolds,
    int partitionCount,
    BrokerTally leaders,
    BrokerTally replicas,
    long nextBrokerEpoch,
    long nextProducerId,
    PSortedMap<String, List<UnknownTag>> unknownTags) {
  private static final int REPLICAS_PER_MS = 20;

  /// Before the first event.
  public static final ClusterImage EMPTY =
      new ClusterImage(
          "",
          TreePMap.empty(),
          TreePMap.empty(),
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          TreePMap.empty(),
          TreePMap.empty(),
          TreePMap.empty(),
          Acls.EMPTY,
          Users.NONE,
          RemoteLogs.NONE,
          ImplicitHolds.NONE,
          0,
          BrokerTally.EMPTY,
          BrokerTally.EMPTY,
          1,
          0,
          TreePMap.empty());

  /// The image after these events.
  public ClusterImage with(List<? extends Event> events) {
    ImageBuilder draft = new ImageBuilder(this);
    events.forEach(draft::apply);
    return draft.image();
  }

  /// Whether that broker is registered and not fenced.
  public boolean isActive(int brokerId) {
    Broker broker = brokers.get(brokerId);
    return broker != null && !broker.fenced();
  }

  /// Whether that is the broker's newest registration.
  public boolean isRegistered(int brokerId, long brokerEpoch) {
    Broker broker = brokers.get(brokerId);
    return broker != null && broker.epoch() == brokerEpoch;
  }

  /// Whether a broker with another id is registered.
  public boolean hasBrokerBesides(int brokerId) {
    return brokers.size() > (brokers.containsKey(brokerId) ? 1 : 0);
  }

  /// The topic of that name, or null.
  public @Nullable Topic topic(String name) {
    return topics.get(name);
  }

  /// The topic with that id, or null.
  public @Nullable Topic topic(Uuid id) {
    return topicsById.get(id);
  }

  /// The name of a topic that differs from this name only in `.` and `_`, or null.
  public @Nullable String collidingTopic(String name) {
    String like = TopicNames.mayCollide(name) ? legibleNames.get(TopicNames.legible(name)) : null;
    return name.equals(like) ? null : like;
  }

  /// The partition with that id, or null.
  public @Nullable PartitionState partition(PartitionId id) {
    Topic topic = topicsById.get(id.topicId());
    return topic == null ? null : topic.partition(id.index());
  }

  /// The partitions of all topics.
  public Stream<PartitionState> partitions() {
    return topics.values().stream().flatMap(topic -> topic.partitions().stream());
  }

  /// The partitions that are `wanted`, by topic name and index.
  public List<PartitionId> select(Predicate<PartitionState> wanted) {
    return Topic.select(topics.values(), wanted);
  }

  /// A resource's dynamic configs, by key; empty if it has none.
  public PSortedMap<String, String> configs(ConfigResource resource) {
    return configs.getOrDefault(resource, TreePMap.empty());
  }

  /// The configs of all subscriptions to client metrics, which are the last kind of resource.
  public PSortedMap<ConfigResource, PSortedMap<String, String>> metricsSubscriptions() {
    return configs.tailMap(ConfigResource.clientMetrics(""));
  }

  /// Whether there is a subscription to client metrics.
  public boolean hasMetricsSubscriptions() {
    return configs.ceilingKey(ConfigResource.clientMetrics("")) != null;
  }

  /// The quotas that an entity has itself, by key; empty if it has none.
  public PSortedMap<String, Double> quotas(QuotaEntity entity) {
    return quotas.getOrDefault(entity, TreePMap.empty());
  }

  @Override
  public String toString() {
    return "cluster %s with %d brokers, %d topics, %d partitions (hash %08x)"
        .formatted(clusterId, brokers.size(), topics.size(), partitionCount, hashCode());
  }

  /// An allowance for a change of all replicas of a broker, from the controller's decision to its
  /// effect on a slow machine.
  public int changeOfAllMs(int brokerId) {
    return replicas.of(brokerId) / REPLICAS_PER_MS;
  }
}
