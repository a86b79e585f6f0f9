package barnabas.quorum.raft;

import barnabas.wire.Uuid;
import org.jspecify.annotations.Nullable;

/// Who takes part: a node with the log directory that holds its vote. The same node with another
/// disk is somebody else, for it doesn't remember what it has promised (KIP-853).
public record NodeKey(int nodeId, Uuid directoryId) implements Comparable<NodeKey> {

  /// Spelled out, since a record's own would cost each start 10 ms at its first call.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeKey key && compareTo(key) == 0;
  }

  @Override
  public int hashCode() {
    return nodeId;
  }

  @Override
  public int compareTo(NodeKey other) {
    int byNode = Integer.compare(nodeId, other.nodeId);
    return byNode != 0 ? byNode : directoryId.compareTo(other.directoryId);
  }

  @Override
  public String toString() {
    return nodeId + "@" + directoryId;
  }
}
