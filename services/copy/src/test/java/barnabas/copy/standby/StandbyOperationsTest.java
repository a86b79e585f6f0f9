package barnabas.copy.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.ConfigAdmin.Resource;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.log.ClusterLogs;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.schema.StagedPoint;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Uuid;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sequences of [OperatorModel] that each need one safeguard for records or replicas.
@Tag("slow")
class StandbyOperationsTest extends OperationsFixture {
  @Test
  void aRollbackThatCompactionHasHiddenStopsThePointsAndFailsTheDrill() {
    start(1, 1);
    // The first producer changes the metadata, whose rollback would show.
    write(ORDERS, 1);
    pair.follow();
    pair.follow();
    pair.takeSnapshot(pair.primary);
    List<String> undone = write(TABLE, 10);
    pair.follow();
    pair.stopCopier();

    pair.rollBack(pair.primary);
    for (int i = 0; i < 4; i++) {
      pair.change(east -> east.write(TABLE, List.of("a", "b", "c", "d", "e"), false));
      world.runFor(2_000);
    }

    assertThat(pair.primary.state().logs().get(TABLE).next(0)).isGreaterThanOrEqualTo(10);
    assertThat(pair.follow()).isFalse();
    assertThat(pair.drill()).isFalse();
    assertThat(pair.rejoin()).containsExactlyInAnyOrderElementsOf(undone);
    assertThat(pair.follow()).isTrue();
  }

  @Test
  void aRecordAtTheOffsetOfAnAbortedOneIsADifferenceAlsoAfterAGap() {
    start(1, 1);
    pair.promote();
    pair.rejoin();
    pair.takeSnapshot(pair.primary);
    pair.change(west -> west.begin("job", 2, List.of(ORDERS), "key0"));
    pair.change(west -> west.end(false));
    pair.follow();
    pair.stopCopier();

    pair.rollBack(pair.primary);
    write(ORDERS, 2);
    write(ORDERS, 2);
    pair.rejoin();

    assertThat(pair.follow()).isTrue();
  }

  @Test
  void theRecordsAfterATransactionWithAnotherOutcomeAreNotSavedIfBothHaveThem() {
    start(1, 1);
    pair.change(east -> east.begin("job", 2, List.of(ORDERS), "key"));
    write(ORDERS, 2);
    pair.takeSnapshot(pair.primary);
    pair.change(east -> east.end(true));
    pair.follow();
    pair.rollBack(pair.primary);
    List<String> unsent = write(ORDERS, 1);
    pair.change(east -> east.begin("job", 2, List.of(TABLE), "key"));

    pair.promote();

    assertThat(pair.rejoin()).containsExactlyElementsOf(unsent);
  }

  @Test
  void aTombstoneThatIsPurgedBeforeItIsCopiedStopsThePoints() {
    start(1, 1);
    pair.purgesTombstones = true;
    pair.change(east -> east.configure(Resource.topic("table"), "delete.retention.ms", "100"));
    write(TABLE, 2);
    pair.follow();

    pair.change(east -> east.write(TABLE, List.of("key0"), true));
    for (int i = 0; i < 5; i++) {
      world.runFor(2_000);
      pair.change(east -> east.write(TABLE, List.of("other"), false));
    }

    assertThat(pair.follow()).isFalse();
  }

  @Test
  void noPointLacksARecordThatCompactionRemovesDuringItsRound() {
    start(1, 1);
    for (int calls = 0; calls < 4; calls++) {
      List<String> key = List.of("key" + calls);
      pair.change(east -> east.write(TABLE, key, false));
      pair.change(east -> east.write(TABLE, List.of("kept" + key), false));
      int[] callsLeft = {calls};
      pair.betweenCalls =
          () -> {
            if (callsLeft[0]-- == 0) {
              for (int i = 0; i < 3; i++) {
                pair.change(east -> east.write(TABLE, key, false));
                world.runFor(1_500);
              }
            }
          };

      assertThat(pair.follow()).isTrue();
    }
  }

