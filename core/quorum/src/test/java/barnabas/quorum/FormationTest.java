package barnabas.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.link.Peer;
import barnabas.quorum.Consensus.Leadership;
import barnabas.sim.ports.SimMedium;
import barnabas.world.Network;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Proves when a cluster forms and when it does not, and how nodes find one.
class FormationTest {
  private final Cluster cluster = new Cluster(4, 3);

  @Test
  void aClusterFormsAndRestartsWithoutWaitingForATimeout() {
    for (int seed = 1; seed <= 20; seed++) {
      Cluster some = new Cluster(seed, seed % 2 == 0 ? 3 : 5);
      assertThat(some.msOf(some::begin)).as("seed %d", seed).isLessThan(90);

      some.killAll();
      some.startAll();

      assertThat(some.msOf(() -> some.commitEverywhere("b"))).as("seed %d", seed).isLessThan(90);
    }
  }

  @Test
  void aMajorityOfEmptyDisksFormsNothingUntilTheLastVoterAnswers() {
    cluster.start(1);
    cluster.start(2);
    cluster.world.runFor(10_000);
    assertThat(cluster.medium(1).exists(Identity.FILE)).isFalse();

    cluster.start(
        new Identity.Wanted("named", 3),
        new Discovery(cluster.voters, List.of(), true),
        Cluster.PORT);

    assertThat(cluster.msOf(cluster::settled)).isLessThan(90);
    assertThat(cluster.alive.values())
        .allMatch(each -> each.voter.identity().clusterId().equals("named"));
  }

  @Test
  void formationSurvivesPowerCutsAtEveryStep() {
    for (int step = 1; step <= 45; step++) {
      for (List<Integer> victims : List.of(List.of(1), List.of(2, 3))) {
        Cluster some = new Cluster(step, 3);
        for (int id : victims) {
          some.node(id).cutPowerAfter(step);
        }
        some.startAll();
        some.world.runFor(200);
        victims.forEach(id -> some.node(id).cutPowerAfter(Long.MAX_VALUE));

        Follower leader = some.begin();

        assertThat(some.alive.values()).allMatch(leader::countsAsVoter);
      }
    }
  }

  @Test
  void votersThatDisagreeOnWhoVotesFormNothing() {
    cluster.start(1, new Discovery(cluster.voters.subList(0, 2), List.of(), true));
    cluster.startAll();

    cluster.world.runFor(5_000);

    assertThat(cluster.medium(1).exists(Identity.FILE)).isFalse();
  }

  @Test
  void bootstrapServersFormNothingUnlessTheOnlyOneIsTheNodeItself() {
    List<Network.Address> all = cluster.voters.stream().map(Peer::address).toList();
    cluster.voters.forEach(
        each -> cluster.start(each.nodeId(), new Discovery(List.of(), all, true)));
    cluster.world.runFor(5_000);
    assertThat(cluster.leader()).isEmpty();

    cluster.kill(1);
    cluster.start(1, new Discovery(List.of(), all.subList(0, 1), true));
    cluster.commitEverywhere("a");

    assertThat(cluster.settled().voter.membership().voters()).containsExactly(1);
  }

  @Test
  void anObserverThatKnowsOneFollowerFindsTheLeaderAndLaterNeedsThatFollowerNoMore() {
    Follower leader = cluster.begin();
    int known = cluster.next(leader.id);
    Discovery discovery = new Discovery(List.of(), List.of(Cluster.address(known)), false);
    cluster.start(4, discovery);
    cluster.commitEverywhere("b");

    cluster.kill(known);
    cluster.kill(4);
    Follower observer = cluster.start(4, discovery);
    cluster.commitEverywhere("c");

    assertThat(observer.voter.leader()).isEqualTo(new Peer(leader.id, Cluster.address(leader.id)));
    assertThat(leader.voter.status().observers())
        .extracting(QuorumStatus.Member::nodeId)
        .containsExactly(4);
  }

  @Test
  void aFormerLoneVoterKeepsItsClusterAndTheEmptyTwoJoinIt() {
    Follower lone = new Follower(cluster.node(2), Cluster.SMALL, new Identity.Wanted(null, 2));
    cluster.until(lone::leads);
    cluster.commit(lone, "old");
    cluster.kill(2);

    cluster.begin();
    cluster.until(() -> cluster.everywhere(each -> each.voter.membership().voters().size() == 3));
    cluster.kill(2);

    assertThat(cluster.settled().state).containsExactly("old", "a");
    assertThat(cluster.settled().voter.identity().clusterId())
        .isEqualTo(lone.voter.identity().clusterId());
  }

  @Test
  void aFormerLoneVoterThatMayNotVoteIsRefusedAndKeepsItsData() {
    Follower lone = cluster.start(4, Discovery.ALONE);
    cluster.until(lone::leads);
    cluster.commit(lone, "old");
    cluster.kill(4);

    Follower broker = cluster.start(4, new Discovery(cluster.voters, List.of(), false));
    cluster.world.runFor(1_000);
    assertThat(broker.failures).singleElement().asString().contains("remove process.roles");

    cluster.kill(4);
    Follower again = cluster.start(4, Discovery.ALONE);
    cluster.world.runFor(1_000);
    assertThat(again.state).containsExactly("old");
  }

