package barnabas.broker.activity;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.wire.DescribeActivityResponse.StandbyRow;
import barnabas.wire.Problem;
import barnabas.wire.ProblemKind;
import java.util.List;
import org.junit.jupiter.api.Test;

class StandbyProblemsTest {
  private static final long AGE_MS_MAX = 60_000;
  private static final long LONG_MS = AGE_MS_MAX + 1;
  private static final StandbyRow UNKNOWN = new StandbyRow("", false, -1, -1);
  private static final StandbyRow NONE = new StandbyRow("", true, -1, -1);
  private static final StandbyRow RECENT = new StandbyRow("", true, 5_000, AGE_MS_MAX);
  private static final StandbyRow OLD = new StandbyRow("", true, 5_000, LONG_MS);

  @Test
  void aStandbyIsWellOnlyWithARecentPointAndNoTrouble() {
    assertThat(kinds(Role.STANDBY, "", RECENT, LONG_MS)).isEmpty();
    assertThat(kinds(Role.STANDBY, "", NONE, 0)).containsExactly(ProblemKind.STANDBY_WITHOUT_POINT);
    assertThat(kinds(Role.STANDBY, "", OLD, 0)).containsExactly(ProblemKind.STANDBY_BEHIND);
    assertThat(kinds(Role.STANDBY, "a group", RECENT, 0))
        .containsExactly(ProblemKind.STANDBY_INCOMPLETE);
  }

  @Test
  void anOldPointHasTheCopiersReasonAndBeginsWhenItBecameTooOld() {
    Problem problem = find(Role.STANDBY, "no answer", OLD, 0).getFirst();

    assertThat(problem.what()).contains("east:9092", "1970-01-01T00:00:05Z");
    assertThat(problem.cause()).contains("no answer");
    assertThat(problem.sinceMs()).isEqualTo(65_000);
  }

  @Test
  void aBrokerThatDoesNotKnowThePointDoesNotJudgeIt() {
    assertThat(kinds(Role.STANDBY, "no answer", UNKNOWN, LONG_MS)).isEmpty();
    assertThat(kinds(Role.SWITCHING, "", UNKNOWN, LONG_MS)).isEmpty();
  }

  @Test
  void aChangeOfRoleIsStuckAfterTheLimitUnlessASwitchStillCopies() {
    for (Role role : List.of(Role.CLOSING, Role.CLOSED, Role.SWITCHING, Role.PROMOTING)) {
      assertThat(kinds(role, "", OLD, AGE_MS_MAX)).isEmpty();
      assertThat(kinds(role, "", OLD, LONG_MS)).containsExactly(ProblemKind.STANDBY_CHANGE_STUCK);
    }
    assertThat(kinds(Role.SWITCHING, "", RECENT, LONG_MS)).isEmpty();
  }

  private static List<ProblemKind> kinds(Role role, String trouble, StandbyRow row, long roleMs) {
    return find(role, trouble, row, roleMs).stream().map(Problem::kind).toList();
  }

  private static List<Problem> find(Role role, String trouble, StandbyRow row, long roleMs) {
    var source = new StandbyState.Source("id", "east:9092", "", "");
    StandbyState state = StandbyState.NONE.next(role, "holder", source).withTrouble(trouble);
    return new StandbyProblems(state, row, AGE_MS_MAX).find(roleMs);
  }
}
