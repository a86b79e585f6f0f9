package barnabas.copy.standby;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs [BackupPointModel] with the seeds of [StandbyModelTest].
@Tag("slow")
class BackupPointModelTest {

  @ParameterizedTest
  @MethodSource("barnabas.copy.standby.StandbyModelTest#seeds")
  void eachBackupIsAStateOfItsCluster(long seed) {
    StandbyModelTest.logged(seed, log -> new BackupPointModel(seed, log).run());
  }
}