  @Test
  void aNodeThatIsConfiguredForAnotherClusterIsRefused() {
    cluster.begin();

    Follower other =
        cluster.start(
            new Identity.Wanted("other", 4), new Discovery(cluster.voters, List.of(), false), 0);
    cluster.world.runFor(1_000);

    assertThat(other.failures).singleElement().asString().endsWith("not to other");
  }

  @Test
  void anObserverIgnoresAClusterThatWasFormedAnewUnderTheSameId() {
    Cluster one = new Cluster(4, 1);
    Follower observer = one.start(2);
    Identity.Wanted same = new Identity.Wanted(one.begin().voter.identity().clusterId(), 1);
    one.kill(1);
    one.medium(1).become(SimMedium.Image.EMPTY);

    Follower anew = one.start(same, Discovery.ALONE, Cluster.PORT);
    one.until(anew::leads);
    anew.propose("x", "y", "z");
    one.world.runFor(5_000);

    assertThat(observer.state).containsExactly("a");
    assertThat(observer.leadership.leaderId()).isEqualTo(Leadership.NOBODY);
  }

  @Test
  void aNodeClosesAtAnyMomentOfItsStart() {
    for (int ms = 0; ms < 30; ms += 2) {
      Cluster some = new Cluster(4, 3);
      some.startAll();
      Follower node = some.alive.get(1);
      some.until(() -> node.started);
      some.world.runFor(ms);
      boolean[] closed = {false};

      node.loop.post(() -> node.voter.close(() -> closed[0] = true));
      some.world.runFor(20);

      assertThat(closed[0]).isTrue();
      assertThat(node.failures).isEmpty();
    }
  }

  @Test
  void aNodeThatOnlyJoinsFormsNothingThoughItIsItsOnlyBootstrapServer() {
    cluster.start(1, new Discovery(List.of(), List.of(Cluster.address(1)), true, false, true));

    cluster.world.runFor(30_000);

    assertThat(cluster.medium(1).exists(Identity.FILE)).isFalse();
  }

  @Test
  void aNodeThatOnlyJoinsStillLeadsTheClusterOnItsDisk() {
    Follower lone = cluster.start(1, Discovery.ALONE);
    cluster.until(lone::leads);
    cluster.commit(lone, "old");
    cluster.kill(1);

    cluster.start(1, new Discovery(List.of(), List.of(Cluster.address(1)), true, false, true));

    assertThat(cluster.settled().state).containsExactly("old");
  }

  @Test
  void aStandaloneNodeRetriesUnreachableBootstrapServersBeforeItForms() {
    Follower first = cluster.start(1, standalone(1));

    cluster.world.runFor(10_000);

    assertThat(cluster.medium(1).exists(Identity.FILE)).isFalse();
    cluster.world.runFor(10_000);
    assertThat(first.leads()).isTrue();
  }

  @Test
  void standaloneNodesThatMeetAreRefused() {
    List<Follower> all =
        List.of(1, 2, 3).stream().map(id -> cluster.start(id, standalone(id))).toList();

    cluster.world.runFor(5_000);

    assertThat(all.stream().flatMap(each -> each.failures.stream()))
        .hasSizeGreaterThanOrEqualTo(2)
        .allMatch(reason -> reason.contains("on one node only"));
    assertThat(all).noneMatch(each -> cluster.medium(each.id).exists(Identity.FILE));
  }

  @Test
  void aWipedStandaloneNodeThatHasFormedAgainStopsWhenItsClusterReturns() {
    var named = new Identity.Wanted("flights", 1);
    SimMedium.Image empty = cluster.medium(1).image();
    for (int id = 1; id <= 3; id++) {
      cluster.start(
          new Identity.Wanted("flights", id),
          new Discovery(cluster.voters, List.of(), true),
          Cluster.address(id).port());
    }
    cluster.commitEverywhere("old");
    cluster.killAll();
    cluster.medium(1).become(empty);
    Follower wiped = cluster.start(named, standalone(1), Cluster.address(1).port());
    cluster.until(wiped::leads);

    List<Follower> others = List.of(cluster.start(2), cluster.start(3));
    cluster.world.runFor(5_000);

    assertThat(wiped.failures).singleElement().asString().contains("second cluster", "node 1");
    assertThat(others).allMatch(each -> each.failures.isEmpty() && each.state.contains("old"));
  }

  @Test
  void aLoneVoterNamesTheBootstrapServersThatRefuseIt() {
    Follower first = cluster.start(1, standalone(1));
    cluster.until(first::leads);
    cluster.kill(1);
    Follower second = cluster.start(2, standalone(2));
    cluster.until(second::leads);
    assertThat(second.voter.bootstrapFaults()).isEmpty();

    cluster.start(1, standalone(1));
    cluster.world.runFor(5_000);

    assertThat(second.voter.bootstrapFaults())
        .singleElement()
        .asString()
        .contains(Cluster.address(1).toString(), "belongs to cluster");
  }

  private Discovery standalone(int id) {
    List<Network.Address> all = cluster.voters.stream().map(Peer::address).toList();
    return new Discovery(List.of(cluster.voters.get(id - 1)), all, true);
  }
}
