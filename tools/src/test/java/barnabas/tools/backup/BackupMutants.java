package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.ReflectionSupport;

/// Mutation tests of backup, restore and import: without a safeguard, its test must fail. `./check
/// backup` runs them.
class BackupMutants {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "backup.PartitionBackup, refuseIfDiverged, IncrementalBackupTest, otherRecordsAtTheStoredOffsetsAreRefused,",
    "backup.PartitionBackup, isOutdated, IncrementalBackupTest, recordsWhoseDeletionWasUndoneAreReadAgain,",
    "backup.PartitionBackup, hasPurgedUnread, IncrementalBackupTest, aKeyWhoseTombstoneWasPurgedStaysDeleted, compact",
    "backup.Manifest$StoredPartition, isUnverified, IncrementalBackupTest, theFirstBackupAfterOneOfRelease03ReadsAllRecordsAgain,",
    "backup.ClusterMark, lacks, IncrementalBackupTest, aRollbackIsFoundIfTheLogEndsInTheSameBatch,",
    "backup.Succession, isForeign, BackupOwnerTest, aCloneWithMoreRecordsAddsNothingToTheOriginalsBackups,",
    "backup.Succession$Start, history, BackupOwnerTest, theBackupsOfACopyDoNotPruneThoseOfTheOriginal,",
    "backup.Maintenance, requireWholeSuccessor, BackupOwnerTest, pruningKeepsAnOldBackupWhileTheNewOneLacksItsRecords,",
    "transfer.BatchStream, sawGap, IncrementalBackupTest, anImportGoesOnAfterItsSourceWasCompactedForAWhile,",
    "transfer.PartitionComparison, noteUnmatched, IncrementalBackupTest, anImportThatHasMissedATombstoneStops, compact",
    "transfer.ImportRun, compareAgain, IncrementalBackupTest, aMissedTombstoneIsFoundFarFromTheEndOfTheCopy,",
    "backup.GroupRestore, restoreQueue, QueueRestoreTest, finishedJobsAfterAScheduledOneAreNotRepeatedAndKeysKeepTheirOrder,",
    "backup.GroupRestore, configureNewQueues, QueueRestoreTest, aQueueThatHasNotBegunKeepsItsConfigsInAClusterInUse,",
    "transfer.TargetTopics, rememberIds, QueueRestoreTest, aLetterDoesNotTakeTheRecordThatHasItsOffsetAfterARestore,",
    "transfer.FinishCommand, requireNoRedelivery, QueueRestoreTest, anImportDoesNotFinishWhileItWouldRepeatFinishedJobs,",
    "transfer.SchemaCopy, refuse, SchemaRestoreTest, anIdThatNamesAnotherSchemaIsRefusedBeforeAnythingIsWritten,",
    "transfer.SchemaCopy, addNamedIn, SchemaRestoreTest, anIdOfAnotherTopicsSubjectIsFoundInTheRecords,",
    "schemas.RegistryMerge, reserve, SchemaRestoreTest, theIdOfAPermanentlyDeletedSchemaIsNotGivenOutAgain,",
    "schemas.RegistryMerge, addSettings, SchemaRestoreTest, newSubjectsKeepTheirModesAndTheLevelThatTheyInherited,"
  })
  void aTestRevealsAMissingSafeguard(
      String type, String method, String tests, String test, String argument) throws Exception {
    assertThat(fails(type, "unchanged", tests, test, argument)).isFalse();
    assertThat(fails(type, method, tests, test, argument)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "transfer.ExpiredRecords, topicsToKeep, aRestoreAndAnImportKeepExpiredRecordsOrRefuse",
    "backup.BackupCommand, requireNoSecrets, passwordsAreEncryptedOrTheBackupIsRefused",
    "transfer.AclCheck, refuse, aCopyKeepsItsAclsOrIsRefused",
    "backup.RestoreCommand, requireComplete, aRestoreUpToATimeHasAllItsRecordsAndOffsetsOrIsRefused",
    "transfer.FinishCommand, requireNoGap, anImportWithAKnownGapIsNeitherFinishedNorBackedUpWithoutAnError",
    "backup.Maintenance, requireNoRunningBackup, nothingIsPrunedBesideARunningBackup",
    "reassignment.ReassignmentCommand, requireRacks, aDrainIntoFewerRacksIsRefused"
  })
  void aTestRevealsAMissingRefusal(String type, String method, String test) throws Exception {
    for (String removed : List.of("unchanged", method)) {
      Object fixture = new Mutant("tools." + type, removed, "tools").create(SafeCopiesTest.class);
      field(fixture, "folder").set(fixture, Files.createDirectory(folder.resolve(removed)));
      try {
        assertThat(Mutant.fails(fixture, test)).isEqualTo(removed.equals(method));
      } finally {
        call(fixture, "stop");
      }
    }
  }

  private boolean fails(String type, String method, String tests, String test, String argument)
      throws Exception {
    Object fixture =
        new Mutant("tools." + type, method, "tools")
            .create(Class.forName(getClass().getPackageName() + "." + tests));
    field(fixture, "folder").set(fixture, Files.createDirectory(folder.resolve(method)));
    call(fixture, "start");
    try (var _ = (AutoCloseable) field(fixture, "source").get(fixture);
        var _ = (AutoCloseable) field(fixture, "target").get(fixture)) {
      return Mutant.fails(fixture, test, Stream.ofNullable(argument).toArray());
    }
  }

  private static Field field(Object fixture, String name) throws NoSuchFieldException {
    Field field = fixture.getClass().getSuperclass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static void call(Object fixture, String name) {
    ReflectionSupport.invokeMethod(
        ReflectionSupport.findMethod(fixture.getClass(), name).orElseThrow(), fixture);
  }
}
