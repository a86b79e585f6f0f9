package barnabas.broker;

import barnabas.metadata.image.Move;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;

/// The readiness check: whether a node serves clients and its replicas have caught up since it
/// started. A rolling restart may then stop the next node. Owned by the quorum's loop.
///
/// It stays ready when the quorum or a leader is lost later. Otherwise an orchestrator would take
/// all nodes out of service at once.
final class Readiness {
  private final Node node;
  private boolean serving;
  private boolean ready;

  Readiness(Node node) {
    this.node = node;
  }

  void serving() {
    serving = true;
  }

  /// Why it is not ready; empty if it is.
  String obstacle() {
    if (!serving) {
      return node.metadata().hasCaughtUp()
          ? "recovering its logs"
          : "waiting for the metadata quorum";
    }
    int behind = ready ? 0 : replicasBehind();
    ready = behind == 0;
    return ready ? "" : "replicas that are not in sync yet: " + behind;
  }

  /// A replica without a leader can't catch up, and one that a reassignment adds is not needed yet.
  private int replicasBehind() {
    int id = node.id();
    int behind = 0;
    for (Topic topic : node.image().topics().values()) {
      for (PartitionState partition : topic.partitions()) {
        Move move = partition.move();
        if (partition.leader() >= 0
            && partition.replicas().contains(id)
            && !partition.isr().contains(id)
            && (move == null || !move.newcomers().contains(id))) {
          behind++;
        }
      }
    }
    return behind;
  }
}
