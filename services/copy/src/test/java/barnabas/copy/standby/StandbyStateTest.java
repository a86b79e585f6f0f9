package barnabas.copy.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.ConfigAdmin.Resource;
import barnabas.client.TopicPartition;
import barnabas.sim.ports.SimWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Sequences of [OperatorModel] that each need one safeguard for settings, topics or groups.
@Tag("slow")
class StandbyStateTest extends OperationsFixture {
  @Test
  void aRollbackOfThePrimaryUndoesNoSettingOfTheStandby() {
    start(1, 1);
    pair.change(east -> east.configure(Resource.topic(ORDERS.topic()), "retention.ms", "5000"));
    pair.change(east -> east.setPassword("revoked"));
    pair.takeSnapshot(pair.primary);
    pair.change(east -> east.configure(Resource.topic(ORDERS.topic()), "retention.ms", "-1"));
    write(ORDERS, 100);
    pair.change(east -> east.setPassword("added"));
    pair.change(east -> east.deleteUser("revoked"));
    pair.follow();

    pair.rollBack(pair.primary);
    assertThat(pair.follow()).isFalse();
    pair.promote();
    world.runFor(10_000);

    assertThat(pair.primary.state().logs().get(ORDERS).entries()).hasSize(100);
    assertThat(pair.primary.nodes.image().users().names()).containsExactly("added");
  }

  @Test
  void aRollbackThatLosesOnlyASettingStopsThePoints() {
    start(1, 1);
    pair.change(east -> east.setPassword("revoked"));
    pair.takeSnapshot(pair.primary);
    pair.change(east -> east.deleteUser("revoked"));
    pair.follow();
    pair.stopCopier();

    pair.rollBack(pair.primary);

    assertThat(pair.follow()).isFalse();
    assertThat(pair.standby.nodes.image().users().names()).isEmpty();
  }

  @Test
  void aRollbackThatLosesOnlyADeletionOfRecordsStopsThePoints() {
    start(3, 1);
    write(ORDERS, 5);
    pair.follow();
    pair.follow();
    pair.takeSnapshot(pair.primary);
    pair.change(east -> east.deleteRecords(ORDERS, 3));
    pair.follow();
    pair.stopCopier();

    pair.rollBack(pair.primary);

    assertThat(pair.follow()).isFalse();
    assertThat(pair.rejoin()).isEmpty();
    assertThat(pair.follow()).isTrue();
  }

  @Test
  void aUserWhoIsRevokedJustBeforeTheLastPointStaysRevoked() {
    start(1, 1);
    pair.change(east -> east.setPassword("revoked"));
    pair.follow();

    pair.change(east -> east.deleteUser("revoked"));
    assertThat(pair.round()).isTrue();
    pair.promote();

    assertThat(pair.primary.nodes.image().users().names()).isEmpty();
  }

  @Test
  void aJobThatFirstRanAfterTheLastPointBeginsAgainAfterASwitchBack() {
    start(1, 1);
    write(ORDERS, 20);
    pair.follow();
    commit("job", TABLE);
    pair.change(east -> east.commitOffset("job", ORDERS, 20));

    pair.promote();
    assertThat(pair.rejoin()).hasSize(1);
    pair.follow();
    pair.switchOver();

    assertThat(pair.primaryState().groups()).isEmpty();
    assertThat(pair.primaryState().transactionalIds()).isEmpty();
    assertThat(pair.primaryState().logs().get(TABLE).entries()).isEmpty();
  }

  @Test
  void noGroupOfTheOldPrimaryIsLeftWhereverItsRejoinCrashes() {
    for (int calls = 1; pair == null || pair.crashes > 0; calls++) {
      pair = new OperatedPair(new SimWorld(1), 1, 1, silence());
      pair.change(east -> east.createTopic(ORDERS.topic(), 1, 1, Map.of()));
      pair.follow();
      pair.promote();
      pair.standby.commitOffset("late", ORDERS, 0);
      var crashes = new ArrayDeque<>(List.of((long) calls));
      pair.callsUntilCrash = () -> crashes.isEmpty() ? Long.MAX_VALUE : crashes.remove();

      pair.rejoin();
      pair.follow();

      assertThat(pair.standby.state().groups()).isEmpty();
    }
  }

  @Test
  void aGroupThatIsDeletedWhileNoCopierRunsIsDeletedOnTheStandby() {
    start(1, 1);
    pair.change(east -> east.commitOffset("gone", ORDERS, 0));
    pair.follow();
    pair.stopCopier();

    pair.change(east -> east.deleteGroup("gone"));
    pair.follow();

    assertThat(pair.standby.state().groups()).isEmpty();
  }

