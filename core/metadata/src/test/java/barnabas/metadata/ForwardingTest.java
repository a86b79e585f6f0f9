package barnabas.metadata;

import static barnabas.metadata.CommandRunner.alteration;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.command.TakeProducerIds;
import barnabas.metadata.command.UnregisterBroker;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.Topic;
import barnabas.metadata.schema.FeatureSet;
import barnabas.quorum.QuorumStatus;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the responses to commands on a node that is not, or is no longer, the controller.
class ForwardingTest {
  private final MetadataCluster houses = new MetadataCluster(3).brokers(4);
  private final int controller = houses.newest().controllerId();
  private final MetadataNode requester = houses.house(4);

  @Test
  void theAnswerComesWhenTheAskersImageHasTheChange() {
    CreateTopics.Made made = houses.create(4, "t", 1);

    assertThat(requester.image().topic(made.topicId()).replicationFactor()).isEqualTo(3);
  }

  @Test
  void aRequestWaitsForTheNextController() {
    houses.machine(controller).kill();
    houses.await(() -> requester.metadata.controllerId() != controller);

    assertThat(houses.create(4, "t", 1).refusal()).isEqualTo(Verdict.NONE);
  }

  @Test
  void ofRequestsInDoubtOnlyRepeatableOnesAreSentAgain() {
    houses.isolate(controller);

    var ids = requester.submit(new TakeProducerIds(4, MetadataNode.epoch(requester.image(), 4)));
    var altered =
        requester.submit(
            alteration(
                ConfigResource.ALL_BROKERS, "log.retention.ms", AlterConfigs.ChangeKind.SET, "5"));
    Verdict made = houses.create(4, "t", 1).refusal();
    houses.await(() -> !ids.isEmpty() && !altered.isEmpty());

    assertThat(altered.getFirst().resources().getFirst().refusal()).isEqualTo(Verdict.NONE);
    assertThat(made.code()).isEqualTo(ErrorCode.NOT_CONTROLLER);
    assertThat(made.message()).contains("may still happen");
    assertThat(requester.image().topics()).isEmpty();
    assertThat(ids.getFirst().refusal()).isEqualTo(Verdict.NONE);
  }

  @Test
  void aDelayedCopyOfARequestDoesNotUndoALaterChange() {
    var brokers = ConfigResource.ALL_BROKERS;
    String key = "log.retention.ms";
    for (int round = 0; round < 5; round++) {
      houses.answer(requester, new ReadIndex());
      houses.machine(4).delayConnections(100, 20_000);

      houses.answer(requester, alteration(brokers, key, AlterConfigs.ChangeKind.SET, "5"));
      houses.answer(requester, alteration(brokers, key, AlterConfigs.ChangeKind.SET, "6"));
      houses.world.runFor(25_000);

      assertThat(requester.image().configs(brokers)).containsEntry(key, "6");
    }
  }

  @Test
  void anAnswerThatTakesTooLongIsATimeoutAndTheChangeStillHappens() {
    List<CreateTopics.Answer> answers = new ArrayList<>();
    houses.machine(controller).pause(100);

    requester.loop.post(
        () -> requester.metadata.submit(MetadataCluster.creation("t", 1), 10, answers::add));
    houses.world.runFor(1_000);

    assertThat(answers).hasSize(1);
    assertThat(answers.getFirst().topics().getFirst().refusal().code())
        .isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(requester.image().topics()).containsOnlyKeys("t");
  }

  @Test
  void aDeposedControllerRefusesNothingByItsOldImage() {
    houses.isolate(controller);
    houses.machine(controller).pause(10_000);
    houses.world.runFor(5_000);
    houses.create(4, "t", 1);

    var answers = houses.house(controller).submit(deletion("t"));
    houses.world.runFor(10_000);
    houses.world.wires().healAll();

    houses.await(() -> !answers.isEmpty());
    assertThat(answers.getFirst().topics().getFirst().refusal()).isEqualTo(Verdict.NONE);
  }

