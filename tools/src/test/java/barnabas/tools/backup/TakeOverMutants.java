package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import java.lang.reflect.Field;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.ReflectionSupport;

/// Mutation tests of the safeguards that need real brokers or the commands themselves. `./check
/// operators mutants` runs them.
class TakeOverMutants {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "broker.OwnershipEvidence, isElsewhere, aCopyThatStartsWhileTheOriginalIsStoppedChangesNothing",
    "copy.rebuild.OwnerActivity, requireStopped, aCopyThatStartsWhileTheOriginalIsStoppedChangesNothing",
    "copy.rebuild.OwnStoreTakeOver, losesRecords, recordsThatTheStoreWouldReplaceAreNamedAndNeedForce",
    "copy.rebuild.RemoteTopics, mayBeOfAnotherOrigin, aRebuildGetsOnlyTheTopicsOfTheNamedOrigin",
    "copy.rebuild.PredecessorTakeOver, requireAllInherited, objectsWithoutTheirManifestAreNotDeletedWithoutForce",
    "copy.rebuild.OwnStoreTakeOver, requireOwnStore, anotherPathIsNotTakenForTheStore",
    "copy.rebuild.OwnStoreTakeOver, requireNoSuccessor, aClusterAndItsRebuiltSuccessorAreNeverBothOwners",
    "replica.remote.ManifestDraft, abortUnmarked, aTransactionThatWasUploadedInPartIsAbortedByARebuild"
  })
  void aTestRevealsAMissingSafeguard(String type, String method, String test) throws Exception {
    Object fixture = new Mutant(type, method).create(TakeOverCommandTest.class);
    Field own = fixture.getClass().getSuperclass().getDeclaredField("folder");
    own.setAccessible(true);
    own.set(fixture, folder);

    try {
      assertThat(Mutant.fails(fixture, test)).isTrue();
    } finally {
      ReflectionSupport.invokeMethod(
          ReflectionSupport.findMethod(fixture.getClass(), "stop").orElseThrow(), fixture);
    }
  }
}
