package barnabas.host.jmx;

import barnabas.broker.counters.ApiMetrics;
import barnabas.broker.counters.LatencyHistogram;
import barnabas.broker.measure.ClusterMetrics;
import barnabas.broker.measure.NodeMetrics;
import barnabas.broker.measure.PartitionMetrics;
import barnabas.broker.measure.ShardMetrics;
import barnabas.broker.measure.TopicMetrics;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.MinIsr;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.quorum.QuorumStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/// The table of Kafka's bean names, filled from one snapshot of a node. The order of a name's keys
/// and the type of each value are Kafka's, since exporters match on them. Owned by the JMX thread.
final class KafkaBeans {
  private static final String SERVER = "kafka.server:type=KafkaServer,name=";
  private static final String REPLICAS = "kafka.server:type=ReplicaManager,name=";
  private static final String TOPICS = "kafka.server:type=BrokerTopicMetrics,name=";
  private static final String CONTROLLER = "kafka.controller:type=KafkaController,name=";
  private static final String REQUESTS = "kafka.network:type=RequestMetrics,name=";
  private static final String PARTITION = "kafka.cluster:type=Partition,name=";
  private static final String LOG = "kafka.log:type=Log,name=";

  private static final byte RUNNING = 3;
  private static final byte PENDING_CONTROLLED_SHUTDOWN = 6;

  private final Map<String, Bean.Sample> samples = new HashMap<>();
  private final NodeMetrics node;
  private final ClusterImage image;
  private final List<TopicMetrics> topics;
  private final List<PartitionMetrics> partitions;
  private final boolean listsTopics;
  private final boolean listsPartitions;

  /// @param listedMax the most topics and partitions, together, that get beans of their own
  KafkaBeans(NodeMetrics node, long listedMax) {
    this.node = node;
    this.image = node.cluster().image();
    this.topics = node.shards().stream().flatMap(each -> each.topics().stream()).toList();
    this.partitions = node.shards().stream().flatMap(each -> each.partitions().stream()).toList();
    long topicCount = topics.stream().map(TopicMetrics::topic).distinct().count();
    this.listsTopics = topicCount <= listedMax;
    this.listsPartitions = !node.large() && topicCount + partitions.size() <= listedMax;
  }

  boolean listsTopics() {
    return listsTopics;
  }

  boolean listsPartitions() {
    return listsPartitions;
  }

  /// The event loops are both the network threads and the request handlers.
  ///
  /// @param nanos their average idle time since the start
  /// @param share its part of the time since the last collection
  void idle(long nanos, double share) {
    gauge("kafka.network:type=SocketServer,name=NetworkProcessorAvgIdlePercent", share);
    samples.put(
        "kafka.server:type=KafkaRequestHandlerPool,name=RequestHandlerAvgIdlePercent",
        new Bean.Counts("percent", Map.of("", nanos), TimeUnit.NANOSECONDS));
  }

  /// The samples by bean name. To be called once.
  Map<String, Bean.Sample> samples(boolean stopping) {
    quorum(node.cluster().quorum());
    for (int loop = 0; loop < node.shards().size(); loop++) {
      network(loop, node.shards().get(loop));
    }
    if (image.brokers().containsKey(node.brokerId())) {
      gauge(SERVER + "BrokerState", stopping ? PENDING_CONTROLLED_SHUTDOWN : RUNNING);
      gauge(SERVER + "ClusterId", image.clusterId());
      gauge("kafka.log:type=LogManager,name=OfflineLogDirectoryCount", node.offlineDirectories());
      replicas();
      traffic();
      if (listsPartitions) {
        partitions.forEach(this::partition);
      }
    }
    return samples;
  }

