package barnabas.replica.tier;

import barnabas.metadata.command.Command;
import barnabas.metadata.image.ClusterImage;
import barnabas.replica.common.LoopRef;
import barnabas.world.HeapAccount;
import barnabas.world.MemoryQueue;
import barnabas.world.Randomness;
import barnabas.world.RemoteStorage;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// The broker services that one loop's tiered partitions need. Used on that loop.
public interface TierHost {
  RemoteStorage storage();

  ClusterImage image();

  Randomness randomness();

  /// The current value of a numeric broker config.
  long setting(String key);

  /// The time for which the objects of a deleted topic stay.
  long deleteDelayMs();

  /// Sends a command to the controller. The response arrives later, on this loop.
  <A> void submit(Command<A> command, int timeoutMs, Consumer<A> answer);

  /// Runs a transfer once the broker's quota for it allows (KIP-956); possibly before this call
  /// returns.
  void throttle(RemoteStorage.Pool pool, long bytes, Runnable transfer);

  /// Opens the account for cached manifests, pages and footers.
  HeapAccount indexHeap();

  /// Opens the account for the keys and buffers of compaction.
  HeapAccount compactionHeap();

  /// Whether a compaction pass may begin: the cleaner is enabled, and no backup pauses it.
  boolean mayCompact();

  /// The limit of this loop's direct memory for downloads.
  long memoryBytesMax();

  /// The whole broker's memory for blocks above that limit.
  LoopRef<MemoryQueue> largeBlocks();

  /// A direct buffer of at least this size.
  ByteBuffer takeMemory(int bytesMin);

  void returnMemory(ByteBuffer memory);
}