  @Test
  void aSnapshotFromTheLeaderIsToldAsADifference() {
    houses.register(houses.start(5, Map.of()), "n5", MetadataCluster.BROKER_PORT);
    Uuid old = houses.create(4, "again", 1).topicId();
    houses.answer(
        requester,
        alteration(ConfigResource.broker(5), "log.retention.ms", AlterConfigs.ChangeKind.SET, "5"));
    houses.isolate(4);
    houses.machine(4).resetConnections();
    houses.answer(houses.house(1), deletion("again"));
    houses.answer(houses.house(1), new UnregisterBroker(5));
    Uuid next = houses.create(1, "again", 1).topicId();
    for (int i = 0; i < 100; i++) {
      houses.answer(houses.house(1), new TakeProducerIds(1, 1));
    }
    requester.deltas.clear();

    houses.world.wires().healAll();
    houses.answer(requester, new ReadIndex());

    ClusterDelta delta = requester.deltas.getFirst();
    assertThat(delta.deletedTopics()).extracting(Topic::id).containsExactly(old);
    assertThat(delta.changedPartitions()).containsExactly(new PartitionId(next, 0));
    assertThat(delta.changedConfigs()).containsExactly(ConfigResource.broker(5));
    assertThat(delta.changedBrokers()).contains(5).doesNotContain(1);
    assertThat(houses.house(5).failures).containsExactly("broker 5 was unregistered");
  }

  @Test
  void theAskersStaticConfigurationCounts() {
    MetadataNode other =
        houses.start(5, Map.of("num.partitions", "7", "log.cleanup.policy", "compact"));
    houses.register(other, "n5", MetadataCluster.BROKER_PORT);

    houses.answer(
        other,
        alteration(
            ConfigResource.broker(5),
            "log.cleanup.policy",
            AlterConfigs.ChangeKind.APPEND,
            "delete"));

    assertThat(other.configs.broker(other.image(), "log.cleanup.policy"))
        .isEqualTo("compact,delete");
    assertThat(houses.create(5, "t", -1).partitions()).isEqualTo(7);
  }

  @Test
  void aTopicWaitsForTheBrokersOfANewClusterButNotForEver() {
    MetadataCluster young = new MetadataCluster(3).brokers(1);
    var answers = young.house(1).submit(MetadataCluster.creation("t", 1));

    young.register(young.house(2), "n2", MetadataCluster.BROKER_PORT);

    assertThat(young.await(() -> !answers.isEmpty())).isBetween(4_000L, 6_000L);
    assertThat(answers.getFirst().topics().getFirst().replicationFactor()).isEqualTo(2);
  }

  @Test
  void aClusterOfAnEarlierReleaseGetsOurLevelWithItsSecondNode() {
    MetadataCluster old = new MetadataCluster(1).brokers(1);
    MetadataNode first = old.house(1);
    first.propose(
        EventCodec.encode(List.of(FeatureSet.DEFAULT.withName(Features.BARNABAS_VERSION))));
    old.world.runFor(1_000);
    old.create(1, "t", 1);
    assertThat(first.image().features()).doesNotContainKey(Features.BARNABAS_VERSION);

    old.answer(old.start(2, Map.of()), new ReadIndex());

    assertThat(first.image().features())
        .containsEntry(Features.BARNABAS_VERSION, Features.HIGHEST_LEVEL);
  }

  @Test
  void theQuorumIsDescribedByItsLeaderOrElseByTheAsker() {
    assertThat(quorum().observers()).extracting(QuorumStatus.Member::nodeId).containsExactly(4);

    houses.isolate(4);

    assertThat(quorum().leaderId()).isEqualTo(-1);
    assertThat(quorum().voters()).hasSize(3);
  }

  private QuorumStatus quorum() {
    List<QuorumStatus> answers = new ArrayList<>();
    requester.loop.post(() -> requester.metadata.quorum(500, answers::add));
    houses.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  private static DeleteTopics deletion(String name) {
    return new DeleteTopics(List.of(new DeleteTopics.Wanted(name, Uuid.ZERO)));
  }
}
