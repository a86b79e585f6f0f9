package barnabas.copy.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Mutation tests of the standby: without a safeguard, a model or a test must fail. `./check
/// standby model` runs them.
class StandbyMutants {
  private static final int SEEDS_MAX = Integer.getInteger("barnabas.mutantSeeds", 300);

  /// @param firstSeed one that has revealed the mutant; later ones are tried if it no longer does
  @ParameterizedTest
  @CsvSource({
    "coordinator.transaction.DecisionPause, holds, pointsAreStatesOfTheSource, 2",
    "coordinator.transaction.DecisionPause, addMissingMarkers, pointsAreStatesOfTheSource, 0",
    "copy.standby.PartitionFollower, needsPoint, promotesAStateOfTheSource, 0",
    "copy.standby.PartitionFollower, isLacking, promotesAStateOfTheSource, 2",
    "copy.standby.FollowedGroups, commit, promotesAStateOfTheSource, 0",
    "copy.standby.OpenTransactions, isNextOfProducer, promotesAStateOfTheSource, 0",
    "copy.standby.Promotion, applyPoint, promotesAStateOfTheSource, 17",
    "copy.standby.OpenTransactions, end, promotesAStateOfTheSource, 0",
    "copy.standby.Closing, endTransactions, survivesFailOverRejoinAndSwitch, 0"
  })
  void aModelRevealsAMissingSafeguard(String type, String method, String test, long firstSeed)
      throws Exception {
    Object tests = new Mutant(type, method).create(StandbyModelTest.class);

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
