package barnabas.tools.reassignment;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.facts.Move;
import barnabas.client.ReassignmentAdmin.Assignments;
import barnabas.client.ReassignmentAdmin.Reassignment;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StartedMovesTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final Move MOVE = new Move(PARTITION, List.of(1), List.of(1, 2), 0);
  private static final Map<TopicPartition, Reassignment> MOVING =
      Map.of(PARTITION, new Reassignment(List.of(1, 2), List.of(2), List.of()));

  private final StartedMoves started = new StartedMoves();

  @BeforeEach
  void start() {
    started.add(MOVE, topology(topic(1)));
  }

  @Test
  void aCancelledMoveIsDisturbed() {
    var cancelled = new Assignments(topology(topic(1)), new TreeMap<>());

    assertThat(started.firstDisturbed(cancelled)).isEqualTo(MOVE);
    assertThat(started.undisturbed(cancelled)).isEmpty();
  }

  /// Reassignments are listed before topics, so a deleted topic's move may still be listed.
  @Test
  void aTopicThatIsRecreatedAfterItsMoveWasListedDisturbsNoMove() {
    var deleted = new Assignments(topology(Map.of()), new TreeMap<>(MOVING));
    assertThat(started.firstDisturbed(deleted)).isNull();
    started.retain(deleted);

    var recreated = new Assignments(topology(topic(2)), new TreeMap<>());
    assertThat(started.firstDisturbed(recreated)).isNull();
  }

  @Test
  void theListedMoveOfADeletedTopicIsNotTakenForThatOfAnotherCommand() {
    var deleted = new Assignments(topology(Map.of()), new TreeMap<>(MOVING));

    assertThat(started.undisturbed(deleted)).containsExactly(PARTITION);
  }

  @Test
  void aMoveIsForgottenOnceItsTopicIsRecreated() {
    var recreated = new Assignments(topology(topic(2)), new TreeMap<>(MOVING));

    started.retain(recreated);

    assertThat(started.undisturbed(recreated)).isEmpty();
  }

  private static Map<String, Topology.Topic> topic(int id) {
    var partition = new Topology.Partition(0, 1, 0, List.of(1), List.of(1));
    return Map.of(
        "t", new Topology.Topic("t", new Uuid(0, id), ErrorCode.NONE, false, List.of(partition)));
  }

  private static Topology topology(Map<String, Topology.Topic> topics) {
    return new Topology(null, 1, new TreeMap<>(), new TreeMap<>(topics));
  }
}
