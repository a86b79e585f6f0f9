package barnabas.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimMedium;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Proves how voters are added, removed and moved.
class VotersTest {
  private final Cluster cluster = new Cluster(4, 3);
  private final Follower leader = cluster.begin();

  @Test
  void aRemovedVoterStaysAnObserverEvenWithANewDiskUntilItIsAddedAgain() {
    int id = cluster.next(leader.id);
    assertThat(remove(cluster.alive.get(id))).isEqualTo(ErrorCode.NONE);
    for (int i = 0; i < 30; i++) {
      cluster.commitEverywhere("until a snapshot " + i);
    }

    cluster.killAll();
    Follower removed = cluster.restartOn(id, SimMedium.Image.EMPTY);
    cluster.startAll();
    cluster.world.runFor(3_000);

    assertThat(cluster.settled().countsAsVoter(removed)).isFalse();
    assertThat(add(removed)).isEqualTo(ErrorCode.NONE);
    assertThat(cluster.settled().countsAsVoter(removed)).isTrue();
  }

  @Test
  void aLeaderThatRemovesItselfHandsOver() {
    assertThat(remove(leader)).isEqualTo(ErrorCode.NONE);
    cluster.world.runFor(30);

    assertThat(cluster.leader().orElseThrow()).isNotSameAs(leader);
  }

  @Test
  void changesThatMakeNoSenseOrWouldCostTheMajorityAreRefused() {
    Follower broker = cluster.start(4);
    cluster.commitEverywhere("b");
    Follower second = cluster.alive.get(cluster.next(leader.id));
    Follower third = cluster.alive.get(cluster.next(second.id));
    cluster.kill(third.id);
    cluster.world.runFor(10);

    assertThat(add(second)).isEqualTo(ErrorCode.DUPLICATE_VOTER);
    assertThat(add(broker)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(remove(broker)).isEqualTo(ErrorCode.VOTER_NOT_FOUND);
    assertThat(remove(second)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(remove(third)).isEqualTo(ErrorCode.NONE);
    assertThat(add(third)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(remove(second)).isEqualTo(ErrorCode.NONE);
    assertThat(remove(leader)).isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void anObserverFollowsVotersThatAllMoveToOtherPorts() {
    Follower observer = cluster.start(4);

    for (int id = 1; id <= 3; id++) {
      cluster.kill(id);
      cluster.start(
          new Identity.Wanted(null, id), new Discovery(cluster.voters, List.of(), true), 7000);
      cluster.world.runFor(3_000);
    }
    cluster.commitEverywhere("b");

    assertThat(observer.voter.leader().address().port()).isEqualTo(7000);
    assertThat(observer.voter.status().voters()).allMatch(each -> each.address().port() == 7000);
  }

  private ErrorCode add(Follower node) {
    Quorum at = cluster.settled().voter;
    return outcome(
        done ->
            at.addVoter(node.id, node.directoryId(), "CONTROLLER", Cluster.address(node.id), done));
  }

  private ErrorCode remove(Follower node) {
    Quorum at = cluster.settled().voter;
    return outcome(done -> at.removeVoter(node.id, node.directoryId(), done));
  }

  private ErrorCode outcome(Consumer<Consumer<Refusal>> change) {
    List<ErrorCode> codes = new ArrayList<>();
    change.accept(refusal -> codes.add(refusal == null ? ErrorCode.NONE : refusal.code()));
    cluster.until(() -> !codes.isEmpty());
    return codes.getFirst();
  }
}
