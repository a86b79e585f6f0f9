package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Mutation tests of the safeguards against damage: without one, a case must fail that passes with
/// it.
@Tag("long")
final class DamageSafeguardsTest {
  private static final int SEEDS_MAX = 30;

  @ParameterizedTest
  @CsvSource({
    "metadata.image.LogReport, isWorseThan, 3, KILL, journal.ring, MISSING",
    "quorum.LogFile, hasLostItsEnd, 3, KILL, metadata/N.log, OLDER_COPY",
    "log.journal.JournalReplay, lacksGroupsFrom, 1, KILL, journal.ring, OLDER_COPY",
    "log.file.SummaryFile, mayBeOutdated, 3, STOP, summaries, OLDER_COPY",
    "log.recovery.SummaryRecovery, isLoadedBy, 1, KILL, summaries, OLDER_COPY",
    "log.recovery.LogSources, isSlotNewer, 1, POWER_CUT, LOG/facts, MISSING",
    "log.recovery.EpochRecovery, isOlder, 3, STOP, LOG/epochs, OLDER_COPY",
    "log.recovery.LogSources, raise, 3, STOP, LOG/, OLDER_COPY",
    "log.file.LogSummary, restoreLastEpoch, 3, STOP, small-logs, OLDER_COPY"
  })
  void damageRevealsAMissingSafeguard(
      String type, String method, int count, UsedDisks.End end, String kind, FileDamage damage)
      throws Exception {
    var mutant = mutant(type, method);
    UsedDisks disks = UsedDisks.of(UsedDisks.History.of(count, end));

    for (int seed = 0; seed < SEEDS_MAX; seed++) {
      var each = new DamagedNode(disks, "data", kind, damage, "132", seed);
      if (Mutant.fails(mutant.adopt(each), "run")) {
        each.run();
        return;
      }
    }

    throw new AssertionError("no seed notices the mutant");
  }

  @ParameterizedTest
  @CsvSource({
    "replica.ReplicaHealth, yieldToDoubtful, aLongerLogWhoseUncommittedEndIsDamagedYieldsToTheShorterOne",
    "replica.leader.LeaderDamage, hidesDivergence, aFollowerKeepsAnEpochThatTheLeaderCannotRead",
    "broker.LogReports, isInDoubt, theDoubtSurvivesRestartsBeforeAndAfterTheRegistration"
  })
  void aScriptRevealsAMissingSafeguard(String type, String method, String script) throws Exception {
    Object test = mutant(type, method).create(ElectionAfterCrashTest.class);

    assertThat(Mutant.fails(test, script)).isTrue();
  }

  /// Only one of thousands of mixed seeds has this case.
  @ParameterizedTest
  @CsvSource({
    "log.PartitionLog, mayBeCompacted, false",
    "replica.leader.Followers, mustCopyAgain, true",
    "replica.model.Leadership, mayHaveLostRecordsOf, true"
  })
  void compactedRecordsStayLostUnlessTheLogIsCopiedAgain(
      String type, String method, boolean losesCheckpoint) throws Exception {
    Object test = mutant(type, method).create(CompactedDivergenceTest.class);

    assertThat(
            Mutant.fails(
                test, "theFormerLeaderGetsBackWhatTheLostRecordsHaveSuperseded", losesCheckpoint))
        .isTrue();
  }

  @Test
  void twoReplicasDoNotServeIfBrokersAreFencedOneByOne() throws Exception {
    var mutant = mutant("metadata.controller.BrokerSessions", "expectOutage");

    assertThat(
            Mutant.fails(
                mutant.create(ElectionAfterCrashTest.class),
                "anyTwoInSyncReplicasServeAfterACrashOfAll",
                1,
                2))
        .isTrue();
  }

  /// It shares the simulated disks with the original.
  private static Mutant mutant(String type, String method) {
    return new Mutant(
        type, method, "log", "quorum", "metadata", "replica", "coordinator", "broker");
  }
}