  private void quorum(QuorumStatus quorum) {
    gauge("kafka.server:type=MetadataLoader,name=CurrentControllerId", quorum.leaderId());
    samples.put(
        "kafka.server:type=raft-metrics",
        new Bean.Values(
            Map.of(
                "current-leader",
                quorum.leaderId(),
                "current-epoch",
                (int) quorum.term(),
                "high-watermark",
                quorum.commitIndex(),
                "number-of-voters",
                quorum.voters().size())));
    if (quorum.voters().stream().noneMatch(each -> each.nodeId() == node.brokerId())) {
      return;
    }
    ClusterMetrics cluster = node.cluster();
    int offline = (int) cluster.leaderlessPartitions();
    gauge(CONTROLLER + "ActiveControllerCount", quorum.leaderId() == node.brokerId() ? 1 : 0);
    gauge(CONTROLLER + "ActiveBrokerCount", image.brokers().size() - (int) cluster.fencedBrokers());
    gauge(CONTROLLER + "FencedBrokerCount", (int) cluster.fencedBrokers());
    gauge(CONTROLLER + "GlobalTopicCount", image.topics().size());
    gauge(
        CONTROLLER + "GlobalPartitionCount",
        image.topics().values().stream().mapToInt(each -> each.partitions().size()).sum());
    gauge(CONTROLLER + "OfflinePartitionsCount", offline);
    gauge(
        CONTROLLER + "PreferredReplicaImbalanceCount",
        (int) cluster.placements().displacedLeaders() + offline);
    gauge(CONTROLLER + "LastAppliedRecordOffset", cluster.appliedIndex());
    gauge(CONTROLLER + "LastCommittedRecordOffset", quorum.commitIndex());
  }

  private void replicas() {
    total("PartitionCount", ShardMetrics.Totals::partitions);
    total("LeaderCount", ShardMetrics.Totals::led);
    total("OfflineReplicaCount", ShardMetrics.Totals::offline);
    total("UnderReplicatedPartitions", ShardMetrics.Totals::underReplicated);
    total("UnderMinIsrPartitionCount", ShardMetrics.Totals::underMinIsr);
    int atMinIsr = 0;
    int reassigning = 0;
    for (Topic topic : image.topics().values()) {
      int minIsr = MinIsr.of(image, topic.name());
      for (PartitionState each : topic.partitions()) {
        if (each.leader() == node.brokerId()) {
          atMinIsr += atMinIsr(each.isr().size(), minIsr, each.settledReplicas());
          reassigning += each.move() == null ? 0 : 1;
        }
      }
    }
    gauge(REPLICAS + "AtMinIsrPartitionCount", atMinIsr);
    gauge(REPLICAS + "ReassigningPartitions", reassigning);
    meter(REPLICAS + "IsrShrinksPerSec", "shrinks", byTopic(each -> each.appended().isrShrinks()));
    meter(REPLICAS + "IsrExpandsPerSec", "expands", byTopic(each -> each.appended().isrExpands()));
    gauge(
        "kafka.server:type=ReplicaFetcherManager,name=MaxLag,clientId=Replica",
        node.shards().stream().mapToLong(each -> each.totals().replicaLagMax()).max().orElse(0));
    gauge(
        "kafka.coordinator.group:type=GroupMetadataManager,name=NumOffsets",
        node.lag().groups().stream()
            .filter(each -> !each.isQueue())
            .mapToLong(each -> each.positions().size() + each.omitted())
            .sum());
  }

  /// Unlike [PartitionMetrics#atMinIsr], Kafka also counts a partition that has all its replicas.
  private static int atMinIsr(int inSync, int setting, int replicas) {
    return inSync == MinIsr.effective(setting, replicas) ? 1 : 0;
  }

  private void traffic() {
    Map<String, Long> read = new HashMap<>();
    for (ShardMetrics shard : node.shards()) {
      shard.read().forEach((topic, each) -> read.merge(topic, each.bytes(), Long::sum));
    }
    topicMeters("MessagesInPerSec", "messages", byTopic(each -> each.appended().records()));
    topicMeters("BytesInPerSec", "bytes", byTopic(each -> each.appended().bytes()));
    topicMeters("BytesOutPerSec", "bytes", read);
    meter(
        TOPICS + "ReplicationBytesInPerSec",
        "bytes",
        byTopic(each -> each.appended().copiedBytes()));
  }

