package barnabas.tools;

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

/// Mutation tests of the commands' refusals: without a check, its test must fail. `./check holds
/// mutants` runs them.
class RefusalMutants {
  @TempDir Path folder;

  /// @param arguments those of the test, separated by semicolons; `FOLDER` is a new folder
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          admin.deletion.DeletionChecks | againstDeletion | SafeDefaultsTest | unreadRecordsOfAHoldAreNeitherDeletedNorTrimmed |
          admin.deletion.DeletionChecks | againstTrim | SafeDefaultsTest | unreadRecordsOfAHoldAreNeitherDeletedNorTrimmed |
          admin.deletion.DeletionChecks | ofOwner | SafeDefaultsTest | aTopicThatAServiceNeedsIsDeletedOnlyByForce |
          admin.deletion.DeletionChecks | ofDeadLetters | SafeDefaultsTest | aTopicWithDeadLettersIsDeletedOnlyByForce |
          admin.deletion.PartitionAddition | againstMorePartitions | SafeDefaultsTest | noGroupSkipsTheFirstRecordsOfANewPartition |
          admin.deletion.DeletionChecks | againstForgetting | SafeQueuesTest | theProgressOfAQueueOrAHoldIsDeletedOnlyByForce |
          admin.deletion.UnreadRecords | before | SafeQueuesTest | theProgressOfAQueueOrAHoldIsDeletedOnlyByForce |
          admin.deletion.ServiceReaders | of | SafeDefaultsTest | aTopicThatAServiceNeedsIsDeletedOnlyByForce |
          admin.deletion.ConfigChange | losses | SafeDefaultsTest | aBrokersDefaultIsCheckedForTheTopicsThatInheritIt |
          admin.offsets.OffsetPlan | requireOffset | SafeDefaultsTest | aBareNumberIsAnOffsetOrIsRefused |
          admin.queues.DeadLetterTopic | requireLargeEnough | SafeDefaultsTest | aSinksDeadLetterTopicObeysARuleAndIsCheckedOnlyWhenItsSettingsChange | FOLDER
          admin.records.KeyLocations | scan | KeyLookupTest | theCopiesOfAKeyNeverShareATimeAndItsHashsPartitionHasTheLatest |
          admin.records.KeyLocations | requireWithin | KeyLookupTest | theKeysOfAFileAreLookedUpUnlessTheTopicIsTooLarge |
          admin.records.KeyLocations | requirePlace | SafeDefaultsTest | unknownConfigsAndGroupsAreNotTakenForHarmlessOnes | FOLDER
          tools.connection.NewQueueOptions | check | SafeQueuesTest | aQueueReadsACompactedTopicOnlyIfTold |
          tools.records.JsonLines | requireRecord | SafeDefaultsTest | fieldsThatMayBeDataOrPartsOfARecordAreRefused | {"topic":"billing","value":"refund"};--json
          tools.records.NumberWarnings | requireOneFormat | SafeDefaultsTest | aTableWhoseNumbersContradictEachOtherIsNotWritten |
          tools.records.TargetTopic | requireRetained | SafeDefaultsTest | aCopyOfOldRecordsIntoANewTopicIsRefused |
          tools.records.TransactionOptions | check | SafeDefaultsTest | aTransactionCommitsOnlyInputThatIsKnownToBeWhole |
          """)
  void aTestRevealsAMissingCheck(
      String type, String method, String tests, String test, String arguments) throws Exception {
    assertThat(fails(type, "unchanged", tests, test, arguments)).isFalse();
    assertThat(fails(type, method, tests, test, arguments)).isTrue();
  }

  private boolean fails(String type, String method, String tests, String test, String arguments)
      throws Exception {
    Object fixture =
        new Mutant(type, method, "tools", "admin")
            .create(Class.forName(getClass().getPackageName() + "." + tests));
    Path own = Files.createDirectories(folder.resolve(method).resolve("own"));
    ReflectionSupport.invokeMethod(
        ReflectionSupport.findMethod(fixture.getClass(), "start", Path.class).orElseThrow(),
        fixture,
        own.getParent());
    try (var _ = server(fixture, "broker");
        var _ = server(fixture, "cluster")) {
      return Mutant.fails(
          fixture,
          test,
          Stream.ofNullable(arguments)
              .flatMap(all -> Stream.of(all.split(";", -1)))
              .map(each -> each.equals("FOLDER") ? own : each)
              .toArray());
    }
  }

  private static AutoCloseable server(Object fixture, String name)
      throws ReflectiveOperationException {
    Field field = fixture.getClass().getSuperclass().getDeclaredField(name);
    field.setAccessible(true);
    return (AutoCloseable) field.get(fixture);
  }
}
