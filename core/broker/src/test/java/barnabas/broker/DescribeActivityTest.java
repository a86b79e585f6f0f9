package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import barnabas.record.BatchBuilder;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.wire.ActivityScope;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.DescribeActivityResponse.GroupRow;
import barnabas.wire.DescribeActivityResponse.LagRow;
import barnabas.wire.DescribeActivityResponse.ProduceSample;
import barnabas.wire.DescribeActivityResponse.TopicRow;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.FindCoordinatorRequest;
import barnabas.wire.ProduceResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A broker's traffic, lag, hot keys and history, as DescribeActivity tells them.
class DescribeActivityTest {
  private static final int HOUR_MS = 3_600_000;

  private final GuardedNode guarded = new GuardedNode();
  private final OneNode node = guarded.node;
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void theFirstAnswerHasTrafficAndLag() {
    node.createTopic("flights", 2);
    node.createTopic("unused", 1);
    int bytes = append(guarded.caller, "flights", 0, batch(Compression.NONE, () -> "key"));
    guarded.caller.call(OneNode.fetch("flights", 0, 0), 12, FetchResponse.class);
    commit("readers", "flights", 1, 4);

    List<TopicRow> topics = describe(ActivityScope.TOPICS, "").topics();

    assertThat(topics).extracting(TopicRow::name).contains("flights", "unused");
    TopicRow flights = named(topics, "flights");
    assertThat(flights.sizeBytes()).isEqualTo(bytes);
    assertThat(flights.records()).isEqualTo(10);
    assertThat(flights.bytesIn()).isPositive().isEqualTo(flights.bytesOut());
    assertThat(flights.lagRecords()).isEqualTo(6);
    assertThat(named(topics, "unused").lagRecords()).isEqualTo(-1);
    assertThat(named(topics, "__consumer_offsets").busiestPartition()).isEqualTo(-1);
  }

  @Test
  void historyIsKeptWhileNobodyAsks() {
    node.createTopic("flights", 1);
    commit("readers", "flights", 1, 0);
    for (int second = 0; second < 120; second++) {
      append(guarded.caller, "flights", 0, batch(Compression.NONE, () -> "key"));
      node.world.runFor(1_000);
    }
    node.world.runFor(120_000);

    var topic = describe(ActivityScope.TOPIC, "flights");
    var group = describe(ActivityScope.GROUP, "readers");
    var whole = describe(ActivityScope.NODE, "");

    assertThat(sum(topic, 2)).as("records").isCloseTo(1_200, withinPercentage(3));
    assertThat(topic.history().getLast().values()).isEmpty();
    assertThat(topic.topics().getFirst().bytesIn()).isZero();
    assertThat(group.history().getFirst().values().getFirst()).isLessThan(400);
    assertThat(group.history().getLast().values().getFirst()).isEqualTo(1_200);
    assertThat(IntStream.range(3, 27).mapToDouble(column -> sum(whole, column)).sum())
        .as("requests in the latency buckets")
        .isCloseTo(120, withinPercentage(3));
  }

