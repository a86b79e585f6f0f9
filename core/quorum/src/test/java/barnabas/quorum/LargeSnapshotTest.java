package barnabas.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.quorum.raft.LogEntry;
import barnabas.quorum.raft.LogSnapshot;
import barnabas.quorum.raft.Operation;
import barnabas.quorum.raft.VoterSet;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Proves that a snapshot which takes several steps has the state of its first one.
class LargeSnapshotTest {
  private static final int ENTRY_BYTES = 40_000;
  private static final QuorumSettings EVERY_TEN = new QuorumSettings(4 << 20, 10, 1 << 20, 4 << 20);

  private final Cluster cluster = new Cluster(3, 3, EVERY_TEN);
  private final Map<Long, Integer> piecesAt = new TreeMap<>();

  @Test
  void entriesThatComeBetweenTheStepsAreNotInIt() {
    CommittedStream stream = begun();

    stream.apply(entry(11), () -> {});
    int steps = 2;
    while (step(stream)) {
      steps++;
    }

    assertThat(steps).isEqualTo(5);
    assertThat(piecesAt).isEqualTo(Map.of(10L, 10));
  }

  @Test
  void aSnapshotFromTheLeaderEndsIt() {
    CommittedStream stream = begun();

    stream.restore(new LogSnapshot(20, 1, VoterSet.NONE, List.of()), () -> {});

    assertThat(step(stream)).isFalse();
    assertThat(piecesAt).isEmpty();
  }

  @Test
  void aVoterThatWasAwayCatchesUpByIt() {
    Follower leader = cluster.begin();
    int away = cluster.next(leader.id);
    cluster.kill(away);
    for (int i = 0; i < 35; i++) {
      cluster.commit(leader, i + "x".repeat(ENTRY_BYTES));
    }

    Follower back = cluster.start(away);
    cluster.commitEverywhere("b");

    assertThat(back.restored).isPositive();
    assertThat(back.state).isEqualTo(leader.state);
  }

  private CommittedStream begun() {
    var stream = new CommittedStream(EVERY_TEN, cluster.start(1));
    for (int index = 1; index <= 10; index++) {
      stream.apply(entry(index), () -> {});
    }
    assertThat(step(stream)).isTrue();
    return stream;
  }

  private boolean step(CommittedStream stream) {
    return stream.stepSnapshot((pieces, index) -> piecesAt.put(index, pieces.size()));
  }

  private static LogEntry entry(long index) {
    return new LogEntry(index, 1, new Operation.Proposed(ByteBuffer.allocate(ENTRY_BYTES)));
  }
}