  @Test
  void aCommitOfThePointDoesNotCommitItsProducersNextTransaction() {
    start(1, 1);
    OperatedCluster cluster = pair.primary;
    cluster.begin("job", 2, List.of(ORDERS), "key");
    Uuid topicId = cluster.nodes.image().topic(ORDERS.topic()).id();
    long producerId = cluster.begun.getFirst().getValue().producerId();
    var point =
        StagedPoint.DEFAULT
            .withTopics(
                List.of(new StagedPoint.CoveredTopic(topicId, List.of(0L), List.of(0), List.of())))
            .withCommits(List.of(new StagedPoint.DecidedCommit(topicId, 0, producerId, 1)));
    Site site = new SimulatedCommand(world.node("promotion"), System.err).site(cluster.nodes, "");

    var open =
        LastPoint.damaged(point)
            .openTransactions(new ClusterLogs(site.endpoint(), site.topics()), Map.of(ORDERS, 1L));

    assertThat(open.firstAborted(ORDERS)).hasValue(0);
  }

  @Test
  void restartsAndCompactionDoNotStopThePoints() {
    start(1, 1);
    pair.change(east -> east.configure(Resource.topic("table"), "delete.retention.ms", "100"));
    write(TABLE, 2);
    pair.change(east -> east.write(TABLE, List.of("key0", "key1"), true));
    pair.follow();
    pair.stopCopier();

    for (int i = 0; i < 5; i++) {
      world.runFor(2_000);
      pair.change(east -> east.write(TABLE, List.of("other"), false));
    }
    pair.primary.restart();
    pair.standby.restart();

    assertThat(pair.follow()).isTrue();
  }

  @Test
  void aTopicThatIsCreatedWhileANodeIsDownSurvivesTheLossOfAnother() {
    start(3, 3);
    pair.standby.stopNode(3);
    pair.change(east -> east.createTopic("late", 3, 3, Map.of()));
    write(new TopicPartition("late", 0), 1);
    pair.follow();
    pair.standby.startNodes();

    pair.standby.stopNode(1);

    assertThat(pair.standby.unavailable()).isEmpty();
    assertThat(pair.promote()).isTrue();
  }

  @Test
  void aPartitionWithoutEnoughReplicasDelaysOnlyItself() {
    start(3, 3);
    pair.change(east -> east.createTopic("wide", 3, 1, Map.of()));
    List<TopicPartition> all = pair.primary.partitions();
    pair.change(east -> east.begin("job", 2, all, "key"));
    pair.change(east -> east.end(true));
    pair.change(east -> east.begin("job", 2, all, "key"));
    pair.follow();
    pair.change(east -> east.end(true));

    pair.standby.stopNode(2);
    assertThat(pair.standby.unavailable()).isNotEmpty().hasSizeLessThan(all.size());
    assertThat(pair.drill()).isFalse();
    assertThat(pair.promote()).isTrue();

    pair.assertNoReaderSkips();
    assertThat(pair.rejoin()).hasSize(all.size());
  }

  @Test
  void aRejoinTellsOfUnsentRecordsThatTheOldPrimarysRetentionHasDeleted() {
    start(1, 1);
    var events = new TopicPartition(ClusterState.EXPIRING, 0);
    pair.change(east -> east.createTopic(events.topic(), 1, 1, Map.of("retention.ms", "5000")));
    pair.follow();
    write(events, 10);
    pair.primary.nodes.machines.forEach(SimNode::kill);
    pair.promote();

    world.runFor(10_000);
    pair.standby.startNodes();
    world.runFor(10_000);
    assertThat(pair.standby.state().logs().get(events).start()).isEqualTo(10);

    var command = new SimulatedCommand(world.node("rejoin"), System.err);
    assertThat(
            new Rejoin(
                    command.site(pair.standby.nodes, ""), command.site(pair.primary.nodes, ""), "")
                .plan())
        .filteredOn(TopicDivergence::hasDiverged)
        .extracting(TopicDivergence::deletedOffsets)
        .containsExactly(10L);
  }

  @Test
  void aReaderOfLostRecordsGetsTheNextRecordAfterEachPromotion() {
    start(1, 1);
    for (int i = 0; i < 2; i++) {
      write(ORDERS, 3);
      long position = pair.primaryState().logs().get(ORDERS).end();

      pair.promote();
      write(TABLE, 1);

      pair.assertNoReaderSkips();
      assertThat(pair.primaryState().logs().get(ORDERS).end()).isGreaterThan(position);
      pair.rejoin();
      pair.follow();
    }
    long position = pair.primaryState().logs().get(ORDERS).end() + 3;
    write(ORDERS, 3);
    pair.promote();
    List<String> next = write(ORDERS, 1);
    long end = pair.primaryState().logs().get(ORDERS).end();
    assertThat(ClusterState.read(pair.primary.client(), ORDERS, position, end))
        .extracting(ClusterState.Entry::value)
        .isEqualTo(next);
  }

