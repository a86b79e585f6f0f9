package barnabas.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.quorum.Consensus.Rejection;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimMedium;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Proves, one case at a time, when a leader is replaced, how soon, and when it is not.
class FailoverTest {
  private final Cluster cluster = new Cluster(4, 3);

  @Test
  void aKilledLeaderIsReplacedWithinMillisecondsAndInOneTerm() {
    for (int seed = 1; seed <= 20; seed++) {
      Cluster some = new Cluster(seed, seed % 2 == 0 ? 3 : 5);
      some.start(9);
      Follower first = some.begin();
      some.world.runFor(2_000 + seed);
      first.propose("under way");
      some.world.runFor(seed % 3);

      some.kill(first.id);

      assertThat(some.msOf(() -> some.commitEverywhere("b"))).as("seed %d", seed).isLessThan(50);
      assertThat(some.settled().leadership.term()).isEqualTo(first.leadership.term() + 1);
      assertThat(some.settled().state).startsWith("a");
    }
  }

  @Test
  void aLeaderKeepsItsLeadWhileItsListenerAppliesForSeconds() {
    Follower leader = cluster.begin();
    long term = leader.leadership.term();
    leader.applyMs = 5_000;

    leader.propose("b");
    leader.propose("c");
    cluster.world.runFor(4_000);
    var meanwhile = List.copyOf(leader.state);
    cluster.world.runFor(8_000);

    assertThat(meanwhile).containsExactly("a", "b");
    assertThat(leader.state).containsExactly("a", "b", "c");
    assertThat(cluster.settled().leadership.term()).isEqualTo(term);
  }

  @Test
  void aSilentLeaderIsReplacedInAboutASecond() {
    Follower first = cluster.begin();

    cluster.node(first.id).cutPower();

    assertThat(cluster.msOf(cluster::settled)).isBetween(700L, 1_300L);
  }

  @Test
  void aLeaderThatIsCutOffNeitherCommitsNorReadsAndTakesOnWhatTheOthersDid() {
    Follower old = cluster.begin();
    cluster.cutOff(old.id);
    old.propose("lost");
    old.read();
    cluster.commit(cluster.settled(), "b");
    cluster.until(() -> !old.leads());

    cluster.heal();

    cluster.until(() -> old.state.size() == 2);
    assertThat(old.state).containsExactly("a", "b");
    assertThat(old.reads).isEmpty();
    assertThat(old.refusals).containsExactly(Rejection.UNCERTAIN, Rejection.NOT_LEADER);
  }

  @Test
  void aLeaderThatIsHeardButHearsNothingIsReplacedOnce() {
    Follower deaf = cluster.begin();

    cluster.voters.forEach(
        each -> cluster.world.wires().cutDirection("n" + each.nodeId(), "n" + deaf.id));

    assertThat(
            cluster.msOf(() -> cluster.until(() -> !deaf.leads() && cluster.leader().isPresent())))
        .isLessThan(1_500);
    cluster.world.runFor(10_000);
    cluster.heal();
    assertThat(cluster.settled().leadership.term()).isEqualTo(2);
  }

  @Test
  void aFollowerInTroubleCausesNoElection() {
    Follower leader = cluster.begin();
    int id = cluster.next(leader.id);
    List<Runnable> warnings =
        List.of(
            () -> cluster.node(id).pause(3_000),
            () -> cluster.cutOff(id),
            () -> cluster.world.wires().cutDirection("n" + leader.id, "n" + id),
            () -> cluster.world.wires().cutDirection("n" + id, "n" + leader.id),
            () -> cluster.node(id).forgetConnections(100),
            () -> cluster.restartOn(id, cluster.medium(id).image()));

    for (Runnable problem : warnings) {
      problem.run();
      cluster.world.runFor(4_000);
      cluster.heal();
      cluster.commitEverywhere("after " + warnings.indexOf(problem));
    }

    assertThat(cluster.settled().leadership.term()).isEqualTo(1);
  }

  @Test
  void neitherFlappingLinksNorAPauseOfAllCauseAnElection() {
    Follower leader = cluster.begin();

    for (int i = 0; i < 20; i++) {
      cluster.node(leader.id).resetConnections();
      cluster.world.runFor(400);
    }
    cluster.alive.keySet().forEach(id -> cluster.node(id).pause(10_000));
    cluster.world.runFor(15_000);

    assertThat(cluster.settled().leadership.term()).isEqualTo(1);
  }