  private void partition(PartitionMetrics one) {
    String keys = ",topic=" + one.topic() + ",partition=" + one.partition();
    boolean led = one.leading();
    gauge(PARTITION + "UnderReplicated" + keys, one.underReplicated() ? 1 : 0);
    gauge(PARTITION + "UnderMinIsr" + keys, one.underMinIsr() ? 1 : 0);
    gauge(
        PARTITION + "AtMinIsr" + keys,
        led ? atMinIsr(one.inSync(), MinIsr.of(image, one.topic()), one.settledReplicas()) : 0);
    gauge(PARTITION + "InSyncReplicasCount" + keys, led ? one.inSync() : 0);
    gauge(PARTITION + "ReplicasCount" + keys, led ? one.settledReplicas() : 0);
    if (led) {
      gauge(PARTITION + "LastStableOffsetLag" + keys, one.highWatermark() - one.lastStableOffset());
    }
    if (one.startOffset() >= 0) {
      gauge(LOG + "LogStartOffset" + keys, one.startOffset());
      gauge(LOG + "LogEndOffset" + keys, one.endOffset());
      gauge(LOG + "Size" + keys, one.sizeBytes());
      gauge(LOG + "NumLogSegments" + keys, one.segments());
    }
  }

  private void network(int loop, ShardMetrics shard) {
    shard
        .connections()
        .forEach(
            (listener, count) ->
                samples.put(
                    "kafka.server:type=socket-server-metrics,listener="
                        + listener
                        + ",networkProcessor="
                        + loop,
                    new Bean.Values(Map.of("connection-count", count.doubleValue()))));
    for (ApiMetrics api : shard.apis()) {
      String name = api.key().protocolName();
      api.errors()
          .forEach(
              (code, count) ->
                  meter(
                      REQUESTS + "ErrorsPerSec,request=" + name + ",error=" + code.name(),
                      "requests",
                      Map.of(shard.loop(), count)));
      request(name, api, shard.loop());
      // Followers use another protocol, so every fetch is a consumer's.
      if (name.equals("Fetch")) {
        request("FetchConsumer", api, shard.loop());
      }
    }
  }

  private void request(String name, ApiMetrics api, String loop) {
    String keys = ",request=" + name;
    api.requests()
        .forEach(
            (version, count) ->
                meter(
                    REQUESTS + "RequestsPerSec" + keys + ",version=" + version,
                    "requests",
                    Map.of(loop, count)));
    histogram(REQUESTS + "TotalTimeMs" + keys, api.total());
    histogram(REQUESTS + "RequestQueueTimeMs" + keys, api.queue());
    histogram(REQUESTS + "LocalTimeMs" + keys, api.local());
    histogram(REQUESTS + "RemoteTimeMs" + keys, api.remote());
    histogram(REQUESTS + "ResponseSendTimeMs" + keys, api.send());
  }

  private Map<String, Long> byTopic(ToLongFunction<TopicMetrics> count) {
    Map<String, Long> counts = new HashMap<>();
    topics.forEach(each -> counts.merge(each.topic(), count.applyAsLong(each), Long::sum));
    counts.values().removeIf(each -> each == 0);
    return counts;
  }

  private void topicMeters(String name, String eventType, Map<String, Long> counts) {
    meter(TOPICS + name, eventType, counts);
    if (listsTopics) {
      counts.forEach(
          (topic, count) ->
              meter(TOPICS + name + ",topic=" + topic, eventType, Map.of(topic, count)));
    }
  }

  private void total(String name, ToIntFunction<ShardMetrics.Totals> count) {
    gauge(REPLICAS + name, node.shards().stream().map(ShardMetrics::totals).mapToInt(count).sum());
  }

  private void gauge(String name, Object value) {
    samples.put(name, new Bean.Values(Map.of("Value", value)));
  }

  private void meter(String name, String eventType, Map<String, Long> bySource) {
    Map<String, Long> all = new HashMap<>(bySource);
    if (samples.get(name) instanceof Bean.Counts others) {
      all.putAll(others.bySource());
    }
    samples.put(name, new Bean.Counts(eventType, all));
  }

  private void histogram(String name, LatencyHistogram.Reading reading) {
    samples.put(
        name,
        new Bean.Durations(
            samples.get(name) instanceof Bean.Durations others
                ? others.reading().plus(reading)
                : reading));
  }
}
