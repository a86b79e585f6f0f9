package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.peer.BrokerMessage;
import barnabas.broker.peer.LoadMeasured;
import barnabas.broker.shard.Shard;
import barnabas.metadata.command.ElectLeaders;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionState;
import barnabas.wire.ActivityScope;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.Reader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Balancing in a simulated cluster, in which broker 1 leads all three busy partitions at first.
class BalancingTest {

  private static final String TOPIC = "busy";
  private static final String VALUE = "x".repeat(25_000);
  private static final String INTERVAL = "balance.interval.ms";

  private ThreeReplicas three;

  @Test
  void leadersAreSpreadOnceAllBrokersRunAndACoolDownOutlastsARestart() {
    start(Map.of(INTERVAL, "1000"));
    three.nodes.stop(3);
    three.configure(ConfigResource.ALL_BROKERS, "balance.enable", "true");
    produceFor(3_000);
    assertThat(preferredLeaders()).containsOnly(1);

    three.nodes.start(3);
    produceFor(5_000);
    assertThat(preferredLeaders()).containsExactlyInAnyOrder(1, 2, 3);
    assertThat(leaders()).isEqualTo(preferredLeaders());

    giveAllTo(List.of(2, 3, 1));
    three.nodes.stop(1);
    three.nodes.start(1);
    produceFor(5_000);
    assertThat(leaders()).containsOnly(2);

    three.configure(ConfigResource.ALL_BROKERS, "balance.cooldown.ms", "1000");
    produceFor(4_000);
    assertThat(leaders()).containsExactlyInAnyOrder(1, 2, 3);
  }

  @Test
  void beforeFinalizeOnlyClientsHaveTheLoadMeasured() {
    start(Map.of(INTERVAL, "1000", "balance.enable", "true", Features.LEVEL_MAX_KEY, "4"));
    var change = Requests.setConfig(ConfigResource.ALL_BROKERS, "balance.enable", "true");

    produceFor(3_000);

    assertThat(preferredLeaders()).containsOnly(1);
    assertThat(three.nodes.submit(change).toString()).contains("cluster finalize");
    assertThat(load(1).partitions()).hasSize(3).allMatch(each -> each.sizeBytes() > 100_000);
    assertThat(load(2).partitions()).isEmpty();
  }

  @Test
  void aReportNamesOnlyVisibleTopics() {
    start(Map.of());
    produceFor(250);
    giveAllTo(List.of(1, 3, 2));
    Shard shard = three.nodes.node(1).shards().getLast();
    List<ByteBuffer> answers = new ArrayList<>();

    shard.loop().post(() -> shard.loadSource().describe(shard, 1_000, _ -> false, answers::add));
    three.nodes.await("a report", () -> !answers.isEmpty());

    var hidden = (LoadMeasured) BrokerMessage.read(new Reader(answers.getFirst()));
    assertThat(hidden.partitions()).isEmpty();
    assertThat(hidden.coolingDown()).isEmpty();
    assertThat(load(1).partitions()).hasSize(3);
    assertThat(load(1).coolingDown()).hasSize(3);
  }

  private void start(Map<String, String> settings) {
    three = new ThreeReplicas(3, settings);
    three.create(TOPIC, 3);
  }

  /// About 100 KB per second and partition. A refusal during a change of leader does not matter.
  private void produceFor(long ms) {
    for (long passed = 0; passed < ms; passed += 250) {
      IntStream.range(0, 3).forEach(index -> three.nodes.produce(TOPIC, index, VALUE));
      three.world.runFor(250);
    }
  }

  private void giveAllTo(List<Integer> replicas) {
    var wanted =
        IntStream.range(0, 3).mapToObj(index -> new MovePartitions.Wanted(TOPIC, index, replicas));
    three.nodes.submit(new MovePartitions(wanted.toList(), false, "a test"));
    three.nodes.submit(new ElectLeaders(false, null));
  }

  private LoadMeasured load(int broker) {
    var request =
        DescribeActivityRequest.DEFAULT.withScope(ActivityScope.LOAD.code()).withHistoryMs(1_000);
    var response = three.nodes.caller(broker).call(request, DescribeActivityResponse.class);
    return (LoadMeasured) BrokerMessage.read(new Reader(response.load()));
  }

  private List<Integer> leaders() {
    return partitions().stream().map(PartitionState::leader).toList();
  }

  private List<Integer> preferredLeaders() {
    return partitions().stream().map(each -> each.replicas().getFirst()).toList();
  }

  private List<PartitionState> partitions() {
    return three.nodes.image().topic(TOPIC).partitions();
  }
}
