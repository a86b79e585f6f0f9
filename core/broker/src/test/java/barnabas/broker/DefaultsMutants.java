package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutation tests of the broker's safeguards against leaks and silent losses: without one, a
/// scripted test must fail. `./check holds mutants` runs them.
final class DefaultsMutants {
  static Stream<Arguments> safeguards() {
    return Stream.of(
        of(
            "broker.measure.LagPoll",
            "noteLeftOut",
            HoldLimitsTest.class,
            "aHoldBeyondTheLimitOfTheLagPollIsAProblem"),
        of(
            "broker.session.Login",
            "revocation",
            ScramUsersTest.class,
            "aUsersConnectionsCloseWithItsPassword",
            "SCRAM",
            "removed"),
        of(
            "broker.session.Login",
            "review",
            ScramUsersTest.class,
            "aUsersConnectionsCloseWithItsPassword",
            "PLAIN",
            "changed"),
        of(
            "broker.session.CertificateLogin",
            "review",
            CertificatePrincipalTest.class,
            "aConnectionClosesWhenItsCertificateExpires"),
        of(
            "broker.OwnershipEvidence",
            "mayBeUnderWay",
            LateTokenTest.class,
            "aRecoveredClusterGivesWayOnlyToMoreTokensThanAStoppedOwnerHasUnderWay",
            1),
        of(
            "broker.share.ShareScope",
            "hasDeadLetters",
            DeadLetterTest.class,
            "aRecordWhoseScheduledTimeIsUnreadableIsNotDeliveredEarly"),
        of(
            "replica.remote.RemoteCompaction",
            "idleUntilMs",
            HoldsTest.class,
            "heldRemoteTombstonesAreCompactedAgainOnlyWhenTheirReaderHasMoved"),
        of(
            "replica.model.HoldState",
            "isPolled",
            HoldDecisionTest.class,
            "aFormerLeaderCopiesTheRecordsAgainThatOnlyItHasDeleted",
            1L));
  }

  @ParameterizedTest
  @MethodSource("safeguards")
  void aTestRevealsAMissingSafeguard(
      String type, String method, Class<?> tests, String test, Object[] arguments)
      throws Exception {
    var mutant =
        new Mutant(type, method, "quorum", "metadata", "replica", "coordinator", "broker", "log");

    assertThat(Mutant.fails(mutant.create(tests), test, arguments)).isTrue();
    assertThat(Mutant.fails(tests.getDeclaredConstructor().newInstance(), test, arguments))
        .isFalse();
  }

  private static Arguments of(
      String type, String method, Class<?> tests, String test, Object... arguments) {
    return Arguments.of(type, method, tests, test, arguments);
  }
}
