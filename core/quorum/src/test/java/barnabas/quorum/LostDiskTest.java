package barnabas.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimMedium;
import barnabas.wire.Uuid;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Proves that an empty, older or damaged disk does not vote as if nothing had happened, and that
/// its node comes back.
class LostDiskTest {
  private static final String LOG = "metadata/00000000000000000001.log";

  private final Cluster cluster = new Cluster(4, 3);
  private final int first = cluster.begin().id;
  private final int second = cluster.next(first);
  private final int third = cluster.next(second);

  @Test
  void anEmptyDiskElectsNobodyAndGetsTheVoteOnceItHasCaughtUp() {
    commitWithoutThirdAndKillAll();

    Follower empty = cluster.restartOn(second, SimMedium.Image.EMPTY);

    assertThatSecondCountsOnlyAfterFirstWasBack();
    assertThat(cluster.settled().countsAsVoter(empty)).isTrue();
  }

  @Test
  void anOlderCopyElectsNobodyEvenAfterARestartAndCountsOnceItHasCaughtUp() {
    SimMedium.Image copy = cluster.medium(second).image();
    commitWithoutThirdAndKillAll();

    cluster.restartOn(second, copy);
    cluster.start(third);
    cluster.world.runFor(1_000);
    cluster.killAll();
    Follower older = cluster.start(second);

    assertThatSecondCountsOnlyAfterFirstWasBack();
    assertThat(older.voter.wasOutdated()).isTrue();
    older.loop.post(older.voter::registered);
    cluster.world.runFor(50);
    cluster.killAll();
    cluster.startAll();
    cluster.commitEverywhere("c");
    assertThat(cluster.alive.values()).noneMatch(each -> each.voter.wasOutdated());
  }

  @Test
  void damagedMetadataIsRefusedWithAdviceThatWorks() throws IOException {
    Uuid directoryId = cluster.alive.get(second).directoryId();
    commitWithoutThirdAndKillAll();
    cluster.medium(second).flipBit(LOG, LogFile.HEADER_BYTES + 20, 1);
    Follower damaged = cluster.start(second);
    cluster.world.runFor(100);
    assertThat(damaged.failures)
        .singleElement()
        .asString()
        .contains("remove the folder 'metadata'");

    cluster.kill(second);
    cluster.medium(second).lose(LOG);
    Follower again = cluster.start(second);

    assertThatSecondCountsOnlyAfterFirstWasBack();
    assertThat(again.directoryId()).isEqualTo(directoryId);
    assertThat(again.voter.wasOutdated()).as("its partitions are of today").isFalse();
  }

  @Test
  void twoEmptyDisksOfThreeNeitherFormAClusterNorElect() {
    cluster.killAll();
    cluster.restartOn(1, SimMedium.Image.EMPTY);
    cluster.restartOn(2, SimMedium.Image.EMPTY);
    cluster.world.runFor(3_000);
    cluster.start(3);

    assertThat(cluster.world.runUntil(() -> cluster.leader().isPresent(), 5_000)).isFalse();
  }

  @Test
  void copiesOfAllVotersFromDifferentTimesGoOnWithTheNewest() {
    Map<Integer, SimMedium.Image> copies = new TreeMap<>();
    for (int id = 1; id <= 3; id++) {
      cluster.commitEverywhere("copy " + id);
      cluster.world.runFor(1_500);
      copies.put(id, cluster.medium(id).image());
    }
    cluster.commitEverywhere("in no copy");
    cluster.killAll();

    copies.forEach(cluster::restartOn);

    assertThat(cluster.settled().state).containsExactly("a", "copy 1", "copy 2", "copy 3");
  }

  @Test
  void anObserverLearnsThatItsDiskIsAnOlderCopyAndRemembersItUntilItHasRegistered() {
    cluster.start(4);
    cluster.commitEverywhere("b");
    SimMedium.Image copy = cluster.medium(4).image();
    cluster.commitEverywhere("c");
    cluster.world.runFor(50);

    cluster.restartOn(4, copy);
    cluster.world.runFor(1_000);
    cluster.kill(4);
    Follower older = cluster.start(4);
    cluster.settled();

    assertThat(older.voter.wasOutdated()).isTrue();
  }

  @Test
  void anOlderCopyOfTheOnlyVoterStopsForGoodWhenAnObserverTellsIt() {
    Cluster one = new Cluster(4, 1);
    one.start(2);
    one.begin();
    SimMedium.Image copy = one.medium(1).image();
    one.commitEverywhere("b");

    Follower older = one.restartOn(1, copy);
    one.until(() -> !older.failures.isEmpty());
    one.killAll();
    Follower again = one.start(1);
    one.world.runFor(100);

    assertThat(again.failures).singleElement().asString().contains("older copy");
  }

  /// Afterwards only the first and the second voter have the entry "rare".
  private void commitWithoutThirdAndKillAll() {
    cluster.commitEverywhere("b");
    cluster.world.runFor(1_500);
    cluster.kill(third);
    cluster.commitEverywhere("rare");
    cluster.killAll();
  }

  private void assertThatSecondCountsOnlyAfterFirstWasBack() {
    cluster.start(third);
    assertThat(cluster.world.runUntil(() -> cluster.leader().isPresent(), 5_000)).isFalse();

    cluster.start(first);
    cluster.settled();
    cluster.world.runFor(500);
    cluster.kill(first);

    assertThat(cluster.settled().state).containsExactly("a", "b", "rare");
  }
}
