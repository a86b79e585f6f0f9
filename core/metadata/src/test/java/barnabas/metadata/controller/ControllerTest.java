package barnabas.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.CommandRunner;
import barnabas.metadata.MetadataNode;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.command.RegisterBroker;
import barnabas.metadata.command.TakeProducerIds;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Proves how commands become committed state, on a simulated disk: answers wait for their commit,
/// decisions see what was decided before them, a restart gives the same image.
class ControllerTest {
  private final SimWorld world = new SimWorld(11);
  private final SimNode node = world.node("n1");
  private MetadataNode house;

  @BeforeEach
  void aClusterOfOneBroker() {
    house = new MetadataNode(node);
    house.submit(MetadataNode.broker(house.image(), 1, true));
    world.run(100_000);
  }

  private <A> A answer(Command<A> command) {
    List<A> answers = house.submit(command);
    world.run(100_000);
    assertThat(answers).hasSize(1);
    return answers.getFirst();
  }

  private CreateTopics.Made create(CreateTopics.Wanted wanted) {
    return answer(new CreateTopics(List.of(wanted), false)).topics().getFirst();
  }

  @Test
  void theClusterBeginsWithTheIdOfItsDirectory() {
    assertThat(house.image().clusterId()).isEqualTo(house.voter.identity().clusterId());
    assertThat(house.image().brokers()).containsOnlyKeys(1);
  }

  @Test
  void aTopicIsThereWhenItsCreationIsAnswered() {
    CreateTopics.Made made = create(MetadataNode.topic("flights", 3, 1, "retention.ms", "-1"));

    assertThat(made.refusal()).isEqualTo(Verdict.NONE);
    assertThat(made.topicId().isUsable()).isTrue();
    Topic topic = house.image().topic("flights");
    assertThat(topic).isEqualTo(house.image().topic(made.topicId()));
    assertThat(topic.partitions()).hasSize(3);
    assertThat(topic.partitions().get(0))
        .isEqualTo(new PartitionState(List.of(1), List.of(1), 1, 0, 0, List.of(), List.of()));
    assertThat(TopicSettings.of(house.configs, house.image(), "flights").retentionMs())
        .isEqualTo(-1);
  }

  @Test
  void theListenerHearsWhatChangedAndNothingElse() {
    create(MetadataNode.topic("a", 2, 1));
    int heard = house.deltas.size();

    CreateTopics.Made made = create(MetadataNode.topic("b", 2, 1, "retention.ms", "5"));

    assertThat(house.deltas).hasSize(heard + 1);
    ClusterDelta delta = house.deltas.getLast();
    assertThat(delta.createdTopics()).extracting(Topic::name).containsExactly("b");
    assertThat(delta.changedPartitions())
        .containsExactly(new PartitionId(made.topicId(), 0), new PartitionId(made.topicId(), 1));
    assertThat(delta.changedConfigs()).containsExactly(ConfigResource.topic("b"));
    assertThat(delta.deletedTopics()).isEmpty();
    assertThat(delta.before().topic("b")).isNull();
  }

  @Test
  void aSecondCreationInTheSameTurnIsRefusedAfterTheFirstIsCommitted() {
    var first = house.submit(new CreateTopics(List.of(MetadataNode.topic("t", 1, 1)), false));
    var second = house.submit(new CreateTopics(List.of(MetadataNode.topic("t", 1, 1)), false));
    world.run(100_000);

    assertThat(first.getFirst().topics().getFirst().refusal().refused()).isFalse();
    assertThat(second.getFirst().topics().getFirst().refusal().code())
        .isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
  }

  @Test
  void answersLeaveNotBeforeTheSync() {
    node.medium("data").faults(DiskFaults.always(DiskFaults.Fault.broken(), DiskFaults.Kind.SYNC));

    CreateTopics.Made made = create(MetadataNode.topic("t", 1, 1));

    assertThat(made.refusal().code()).isEqualTo(ErrorCode.NOT_CONTROLLER);
    assertThat(house.image().topic("t")).isNull();
    assertThat(house.failures).hasSize(1);
  }