  @Test
  void disksThatTakeSecondsDelayAnElectionButCauseNoFurtherOne() {
    Follower first = cluster.begin();
    cluster.alive.keySet().forEach(id -> onSync(id, new DiskFaults.Slow(2_000_000_000L)));
    cluster.commitEverywhere("b");

    cluster.kill(first.id);
    cluster.commitEverywhere("c");

    assertThat(cluster.settled().leadership.term()).isEqualTo(2);
  }

  @Test
  void aLeaderWhoseDiskHangsCommitsWithTheOthersAndHandsOver() {
    Follower first = cluster.begin();
    onSync(first.id, new DiskFaults.Hangs());

    cluster.commit(first, "b");
    cluster.until(() -> !first.leads());
    cluster.commitEverywhere("c");

    assertThat(cluster.settled()).isNotSameAs(first);
  }

  @Test
  void aLeaderWhoseDiskIsFullHandsOverFollowsAndStoresItAllLater() {
    Cluster large = new Cluster(4, 3, new QuorumSettings(300_000, 100, 50_000, 50_000));
    Follower first = large.begin();
    large.medium(first.id).capacity(large.medium(first.id).usedBytes());

    for (int i = 0; i < 20; i++) {
      large.commitEverywhere(i + "x".repeat(40_000));
      large.world.runFor(100);
    }
    assertThat(large.settled()).isNotSameAs(first);
    large.medium(first.id).capacity(SimMedium.UNLIMITED_BYTES);
    large.world.runFor(2_000);

    QuorumStatus status = large.settled().voter.status();
    assertThat(status.voters()).allMatch(voter -> voter.endIndex() == status.commitIndex());
  }

  @Test
  void aLeaderThatResignsCommitsWhatItHasAndIsReplacedAtOnce() {
    Follower first = cluster.begin();
    first.propose("b");

    assertThat(msToResign(first)).isLessThan(30);

    assertThat(first.acknowledged).containsExactly("a", "b");
    assertThat(cluster.settled()).isNotSameAs(first);
  }

  @Test
  void aLeaderWithoutSuccessorResignsAtOnce() {
    Follower first = cluster.begin();
    cluster.kill(cluster.next(first.id));
    msToResign(cluster.alive.get(cluster.next(cluster.next(first.id))));
    cluster.world.runFor(10);

    assertThat(msToResign(first)).isZero();
  }

  @Test
  void commitsAndReadsDoNotWaitForAHeartbeat() {
    cluster.start(4);
    Follower leader = cluster.begin();

    assertThat(cluster.msOf(() -> cluster.commitEverywhere("b"))).isLessThan(15);
    leader.read();
    cluster.world.runFor(5);

    assertThat(leader.reads).containsExactly(leader.lastIndex);
  }

  @Test
  void whoMissedALogThatBecameASnapshotCatchesUpByIt() {
    Follower leader = cluster.begin();
    int missing = cluster.next(leader.id);
    cluster.kill(missing);
    for (int i = 0; i < 60; i++) {
      cluster.commit(leader, "entry number " + i);
    }

    Follower late = cluster.start(missing);

    cluster.until(() -> late.state.equals(leader.state));
    assertThat(late.restored).isPositive();
  }

  @Test
  void oneOfThreeNeverLeadsButTwoGoOnWithoutTheThird() {
    cluster.begin();
    cluster.killAll();

    cluster.start(3);
    cluster.world.runFor(10_000);
    assertThat(cluster.leader()).isEmpty();
    cluster.start(2);

    assertThat(cluster.msOf(() -> cluster.commitEverywhere("b"))).isLessThan(50);
    assertThat(cluster.settled().state).containsExactly("a", "b");
  }

  private long msToResign(Follower node) {
    boolean[] done = {false};
    node.loop.post(() -> node.voter.resign(() -> done[0] = true));
    return cluster.msOf(() -> cluster.until(() -> done[0]));
  }

  private void onSync(int id, DiskFaults.Fault fault) {
    cluster.medium(id).faults(DiskFaults.always(fault, DiskFaults.Kind.SYNC));
  }
}
