package barnabas.broker;

import barnabas.metadata.Metadata;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Move;
import barnabas.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The readiness check: whether a node serves clients and its replicas have caught up since it
/// started. A rolling restart may then stop the next node. Owned by the quorum's loop.
///
/// It stays ready when the quorum or a leader is lost later. Otherwise an orchestrator would take
/// all nodes out of service at once.
final class Readiness {
  private final Ports ports;
  private final Metadata metadata;
  private final int nodeId;
  private final List<Consumer<String>> waiting = new ArrayList<>();
  private boolean serving;
  private boolean ready;

  Readiness(Ports ports, Metadata metadata, int nodeId) {
    this.ports = ports;
    this.metadata = metadata;
    this.nodeId = nodeId;
  }

  void serving() {
    serving = true;
  }

  /// Finds out why it is not ready; empty if it is. A caller during a running scan of the image
  /// gets that scan's result.
  void check(Consumer<String> obstacle) {
    if (!serving) {
      obstacle.accept(
          metadata.hasCaughtUp() ? "recovering its logs" : "waiting for the metadata quorum");
    } else if (ready) {
      obstacle.accept("");
    } else {
      waiting.add(obstacle);
      if (waiting.size() == 1) {
        scan(metadata.image());
      }
    }
  }

  /// A worker reads the image, since a million partitions would delay the quorum's heartbeats.
  private void scan(ClusterImage image) {
    ports
        .work()
        .run(
            ports.quorumLoop(),
            () -> image.partitions().filter(each -> isBehind(each, nodeId)).count(),
            this::scanned);
  }

  private void scanned(long behind) {
    ready = behind == 0;
    List<Consumer<String>> callers = List.copyOf(waiting);
    waiting.clear();
    callers.forEach(
        each -> each.accept(ready ? "" : "replicas that are not in sync yet: " + behind));
  }

  /// A replica without a leader can't catch up, and one that a reassignment adds is not needed yet.
  private static boolean isBehind(PartitionState partition, int id) {
    Move move = partition.move();
    return partition.leader() >= 0
        && partition.replicas().contains(id)
        && !partition.isr().contains(id)
        && (move == null || !move.newcomers().contains(id));
  }
}