  @Test
  void aLeaderEpochOfTheSourceLastsUntilAPromotionOrASwitch() {
    start(1, 1);
    assertEpochLastsUntil(pair::switchOver);
    assertEpochLastsUntil(pair::promote);
  }

  private void assertEpochLastsUntil(Runnable roleChange) {
    write(ORDERS, 3);
    pair.follow();
    pair.standby.restart();
    write(ORDERS, 7);
    pair.follow();
    int epoch =
        pair.primary.nodes.image().topic(ORDERS.topic()).partitions().getFirst().leaderEpoch();

    long position = pair.primaryState().logs().get(ORDERS).end();
    roleChange.run();
    long first = pair.primaryState().logs().get(ORDERS).end();
    write(ORDERS, 1);

    Endpoint client = pair.primary.client();
    assertThat(client.epochEnds(Map.of(ORDERS, epoch)).get(ORDERS).endOffset()).isEqualTo(first);
    var next = new CopyAdmin.Position(Uuid.ZERO, position, epoch);
    assertThat(client.fetch(Map.of(ORDERS, next), 0, 0).get(ORDERS).hasDiverged()).isFalse();
  }

  @Test
  void aRejoinWithoutTheStoredForkDoesNotTakeTheGapForCompaction() {
    start(1, 1);
    pair.change(east -> east.addPartition(east.nodes.image().topic(TABLE.topic())));
    write(TABLE, 2);
    pair.follow();
    String id = pair.primary.nodes.image().topic(TABLE.topic()).id().toString();
    List<String> unsent = write(TABLE, 2);
    pair.promote();
    // The config has this entry if the offsets of all partitions do not fit.
    pair.change(
        west -> west.configure(Resource.topic(TABLE.topic()), "import.former.ids", id + ":0"));
    write(TABLE, 2);

    assertThat(pair.rejoin()).containsExactlyInAnyOrderElementsOf(unsent);
    assertThat(pair.follow()).isTrue();
  }

  @Test
  void aPrimaryThatGoesBackToBeforeItsFirstStandbyFailsTheDrill() {
    rollBackToBeforeTheStandby();
    for (int round = 0; round < 10; round++) {
      assertThat(pair.round()).isFalse();
    }

    assertThat(StandbyState.of(pair.standby.nodes.image()).trouble()).contains("before the first");
    assertThat(pair.drill()).isFalse();
  }

  @Test
  void aPrimaryThatHasLostItsIdIsRejoinedWhereverTheCommandCrashes() {
    for (int calls = 1; pair == null || pair.crashes > 0; calls++) {
      List<String> undone = rollBackToBeforeTheStandby();
      var crashes = new ArrayDeque<>(List.of((long) calls));
      pair.callsUntilCrash = () -> crashes.isEmpty() ? Long.MAX_VALUE : crashes.remove();

      assertThat(pair.rejoin()).containsExactlyInAnyOrderElementsOf(undone);
      assertThat(pair.follow()).isTrue();
    }
  }

  /// @return the values that only the standby has
  private List<String> rollBackToBeforeTheStandby() {
    pair = new OperatedPair(new SimWorld(1), 1, 1, silence());
    pair.change(east -> east.createTopic(ORDERS.topic(), 1, 1, Map.of()));
    write(ORDERS, 1);
    pair.takeSnapshot(pair.primary);
    List<String> undone = write(ORDERS, 2);
    pair.follow();
    pair.rollBack(pair.primary);
    return undone;
  }

  @Test
  void onlyTheLastCommitOfThePointCanBeRepeated() {
    start(1, 1);
    commit("sink", ORDERS);
    commit("sink", ORDERS);
    pair.follow();
    commit("sink", ORDERS);
    OperatedCluster east = pair.primary;

    pair.promote();

    assertThat(east.begun)
        .extracting(each -> pair.primary.confirmsCommit(each.getKey(), each.getValue()))
        .containsExactly(false, true, false);
  }
}
