package barnabas.compat.streams;

import static barnabas.compat.harness.JavaCluster.bytes;
import static barnabas.compat.harness.Scenarios.await;
import static barnabas.compat.harness.Scenarios.check;
import static barnabas.compat.harness.Scenarios.equal;
import static java.util.Objects.requireNonNull;

import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.streams.StreamsApplication.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyQueryMetadata;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/// Tests what the coordinator of a streams group does for Kafka Streams, on a broker of its own.
public final class StreamsGroupScenarios {
  private final ClusterView cluster;

  /// Arguments: an address, which is not used, and a prefix for the names of topics.
  public static void main(String[] args) throws Exception {
    var groups =
        new StreamsGroupScenarios(new ClusterView(GroupProtocol.startBroker().address(), args[1]));
    var all = new Scenarios();
    all.add("two instances know where each key is active and standby", groups::endpoints);
    all.add("one instance shuts the whole application down", groups::shutdown);
    all.add("a static member restarts without a rebalance", groups::staticMember);
    all.add("the topology's description is stored", groups::description);
    all.add("a missing source topic ends the application", groups::missingSource);
    all.add("changes to the streams protocol and back, and counts on", groups::migrates);
    all.play(args.length > 2 ? args[2] : "");
  }

  private StreamsGroupScenarios(ClusterView cluster) {
    this.cluster = cluster;
  }

  private void endpoints() throws Exception {
    String input = cluster.topics().topic("queried", 4);
    GroupProtocol.keepStandbys(cluster, "queried");
    try (KafkaStreams one = start(input, withPort("queried", 1));
        KafkaStreams other = start(input, withPort("queried", 2))) {
      for (KafkaStreams each : List.of(one, other)) {
        await("both endpoints with two tasks of each role", () -> knowsBoth(each));
      }

      KeyQueryMetadata place = place(one);
      equal(place(other), place);
      equal(place.standbyHosts().size(), 1);
      check(!place.standbyHosts().contains(place.activeHost()), "one host has both: " + place);
    }
  }

  private static boolean knowsBoth(KafkaStreams streams) {
    return streams.state() == KafkaStreams.State.RUNNING
        && streams.metadataForAllStreamsClients().stream()
                .filter(each -> each.topicPartitions().size() == 2)
                .filter(each -> each.standbyTopicPartitions().size() == 2)
                .count()
            == 2;
  }

  private static KeyQueryMetadata place(KafkaStreams streams) {
    return streams.queryMetadataForKey("counts", "key", Serdes.String().serializer());
  }

  private void shutdown() throws Exception {
    String input = cluster.topics().topic("poisoned", 2);
    try (KafkaStreams one = start(input, withPort("poisoned", 1));
        KafkaStreams other = start(input, withPort("poisoned", 2))) {
      GroupProtocol.awaitStable(cluster, "poisoned", 2);

      cluster
          .topics()
          .produce(List.of(new ProducerRecord<>(input, bytes("key"), bytes("poison"))), Map.of());

      await("both to end", () -> hasFailed(one) && hasFailed(other));
    }
  }

  private static boolean hasFailed(KafkaStreams streams) {
    return streams.state() == KafkaStreams.State.ERROR;
  }

  private void staticMember() throws Exception {
    String input = cluster.topics().topic("static", 2);
    Map<String, String> settings = StreamsProcess.settings(cluster, "static");
    GroupProtocol.useStreams(settings);
    settings.put("group.instance.id", "one");
    StreamsGroupDescription before;
    try (KafkaStreams first = start(input, settings)) {
      GroupProtocol.awaitStable(cluster, "static", 1);
      before = describe("static");
      first.close(
          CloseOptions.groupMembershipOperation(GroupMembershipOperation.REMAIN_IN_GROUP)
              .withTimeout(Duration.ofSeconds(20)));
    }

    try (KafkaStreams second = start(input, settings)) {
      await("it to run", () -> second.state() == KafkaStreams.State.RUNNING);

      StreamsGroupDescription after = describe("static");
      equal(after.groupEpoch(), before.groupEpoch());
      equal(
          after.members().iterator().next().assignment(),
          before.members().iterator().next().assignment());
    }
  }

  private void description() throws Exception {
    String input = cluster.topics().topic("described", 1);
    try (var _ = start(input, withPort("described", 1))) {
      GroupProtocol.awaitStable(cluster, "described", 1);
      await("the description", () -> describe("described").topologyDescription().isPresent());

      Set<String> nodes =
          describe("described").topologyDescription().orElseThrow().subtopologies().stream()
              .flatMap(part -> part.nodes().stream())
              .map(node -> node.name().replaceAll("-[0-9]+", ""))
              .collect(Collectors.toSet());
      equal(nodes, Set.of("KSTREAM-SOURCE", "KSTREAM-PEEK", "KSTREAM-AGGREGATE"));
    }
  }

  private void missingSource() throws Exception {
    Map<String, String> settings = StreamsProcess.settings(cluster, "absent");
    GroupProtocol.useStreams(settings);
    try (var application = StreamsProcess.start(Kind.WORDS, "absent", "nowhere", settings)) {
      application.awaitWord("ERROR org.apache.kafka.streams.errors.MissingSourceTopicException");
    }
  }

  private void migrates() throws Exception {
    String lines = cluster.topics().topic("migrating", 2);
    String counts = cluster.topics().topic("migrating-counts", 1);

    for (int run = 1; run <= 3; run++) {
      Map<String, String> settings = StreamsProcess.settings(cluster, "migrating");
      if (run == 2) {
        GroupProtocol.useStreams(settings);
      }
      cluster.topics().produce(List.of(new ProducerRecord<>(lines, bytes("word"))), Map.of());
      try (var _ = StreamsProcess.start(Kind.WORDS, lines, counts, settings)) {
        cluster.awaitRecords(counts, run);
        cluster.awaitCommitted("migrating", lines);
      }
    }

    equal(cluster.texts(counts), Map.of("word", List.of("1", "2", "3")));
  }

  /// Nothing listens on the port: it is only announced.
  private Map<String, String> withPort(String id, int port) throws Exception {
    Map<String, String> settings = StreamsProcess.settings(cluster, id);
    GroupProtocol.useStreams(settings);
    settings.put("application.server", "127.0.0.1:" + port);
    return settings;
  }

  private StreamsGroupDescription describe(String id) throws Exception {
    String group = cluster.topics().named(id);
    var options = new DescribeStreamsGroupsOptions().includeTopologyDescription(true);
    try (Admin admin = cluster.topics().admin()) {
      return requireNonNull(
          admin.describeStreamsGroups(List.of(group), options).all().get().get(group));
    }
  }

  /// Counts records by key, and fails on the value `poison`.
  private static KafkaStreams start(String input, Map<String, String> settings) {
    var builder = new StreamsBuilder();
    builder.stream(input, Consumed.with(Serdes.String(), Serdes.String()))
        .peek((_, value) -> failOnPoison(value))
        .groupByKey()
        .count(Materialized.as(Stores.persistentKeyValueStore("counts")));
    var streams = new KafkaStreams(builder.build(), new StreamsConfig(settings));
    streams.setUncaughtExceptionHandler(_ -> StreamThreadExceptionResponse.SHUTDOWN_APPLICATION);
    streams.start();
    return streams;
  }

  private static void failOnPoison(String value) {
    if (value.equals("poison")) {
      throw new IllegalArgumentException(value);
    }
  }
}