  @Test
  void aRestartGivesTheSameImageAndTellsAllOfItAtOnce() {
    create(MetadataNode.topic("a", 2, 1, "retention.ms", "5"));
    create(MetadataNode.topic("b", 1, 1));
    answer(new DeleteTopics(List.of(new DeleteTopics.Wanted("a", barnabas.wire.Uuid.ZERO))));
    ClusterImage before = house.image();

    node.kill();
    MetadataNode again = new MetadataNode(node);
    world.run(100_000);

    assertThat(again.image()).isEqualTo(before);
    assertThat(again.deltas).hasSize(1);
    assertThat(again.deltas.getFirst().createdTopics())
        .extracting(Topic::name)
        .containsExactly("b");
  }

  @Test
  void anUncleanRestartAndACleanOneEachRaiseTheLeaderEpochs() {
    create(MetadataNode.topic("t", 1, 1));

    long first = answer(MetadataNode.broker(house.image(), 1, false)).brokerEpoch();
    assertThat(house.image().topic("t").partitions().get(0).leaderEpoch()).isEqualTo(1);
    long second = answer(MetadataNode.broker(house.image(), 1, true)).brokerEpoch();

    assertThat(second).isGreaterThan(first);
    assertThat(house.image().topic("t").partitions().get(0).leaderEpoch()).isEqualTo(2);
  }

  /// Of a full disk a start gets some hundred KiB for good.
  @Test
  void anUncleanRestartOfManyPartitionsIsOneSmallEvent() {
    CommandRunner rulings = new CommandRunner().brokers(1);
    rulings.created("many", 9_000, 1);
    rulings.created("few", 10, 1);

    rulings.decide(MetadataNode.broker(rulings.image, 1, false));

    assertThat(EventCodec.encode(rulings.last).remaining()).isLessThan(500);
    for (Topic topic : rulings.image.topics().values()) {
      assertThat(topic.partitions()).allMatch(p -> p.leaderEpoch() == 1);
    }
  }

  @Test
  void aDirectoryThatIsGoneKeepsTheLastLifeThatHadItUntilItIsBackOrMissedNoMore() {
    Uuid here = new Uuid(1, 1);
    Uuid gone = new Uuid(2, 2);
    CommandRunner rulings = new CommandRunner();
    rulings.decide(registration(1, List.of(here, gone), List.of()));

    rulings.decide(registration(2, List.of(here), List.of(gone)));
    rulings.decide(registration(3, List.of(here), List.of(gone)));

    assertThat(rulings.image.brokers().get(1).absent())
        .containsExactly(new Broker.AbsentDirectory(gone, new Uuid(9, 1)));
    rulings.decide(registration(4, List.of(here), List.of()));
    assertThat(rulings.image.brokers().get(1).absent()).isEmpty();
  }

  private static RegisterBroker registration(
      int incarnation, List<Uuid> directories, List<Uuid> missed) {
    return new RegisterBroker(
        1,
        new Uuid(9, incarnation),
        List.of(),
        null,
        directories,
        missed,
        true,
        incarnation == 1 ? -1 : incarnation - 1,
        List.of(),
        List.of(),
        List.of(),
        null);
  }

  @Test
  void producerIdsAreNeverGivenTwiceAlsoAfterARestart() {
    long epoch = house.image().brokers().get(1).epoch();
    assertThat(answer(new TakeProducerIds(1, epoch)).firstId()).isEqualTo(0);
    assertThat(answer(new TakeProducerIds(1, epoch)).firstId()).isEqualTo(1000);
    node.cutPower();
    house = new MetadataNode(node);

    assertThat(answer(new TakeProducerIds(1, epoch)).firstId()).isEqualTo(2000);
    assertThat(answer(new TakeProducerIds(1, epoch - 1)).refusal().code())
        .isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
  }
}
