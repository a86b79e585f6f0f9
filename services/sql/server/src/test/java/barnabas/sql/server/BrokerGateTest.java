package barnabas.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.http.DecisionCache;
import barnabas.process.Message;
import barnabas.process.Message.Kind;
import barnabas.sql.service.Caller;
import barnabas.sql.service.Caller.Permission;
import barnabas.sql.type.SqlRefusal;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BrokerGateTest {
  private static final InetSocketAddress HERE = new InetSocketAddress("127.0.0.1", 1);

  private final List<Message> asked = new ArrayList<>();
  private final AuthCache verdicts = new AuthCache(this::answer, () -> this.nanos);
  private final BrokerGate gate = new BrokerGate(null, verdicts, true, true);
  private long nanos;
  private String groups = "";
  private String verdict = "ALLOWED";

  @Test
  void aBrokerWithoutLoginsIsAskedNothing() {
    Caller caller = new BrokerGate(null, verdicts, false, false).login(HERE, "", "");

    caller.require(Permission.DELETE, "orders");
    caller.changed("DROP STREAM ORDERS");

    assertThat(asked).isEmpty();
  }

  @Test
  void aBrokerWithoutAclsIsAskedOnlyForLogins() {
    new BrokerGate(null, verdicts, true, false)
        .login(HERE, "alice", "a")
        .require(Permission.READ, "t");

    assertThat(asked).extracting(Message::kind).containsExactly(Kind.LOGIN);
  }

  @Test
  void loginsWithOtherGroupsShareNoDecision() {
    groups = "Group:staff\n";
    Caller member = gate.login(HERE, "alice", "a");
    member.require(Permission.READ, "orders");
    groups = "";
    Caller plain = gate.login(HERE, "alice", "b");

    verdict = "FORBIDDEN";

    assertThat(plain.may(Permission.READ, "orders")).isFalse();
    assertThat(member.principal()).isEqualTo(plain.principal());
    assertThat(List.of(member.hasGroups(), plain.hasGroups())).containsExactly(true, false);
  }

  @Test
  void aPersistentQueryIsCheckedWithItsOwnersLastGroups() {
    gate.allow("User:alice", "", Permission.READ, "orders");

    assertThat(asked).flatMap(Message::fields).contains("Group:\nUser:alice");
  }

  @Test
  void whatWasAllowedHoldsForSomeSecondsOnly() {
    Caller alice = gate.login(HERE, "alice", "a");
    alice.require(Permission.READ, "orders");
    verdict = "FORBIDDEN";

    gate.login(new InetSocketAddress("127.0.0.1", 2), "alice", "a")
        .require(Permission.READ, "orders");
    assertThat(asked).hasSize(2);
    nanos += TimeUnit.MILLISECONDS.toNanos(DecisionCache.AGE_MS_MAX + 1);

    assertThat(gate.login(HERE, "alice", "a")).isNull();
    verdict = "ALLOWED";
    gate.login(HERE, "alice", "a");
    verdict = "FORBIDDEN";
    assertThat(alice.may(Permission.READ, "orders")).isFalse();
  }

  @Test
  void aSessionEndsForGoodWhenItsPasswordNoLongerHolds() {
    Caller alice = new BrokerGate(null, verdicts, true, false).login(HERE, "alice", "a");

    verdict = "UNKNOWN";
    nanos += TimeUnit.MILLISECONDS.toNanos(DecisionCache.AGE_MS_MAX + 1);

    assertRefused(() -> alice.require(Permission.READ, "orders"), SqlRefusal.Kind.FORBIDDEN);
    assertRefused(() -> alice.may(Permission.READ, "orders"), SqlRefusal.Kind.FORBIDDEN);
    assertThat(asked).hasSize(2);
  }

  @Test
  void aSessionOutlastsABrokerThatCantDecide() {
    Caller alice = new BrokerGate(null, verdicts, true, false).login(HERE, "alice", "a");
    verdict = "UNAVAILABLE";
    nanos += TimeUnit.MILLISECONDS.toNanos(DecisionCache.AGE_MS_MAX + 1);
    assertRefused(() -> alice.require(Permission.READ, "orders"), SqlRefusal.Kind.UNAVAILABLE);

    verdict = "ALLOWED";

    alice.require(Permission.READ, "orders");
  }

  @Test
  void sessionsOfOneUserShareTheChecksOfTheirLogin() {
    var withoutAcls = new BrokerGate(null, verdicts, true, false);
    List<Caller> sessions =
        List.of(withoutAcls.login(HERE, "alice", "a"), withoutAcls.login(HERE, "alice", "a"));

    for (int second = 1; second <= 60; second++) {
      nanos += TimeUnit.SECONDS.toNanos(1);
      sessions.forEach(each -> each.require(Permission.READ, "orders"));
    }

    assertThat(asked).hasSize(1 + 10);
    assertThat(asked).filteredOn(each -> each.fields().getLast().equals("true")).hasSize(1);
  }

  @Test
  void aVerdictHoldsForNoOtherPasswordHostRightOrTopic() {
    Caller alice = gate.login(HERE, "alice", "a");
    Caller elsewhere = gate.login(new InetSocketAddress("127.0.0.2", 1), "alice", "a");
    Caller bob = gate.login(HERE, "bob", "b");
    alice.require(Permission.READ, "orders");

    verdict = "FORBIDDEN";

    assertThat(gate.login(HERE, "alice", "b")).isNull();
    assertThat(elsewhere.may(Permission.READ, "orders")).isFalse();
    assertThat(bob.may(Permission.READ, "orders")).isFalse();
    assertThat(alice.may(Permission.WRITE, "orders")).isFalse();
    assertThat(alice.may(Permission.READ, "wages")).isFalse();
  }

  @Test
  void eachRefusalReachesTheAuditLogAndANewRightCountsAtOnce() {
    Caller alice = gate.login(HERE, "alice", "a");
    verdict = "FORBIDDEN";

    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> alice.require(Permission.READ, "wages"))
          .hasMessage("User:alice lacks the permission READ on the topic wages.");
    }
    assertThat(asked)
        .filteredOn(each -> each.kind() == Kind.RIGHT && each.fields().getLast().equals("true"))
        .hasSize(2);
    assertThat(alice.may(Permission.READ, "wages")).isFalse();
    verdict = "ALLOWED";

    alice.require(Permission.READ, "wages");
  }

  @Test
  void aBrokerThatCantDecideLetsNobodyInAndIsAskedAgain() {
    verdict = "UNAVAILABLE";
    assertThatThrownBy(() -> gate.login(HERE, "alice", "a"))
        .isInstanceOfSatisfying(
            SqlRefusal.class,
            refusal -> assertThat(refusal.kind()).isEqualTo(SqlRefusal.Kind.UNAVAILABLE));

    verdict = "ALLOWED";

    assertThat(gate.login(HERE, "alice", "a").principal()).isEqualTo("User:alice");
  }

  @Test
  void noQuestionIsTooLongForThePipe() {
    String endless = "€".repeat(20_000);
    Caller alice = gate.login(HERE, "alice", "a");

    assertThat(gate.login(HERE, "alice", endless)).isNull();
    assertThat(alice.may(Permission.READ, endless)).isFalse();
    alice.changed(endless);

    assertThat(asked).allMatch(each -> each.line().length() < 32 << 10);
  }

  private static void assertRefused(Runnable action, SqlRefusal.Kind kind) {
    assertThatThrownBy(action::run)
        .isInstanceOfSatisfying(
            SqlRefusal.class, refusal -> assertThat(refusal.kind()).isEqualTo(kind));
  }

  private void answer(Kind kind, String... fields) {
    asked.add(Message.of(kind, fields));
    if (kind != Kind.CHANGED) {
      verdicts.onMessage(
          Message.of(Kind.VERDICT, fields[2], verdict, groups + "User:" + fields[3]));
    }
  }
}
