package barnabas.quorum.raft;

import barnabas.wire.Uuid;
import org.jspecify.annotations.Nullable;

/// The identity of a quorum member: its node id and the id of the log directory that stores its
/// vote. The same node with a different disk is a different member, because it has lost its earlier
/// votes (KIP-853).
public record NodeKey(int nodeId, Uuid directoryId) implements Comparable<NodeKey> {

  /// Handwritten, because the first call of a record's generated method adds 10 ms to startup.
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
