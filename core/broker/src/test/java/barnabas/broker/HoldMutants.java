package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Mutation tests of holds: without a safeguard, a seed of a test must fail. `./check holds
/// mutants` runs them.
final class HoldMutants {
  private static final int SEEDS_MAX = 60;
  private static final String RESET =
      "HoldDecisionTest, retentionDoesNotPassAnOffsetThatWasAcknowledged";
  private static final String MARKERS =
      "HoldsTest, markersAndAbortedRecordsAreNotHeldAndTheGroupGoesOnAfterThem";

  @ParameterizedTest
  @CsvSource({
    "coordinator.hold.HeldOffsets$Released, exceeds, " + RESET,
    "coordinator.hold.HeldOffsets$Released, add, " + RESET,
    "replica.model.HoldState, revoke, " + RESET,
    "coordinator.hold.HeldPosition, orLower, HoldRacesTest, aPollReleasesNothingBeyondTheOffsetOfAnOpenTransaction",
    "replica.model.HoldState, isStale, HoldRacesTest, aPollThatBeganBeforeAResetReleasesNothing",
    "replica.model.HoldState, isRunning, HoldRacesTest, aResetIsAnsweredOnlyAfterARunningDeletion",
    "replica.tier.TierJob, removesRecords, HoldRacesTest, aRemoteDeletionThatWasDecidedBeforeAResetIsGivenUp",
    "log.compaction.BatchCompaction, conflictsWith, HoldRacesTest, aCompactionThatBeganBeforeAResetKeepsItsTombstones",
    "replica.Replica, obeysLeader, " + RESET,
    "replica.leader.FollowerState, lacksSpace, HoldDecisionTest, aHoldGivesWayOnAllReplicasOnceTooFewHaveSpaceForWrites",
    "replica.leader.IsrPolicy, lacksHeldRecords, HoldDecisionTest, aFormerLeaderCopiesTheRecordsAgainThatOnlyItHasDeleted",
    "replica.leader.Followers, awaitsVerification, HoldDecisionTest, aFormerLeaderKeepsItsLogIfTheRecordsThatItLacksAreDamaged",
    "replica.leader.IsrPolicy, knowsWhatIsNeeded, HoldDecisionTest, aFormerLeaderCopiesTheRecordsAgainThatOnlyItHasDeleted",
    "broker.coordination.HoldRevocations$Attempts, end, HoldRacesTest, aResetFailsWhileARemovalOnItsCoordinatorsBrokerDoesNotEnd",
    "coordinator.hold.HeldOffsets, isQuery, HoldsTest, aSqlQueryHoldsItsSourceUntilItsOffsetsAreGone",
    "broker.measure.LagQueries, keepsUnreadable, " + MARKERS,
    "coordinator.state.CommittedOffset, repeats, " + MARKERS,
    "coordinator.assignment.ClusterTopics, namesHold, HoldsTest, aHoldWithoutAnOffsetBeginsAtTheOldestRecord",
    "broker.coordination.ImplicitHoldWriter, compareSoon, HoldsTest, aQueueHoldsItsTopicWithoutAConfigUntilItIsDeleted"
  })
  void aSeedRevealsAMissingSafeguard(String type, String method, String testClass, String test)
      throws Exception {
    var mutant =
        new Mutant(type, method, "quorum", "metadata", "replica", "coordinator", "broker", "log");
    Class<?> tests = Class.forName("barnabas.broker." + testClass);

    long seed = 0;
    while (seed < SEEDS_MAX && !Mutant.fails(mutant.create(tests), test, seed)) {
      seed++;
    }

    assertThat(seed).isLessThan(SEEDS_MAX);
    assertThat(Mutant.fails(tests.getDeclaredConstructor().newInstance(), test, seed)).isFalse();
  }
}
