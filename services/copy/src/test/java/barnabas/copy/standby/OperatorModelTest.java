package barnabas.copy.standby;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs [OperatorModel] with the seeds of [StandbyModelTest].
@Tag("slow")
class OperatorModelTest {

  @ParameterizedTest
  @MethodSource("barnabas.copy.standby.StandbyModelTest#seeds")
  void theStandbyEqualsItsLastPoint(long seed) {
    StandbyModelTest.logged(seed, log -> new OperatorModel(seed, log).run());
  }
}
