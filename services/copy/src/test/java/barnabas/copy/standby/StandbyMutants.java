package barnabas.copy.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Mutation tests of the standby: without a safeguard, a model or a test must fail. `./check
/// standby model` runs them.
class StandbyMutants {
  private static final int SEEDS_MAX = Integer.getInteger("barnabas.mutantSeeds", 300);

  /// @param firstSeed one that has revealed the mutant; later ones are tried if it no longer does
  @ParameterizedTest
  @CsvSource({
    "coordinator.transaction.DecisionPause, holds, pointsAreStatesOfTheSource, 5",
    "coordinator.transaction.DecisionPause, addMissingMarkers, pointsAreStatesOfTheSource, 0",
    "copy.standby.FollowedLogs, needsPoint, promotesAStateOfTheSource, 2",
    "copy.state.GroupReplay, end, promotesAStateOfTheSource, 7",
    "copy.log.OpenTransactions$Open, commits, promotesAStateOfTheSource, 7",
    "copy.log.OpenTransactions, addMarkers, promotesAStateOfTheSource, 0",
    "copy.standby.Closing, endTransactions, survivesFailOverRejoinAndSwitch, 0"
  })
  void aModelRevealsAMissingSafeguard(String type, String method, String test, long firstSeed)
      throws Exception {
    assertRevealed(type, method, StandbyModelTest.class, test, firstSeed);
  }

  @ParameterizedTest
  @CsvSource({"copy.backup.PartitionBackup, addMarkers, 2"})
  void theModelOfBackupsRevealsAMissingSafeguard(String type, String method, long firstSeed)
      throws Exception {
    assertRevealed(
        type, method, BackupPointModelTest.class, "eachBackupIsAStateOfItsCluster", firstSeed);
  }

  @ParameterizedTest
  @CsvSource({
    "copy.standby.Copier, requireSameHistory, aRollbackThatLosesOnlyASettingStopsThePoints",
    "copy.standby.Copier, compareStarts, aRollbackThatLosesOnlyADeletionOfRecordsStopsThePoints",
    "copy.standby.Copier, hasChange, noRecordArrivesBeforeASettingOrASchemaThatCameBeforeIt",
    "copy.standby.Promotion, applyPoint, noRecordArrivesBeforeASettingOrASchemaThatCameBeforeIt",
    "copy.log.Append, hasGap, noPointLacksARecordThatCompactionRemovesDuringItsRound",
    "copy.standby.LastPoint, isNextOfProducer, aCommitOfThePointDoesNotCommitItsProducersNextTransaction",
    "copy.log.RecordComparison, noteAborted, theRecordsAfterATransactionWithAnotherOutcomeAreNotSavedIfBothHaveThem",
    "copy.standby.Copier, backlog, aLargeBacklogIsNotStagedAndItsDeletionsStillWaitForThePoint",
    "copy.log.PartitionFollower, needsProof, aRollbackThatCompactionHasHiddenStopsThePointsAndFailsTheDrill",
    "copy.log.PartitionFollower, notePurged, aTombstoneThatIsPurgedBeforeItIsCopiedStopsThePoints",
    "copy.cluster.BatchStream, hidesAnother, aRecordAtTheOffsetOfAnAbortedOneIsADifferenceAlsoAfterAGap",
    "copy.state.GroupReplay, refresh, aJobThatFirstRanAfterTheLastPointBeginsAgainAfterASwitchBack",
    "copy.standby.Rejoin, forgetHistory, aJobThatFirstRanAfterTheLastPointBeginsAgainAfterASwitchBack",
    "coordinator.transaction.IdExpiry, removeAll, aJobThatFirstRanAfterTheLastPointBeginsAgainAfterASwitchBack",
    "coordinator.transaction.LastCommits, add, onlyTheLastCommitOfThePointCanBeRepeated",
    "coordinator.transaction.EndTransaction, repeatsImportedCommit, onlyTheLastCommitOfThePointCanBeRepeated",
    "copy.standby.OffsetGap, isGapBeyond, aRejoinWithoutTheStoredForkDoesNotTakeTheGapForCompaction",
    "broker.shard.PromotedTopics, isOfSource, aLeaderEpochOfTheSourceLastsUntilAPromotionOrASwitch",
    "copy.standby.OffsetGap, leave, aReaderOfLostRecordsGetsTheNextRecordAfterEachPromotion",
    "broker.shard.PromotedTopics, isPending, aPartitionWithoutEnoughReplicasDelaysOnlyItself",
    "copy.standby.PartitionPromotion, rememberEnds, aPartitionWithoutEnoughReplicasDelaysOnlyItself"
  })
  void aSequenceOfOperationsRevealsAMissingSafeguard(String type, String method, String test)
      throws Exception {
    boolean isOfState =
        Stream.of(StandbyStateTest.class.getDeclaredMethods())
            .anyMatch(each -> each.getName().equals(test));
    Class<?> tests = isOfState ? StandbyStateTest.class : StandbyOperationsTest.class;
    assertThat(Mutant.fails(new Mutant(type, method).create(tests), test)).isTrue();
  }

  private static void assertRevealed(
      String type, String method, Class<?> model, String test, long firstSeed) throws Exception {
    Object tests = new Mutant(type, method).create(model);
    long seed = firstSeed;
    do {
      assertThat(seed).as("the mutant is revealed").isLessThan(firstSeed + SEEDS_MAX);

    } while (!Mutant.fails(tests, test, seed++));
    System.out.printf("%s.%s: seed %d%n", type, method, seed - 1);
  }

  @ParameterizedTest
  @CsvSource({
    "broker.api.standby.StandbyGate, refuses, aCommandOfAnEarlierEpochChangesNothing",
    "broker.api.standby.StandbyGate, changesCopiedState, aClosedClusterAcknowledgesNoCommitThatItsSuccessorWouldLack",
    "broker.standby.PointAnswers, isDeposed, aPointHasNoEndFromALeaderThatWasDeposedMeanwhile"
  })
  void aTestOfRolesRevealsAMissingSafeguard(String type, String method, String test)
      throws Exception {
    Object tests = new Mutant(type, method).create(StandbyRoleTest.class);

    assertThat(Mutant.fails(tests, "createTopics")).isFalse();
    assertThat(Mutant.fails(tests, test)).isTrue();
  }
}
