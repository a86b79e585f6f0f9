package barnabas.tables.writer;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.ReflectionSupport;

/// Mutation tests of the safeguards that keep a table equal to its topic: without one, its test
/// must fail. `./check table-model` runs them.
class TableMutants {
  private static final int SEEDS_MAX = 100;

  @TempDir Path folder;

  /// The search begins at a seed that has noticed the mutant.
  @ParameterizedTest
  @CsvSource({
    "writer.Losses, blockUnlessAccepted, 0",
    "writer.TopicReader, requireUnreadRecords, 3",
    "writer.TopicReader, requireUncompacted, 6",
    "writer.TopicReader, guardAgainstCompaction, 13",
    "writer.TopicReader, followCommonSources, 0",
    "writer.TableWriter, isChangedByOthers, 25",
    "writer.ChangeKeys, withSpace, 4",
    "writer.ChangeKeys, isRenamed, 24",
    "writer.ChangeKeys, isOtherSource, 4",
    "writer.ForeignCommits, afterRows, 10",
    "writer.ForeignCommits, requireEqualRows, 0",
    "writer.ForeignCommits, requireComparable, 412049",
    "writer.ErrorTable, skipKnown, 0",
    "writer.Reading, storeIn, 48",
    "writer.Verdicts, differ, 3",
    "files.Cleanup, addRetained, 0"
  })
  void theModelRevealsAMissingSafeguard(String type, String method, long firstSeed)
      throws Exception {
    Object test = new Mutant("tables." + type, method, "tables").create(TableModelTest.class);
    for (long seed = firstSeed; seed < firstSeed + SEEDS_MAX; seed++) {
      field(test, "folder").set(test, Files.createDirectory(folder.resolve("" + seed)));
      if (Mutant.fails(test, "aRunningTableEqualsItsTopic", seed)) {
        return;
      }
    }
    throw new AssertionError("no seed has noticed it");
  }

  @ParameterizedTest
  @CsvSource({
    "writer.ChangeKeys, learnInherited, keySchemasThatRelease04HasMetMeanTheSameRows",
    "writer.ChangeKeys, requireUnmixedSources, sourcesWhoseKeysRelease04HasMixedAreNamedOnce",
    "writer.ChangeKeys, requireReadableByRelease04, aSecondKeySpaceWaitsUntilTheUpgradeIsFinalized",
    "writer.ChangeKeys, wasColumn, aKeyThatChangesItsTypeOrItsColumnBlocksTheTable",
    "writer.TableWriter, requireKnownOrder, aKeyWhoseRecordsHaveNoKnownOrderBlocksTheTable",
    "files.Upserts, isNewer, aKeyWhoseRecordsHaveNoKnownOrderBlocksTheTable",
    "files.Upserts, recallDeletions, aDeletedKeyDoesNotReturnWhenTheIndexIsLostDuringALoad",
    "writer.FirstLoad, begin, aFirstLoadGoesOnWhileOldTombstonesArePurged",
    "writer.FirstLoad, end, purgedTombstonesBlockATableThatHasCaughtUp",
    "writer.FirstLoad, observe, aFirstLoadIsBlockedIfTheTombstonesRetentionWasEverShorter",
    "writer.RowMapper, requireFittingSchema, eachSchemaBeyondTheLimitsBlocksATableOnce",
    "writer.Losses, remember, eachSchemaBeyondTheLimitsBlocksATableOnce",
    "writer.Losses, blockUnlessEverAccepted, eachForbiddenSchemaBlocksATableOnce",
    "writer.KeptRows, hasRow, recordsThatALaterBackupBringsBackGetNoSecondRow",
    "writer.MissingFiles, writeAgain, aTableWhoseMetadataIsGoneIsWrittenAgain",
    "writer.MissingFiles, requireNone, aComparisonNamesAMissingFileAndBlocksTheTable",
    "writer.MissingFiles, observe, eachFileThatARoundMissesBlocksTheTable",
    "files.Cleanup, requireCurrentFiles, aTableWhoseRowsAreGoneIsWrittenAgain",
    "files.Cleanup, forgetIncompleteHistory, aTableContinuesWithoutTheSnapshotsThatAreGone",
    "files.Deletions, holdBack, aDeletionWaitsForATokenThatWasBegunAfterIt",
    "files.Merges, hasErasedRows, anErasedValueLeavesAllFilesOfTheTable",
    "files.Merges, hasErasedBounds, anErasedValueLeavesAllFilesOfTheTable"
  })
  void anExampleRevealsAMissingSafeguard(String type, String method, String example)
      throws Exception {
    assertThat(fails(type, "unchanged", example)).isFalse();
    assertThat(fails(type, method, example)).isTrue();
  }

  private boolean fails(String type, String method, String example) throws Exception {
    Class<?> examples =
        Stream.of(
                EqualityTest.class,
                ChangeKeysTest.class,
                TakeOverTest.class,
                MissingFilesTest.class)
            .filter(each -> ReflectionSupport.findMethod(each, example).isPresent())
            .findFirst()
            .orElseThrow();
    Object test = new Mutant("tables." + type, method, "tables").create(examples);
    field(test, "folder").set(test, Files.createDirectory(folder.resolve(method)));
    ReflectionSupport.invokeMethod(
        ReflectionSupport.findMethod(test.getClass(), "start").orElseThrow(), test);
    try (var _ = (AutoCloseable) field(test, "rig").get(test)) {
      return Mutant.fails(test, example);
    }
  }

  private static Field field(Object test, String name) throws NoSuchFieldException {
    var field = test.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
