package barnabas.replica;

import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.metadata.command.Command;
import barnabas.metadata.image.PartitionId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What the replication of one loop needs from its broker. Used on that loop.
public interface ClusterAccess {
  /// This loop's links to other brokers.
  Links links();

  /// Where a broker takes links, null if that is not known.
  @Nullable Peer peer(int brokerId);

  /// Says that the link to a leader has opened or closed.
  void linkChanged(int brokerId, boolean open);

  /// The partitions of the loop on which a partition is placed.
  Partitions owner(PartitionId id);

  /// The partitions of each loop of this broker.
  List<Partitions> loops();

  /// Hands a command to the controller. The answer comes later, on this loop.
  <A> void submit(Command<A> command, int timeoutMs, Consumer<A> answer);

  /// How much memory the records may take that wait for this loop's disks.
  long memoryBytesMax();

  /// Cleared direct memory of at least so many bytes.
  ByteBuffer takeMemory(int bytesMin);

  /// Takes back memory that nobody reads any more.
  void returnMemory(ByteBuffer memory);
}