  @Test
  void aTopicReplacesOneWhoseNameCollidesWithIts() {
    start(1, 1);

    pair.change(east -> east.deleteTopic("shop.orders"));
    pair.change(east -> east.createTopic("shop_orders", 1, 1, Map.of()));

    assertThat(pair.round()).isTrue();
    assertThat(pair.standby.state().topicIds()).containsOnlyKeys("shop_orders", "table");
  }

  @Test
  void aTopicThatIsCreatedAgainDuringAComparisonHasNotDiverged() {
    var callsLeft = new AtomicInteger();
    for (int calls = 1; callsLeft.get() <= 0; calls++) {
      pair = new OperatedPair(new SimWorld(calls), 1, 1, silence());
      pair.change(east -> east.createTopic(ORDERS.topic(), 1, 1, Map.of()));
      write(ORDERS, 2);
      pair.follow();
      pair.primary.restart();
      callsLeft.set(calls);
      pair.betweenCalls =
          () -> {
            if (callsLeft.decrementAndGet() == 0) {
              pair.change(east -> east.deleteTopic(ORDERS.topic()));
              pair.change(east -> east.createTopic(ORDERS.topic(), 1, 1, Map.of()));
            }
          };

      assertThat(pair.follow()).isTrue();
    }
  }

  @Test
  void tieringIsSwitchedOnForATopicThatIsAlreadyCopied() {
    start(1, 1);
    pair.change(east -> east.configure(Resource.topic(ORDERS.topic()), "retention.ms", "-1"));
    pair.follow();

    pair.change(
        east -> east.configure(Resource.topic(ORDERS.topic()), "remote.storage.enable", "true"));
    pair.follow();
    pair.switchOver();

    assertThat(pair.primaryState().tiered()).containsExactly(ORDERS.topic());
  }

  @Test
  void noRecordArrivesBeforeASettingOrASchemaThatCameBeforeIt() {
    for (boolean isSchema : List.of(false, true)) {
      promoteAfterEachCrash(isSchema, calls -> pair.crashCopierIn(calls));
      // The request of a crash during a call may or may not arrive.
      promoteAfterEachCrash(isSchema, this::crashBeforeCall);
    }
  }

  private void crashBeforeCall(int number) {
    var callsLeft = new AtomicInteger(number);
    pair.betweenCalls =
        () -> {
          if (callsLeft.decrementAndGet() == 0) {
            throw new SimulatedCommand.Crash();
          }
        };
  }

  private void promoteAfterEachCrash(boolean isSchema, IntConsumer crash) {
    boolean hasCrashed = true;
    for (int calls = 1; hasCrashed; calls++) {
      pair = new OperatedPair(new SimWorld(calls), 1, 1, silence());
      pair.change(east -> east.createTopic(ORDERS.topic(), 1, 1, Map.of()));
      pair.change(east -> east.createTopic("_schemas", 1, 1, Map.of("cleanup.policy", "compact")));
      pair.follow();
      if (isSchema) {
        write(new TopicPartition("_schemas", 0), 1);
      } else {
        pair.change(east -> east.allow("ann", true));
      }
      write(ORDERS, 1);

      crash.accept(calls);
      hasCrashed = !pair.round();
      pair.betweenCalls = () -> {};

      assertThat(pair.promote()).isTrue();
    }
  }

  @Test
  void aLargeBacklogDoesNotOpenADeletedTopicWithTheAclOfItsSuccessor() {
    start(1, 1);
    pair.change(east -> east.deleteTopic("table"));
    pair.change(east -> east.allow("ann", true));
    write(ORDERS, 100_001);
    List<Boolean> isDeleted = new ArrayList<>();
    pair.betweenCalls =
        () -> {
          if (!pair.standby.nodes.image().acls().all().isEmpty()) {
            isDeleted.add(pair.standby.nodes.image().topic("table") == null);
          }
        };

    assertThat(pair.round()).isTrue();

    assertThat(isDeleted).as("once the ACL has arrived").isNotEmpty().containsOnly(true);
  }

  @Test
  void aLargeBacklogIsNotStagedAndItsDeletionsStillWaitForThePoint() {
    start(1, 1);
    pair.change(east -> east.allow("ann", ORDERS.topic(), true));
    pair.change(east -> east.deleteTopic("table"));
    write(ORDERS, 100_001);
    List<Boolean> hasTable = new ArrayList<>();
    pair.betweenCalls =
        () -> {
          if (pair.standby.client().endOffsets(List.of(ORDERS)).get(ORDERS) > 0) {
            assertThat(pair.standby.nodes.image().acls().all()).hasSize(1);
            hasTable.add(pair.standby.nodes.image().topic("table") != null);
          }
        };

    assertThat(pair.round()).isTrue();

    assertThat(hasTable).as("once records have arrived").startsWith(true);
    assertThat(pair.standby.state().topicIds()).containsOnlyKeys(ORDERS.topic());
  }
}