  @Test
  void samplingIsFrequentOnlyWhileSomebodyAsks() {
    node.createTopic("flights", 1);
    node.world.runFor(120_000);
    long idleEvents = eventsInTwoMinutes();
    describe(ActivityScope.TOPICS, "");

    append(guarded.caller, "flights", 0, batch(Compression.NONE, () -> "key"));
    node.world.runFor(2_500);
    long records = named(describe(ActivityScope.TOPICS, "").topics(), "flights").records();
    node.world.runFor(120_000);

    assertThat(records).isEqualTo(10);
    assertThat(eventsInTwoMinutes()).isLessThan(idleEvents + 20);
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "GZIP"})
  void theHeaviestKeysAndProducersAreNamed(Compression codec) {
    node.createTopic("flights", 3);
    Caller heavy = node.caller("heavy");
    Caller light = node.caller("light");
    Supplier<String> keys = () -> random.nextInt(10) < 6 ? "hot" : "k" + random.nextInt(1_000);
    for (int i = 0; i < 3_000; i++) {
      append(i % 4 == 0 ? light : heavy, "flights", 1, batch(codec, keys));
      node.world.runFor(5);
    }

    var answer = describe(ActivityScope.TOPIC, "flights");

    assertThat(answer.topics().getFirst().busiestPartition()).isEqualTo(1);
    ProduceSample sample = answer.sample();
    assertThat(sample.keys().getFirst().key()).isEqualTo(bytes("hot"));
    assertThat(sample.keys().getFirst().share()).isCloseTo(0.6, within(0.2));
    assertThat(sample.producers().getFirst().clientId()).isEqualTo("heavy");
    assertThat(sample.producers().getFirst().share()).isCloseTo(0.75, within(0.2));
  }

  @Test
  void aUserSeesOnlyWhatTheyMayDescribeAndKeysOnlyIfTheyMayRead() {
    for (String topic : List.of("open", "secret")) {
      node.createTopic(topic, 2);
      append(guarded.caller, topic, 0, batch(Compression.NONE, () -> "key"));
      commit("known", topic, 1, 7);
      commit("hidden", topic, 1, 0);
    }
    guarded.grant("DESCRIBE TOPIC open", "DESCRIBE GROUP known");

    var topic = describe(ActivityScope.TOPIC, "open");
    var group = describe(ActivityScope.GROUP, "known");

    assertThat(describe(ActivityScope.TOPICS, "").topics())
        .singleElement()
        .matches(row -> row.name().equals("open") && row.lagRecords() == 3);
    assertThat(describe(ActivityScope.GROUPS, "").groups())
        .singleElement()
        .matches(row -> row.topics().equals(List.of("open")) && row.lagRecords() == 3);
    assertThat(topic.sample()).isNull();
    assertThat(group.groups()).singleElement().matches(GroupRow::incomplete);
    assertThat(topic.lags()).extracting(LagRow::group).containsExactly("known");
    assertThat(group.lags()).extracting(LagRow::topic).containsExactly("open");
    assertThat(group.history()).as("would include the secret topic").isEmpty();
    assertThat(GuardedNode.errors(describe(ActivityScope.TOPIC, "secret")))
        .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    assertThat(GuardedNode.errors(describe(ActivityScope.GROUP, "hidden")))
        .containsExactly(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    assertThat(topic.lags()).extracting(LagRow::reason).containsExactly("");
    guarded.grant("READ TOPIC open", "DESCRIBE_CONFIGS TOPIC open", "DESCRIBE GROUP known");
    assertThat(describe(ActivityScope.TOPIC, "open").sample().producers()).isEmpty();
    assertThat(describe(ActivityScope.TOPIC, "open").lags().getFirst().reason())
        .startsWith("retention.ms=");
    guarded.grant("READ TOPIC open", "DESCRIBE CLUSTER");
    assertThat(describe(ActivityScope.TOPIC, "open").sample().producers()).hasSize(1);
    assertThat(describe(ActivityScope.GROUPS, "").groups())
        .hasSize(2)
        .allMatch(row -> row.incomplete() && row.members() == -1);
  }

  @Test
  void theNodesScopeNamesOnlyVisibleTopicsAndEndangeredGroups() {
    node.createTopic("flights", 2, "retention.ms", "100000");
    append(guarded.caller, "flights", 0, batch(Compression.NONE, () -> "key"));
    commit("late", "flights", 1, 0);
    node.world.runFor(70_000);

    var all = describe(ActivityScope.NODE, "");
    guarded.grant("DESCRIBE CLUSTER", "DESCRIBE GROUP");
    var filtered = describe(ActivityScope.NODE, "");

    assertThat(all.topics()).extracting(TopicRow::name).containsExactly("flights");
    assertThat(all.groups()).extracting(GroupRow::id).containsExactly("late");
    assertThat(filtered.node().connections()).isPositive();
    assertThat(filtered.topics()).isEmpty();
    assertThat(filtered.groups()).isEmpty();
  }

  @Test
  void manyPartitionsAndLagsComeInPages() {
    node.createTopic("wide", 600);
    commit("readers", "wide", 600, 0);
    var request = request(ActivityScope.TOPIC, "wide");

    var first = (DescribeActivityResponse) guarded.call(request);
    var second = (DescribeActivityResponse) guarded.call(request.withSkip(500));

    assertThat(List.of(first.more(), second.more())).containsExactly(true, false);
    assertThat(first.lags()).hasSize(500);
    assertThat(second.lags()).hasSize(100).doesNotContainAnyElementsOf(first.lags());
    assertThat(second.partitions().getFirst().partition()).isEqualTo(500);
  }

  @Test
  void aRequestOutOfRangeIsRefused() {
    var valid = request(ActivityScope.NODE, "");

    for (var request :
        List.of(valid.withScope((byte) 9), valid.withSkip(-1), valid.withNowMs(Long.MAX_VALUE))) {
      assertThat(GuardedNode.errors(guarded.call(request)))
          .containsExactly(ErrorCode.INVALID_REQUEST);
    }
  }

  private long eventsInTwoMinutes() {
    long before = node.world.events();
    node.world.runFor(120_000);
    return node.world.events() - before;
  }

  private DescribeActivityResponse describe(ActivityScope scope, String name) {
    return (DescribeActivityResponse) guarded.call(request(scope, name));
  }

  private DescribeActivityRequest request(ActivityScope scope, String name) {
    return new DescribeActivityRequest(scope.code(), name, null, 0, wallMs(), HOUR_MS);
  }

  private static TopicRow named(List<TopicRow> topics, String name) {
    return topics.stream().filter(row -> row.name().equals(name)).findAny().orElseThrow();
  }

  /// The integral of a rate.
  private static double sum(DescribeActivityResponse response, int column) {
    return response.history().stream()
        .filter(row -> row.values().size() > column)
        .mapToDouble(row -> row.values().get(column) * response.stepMs() / 1_000)
        .sum();
  }

  private long wallMs() {
    return node.machine.loop("loop-0").wallMs();
  }

  private ByteBuffer batch(Compression codec, Supplier<String> keys) {
    BatchBuilder builder = new BatchBuilder().compression(CompressionChoice.of(codec));
    for (int i = 0; i < 10; i++) {
      builder.append(wallMs(), bytes(keys.get()), bytes("v".repeat(50)));
    }
    return builder.build().bytes();
  }

  private static int append(Caller caller, String topic, int partition, ByteBuffer batch) {
    int bytes = batch.remaining();
    var response = caller.call(OneNode.produce(topic, partition, batch), 9, ProduceResponse.class);
    assertThat(OneNode.only(response).errorCode()).isZero();
    return bytes;
  }

  /// Commits one offset in the topic's first partitions.
  private void commit(String group, String topic, int partitions, long offset) {
    guarded.call(FindCoordinatorRequest.DEFAULT.withCoordinatorKeys(List.of(group)));

    var request = Requests.commit(group, topic, IntStream.range(0, partitions), offset, "");
    for (int attempt = 0; !GuardedNode.errors(guarded.call(request, 9)).isEmpty(); attempt++) {
      assertThat(attempt).isLessThan(100);
      node.world.runFor(100);
    }
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
