package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import barnabas.sim.ports.Mutant;
import java.lang.reflect.Method;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Mutation tests of the store's ownership: without a safeguard, a seed or a scripted case must
/// fail. `./check operators mutants` runs them.
final class OperatorMutants {
  private static final int SEEDS_MAX = 40;

  /// @param steps the seeds draw only those that need the safeguard
  @ParameterizedTest
  @CsvSource({
    "broker.shard.OwnedStorage, mustWait, CLONE_BESIDE",
    "metadata.image.Ownership, isRival, REBUILD",
    "broker.OwnershipRenewer, mayStillRun, CLONE_BESIDE",
    "broker.OwnershipEvidence, isStillRenewed, RECOVER_CLONE",
    "replica.remote.OwnerTokens, isLost, SNAPSHOT_STORE RESTORE_STORE",
    "replica.remote.OwnerTokens, supersede, REBUILD",
    "replica.tier.Sweeper, isEarly, CLONE_FIRST",
    "metadata.QuorumRecovery, isRehearsal, REHEARSE",
    "replica.remote.ManifestDraft, dropMissing, LOSE_OBJECT",
    "replica.common.Tiers, followsGap, SNAPSHOT_STORE RESTORE_STORE",
    "replica.remote.ManifestDraft, beginEpoch, SNAPSHOT_DISKS RESTORE_DISKS CLONE_FIRST"
  })
  void aSeedRevealsAMissingSafeguard(String type, String method, String steps) throws Exception {
    Method play =
        mutant(type, method)
            .loadClass(OperatorRun.class.getName())
            .getMethod("play", long.class, String.class);

    OptionalLong failing =
        LongStream.range(0, SEEDS_MAX)
            .filter(seed -> catchThrowable(() -> play.invoke(null, seed, steps)) != null)
            .findFirst();

    assertThat(failing).isPresent();
    // With the safeguard, that seed passes.
    OperatorRun.play(failing.orElseThrow(), steps);
  }

  @ParameterizedTest
  @CsvSource({
    "replica.tier.TieringEnd, isTrimmed, recordsThatLoseTheirLastDiskWhileTieringEndsStayInTheStore",
    "replica.tier.TierJobs, needsObjects, theObjectsStayWhileNoReplicaCanLeaveTheIsr",
    "replica.common.Tiers, completesLog, aNewReplicaThatLeadsWhenTieringIsSwitchedOffLosesNoRecord",
    "replica.leader.TailCopy, lacksStart, aNewReplicaThatIsDownWhenTieringIsSwitchedOffCopiesAllRecordsLater",
    "metadata.image.RecoveredImage, isTakingOver, aRecoveryDuringATakeOverNeedsANewConfirmation",
    "broker.shard.OwnedStorage, mayHaveBeenReplaced, anOwnerThatWasPausedChangesNothingAfterACloneHasTakenOver",
    "broker.shard.OwnedStorage, isBounded, aRenewalThatIsCommittedAfterAPauseAllowsNoChange",
    "replica.tier.Sweeper, awaitsRenewal, nothingIsDeletedUntilTheOwnershipIsRenewed",
    "replica.model.TierSettings, disowned, aClusterWhoseStoreWasPutBackKeepsItsLocalRecords"
  })
  void aScriptedCaseRevealsAMissingSafeguard(String type, String method, String test)
      throws Exception {
    assertThat(Mutant.fails(mutant(type, method).create(StoreOwnerTest.class), test)).isTrue();
  }

  private static Mutant mutant(String type, String method) {
    return new Mutant(
        type, method, "quorum", "metadata", "replica", "coordinator", "broker", "log");
  }
}
