package barnabas.sql.flink;

import barnabas.sql.engine.Packet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// The packets that a [StageOperator] has collected, each with its shard. The shards' threads read
/// it once it is complete.
final class RowBatch {
  private final List<Packet> packets = new ArrayList<>();
  private int[] shards = new int[16];
  private long heapBytes;

  /// Keeps the reads of [#prefetch] from being elided. Threads may overwrite each other's value.
  @SuppressWarnings("UnusedVariable")
  private long prefetched;

  void add(Packet packet, int shard) {
    if (size() == shards.length) {
      shards = Arrays.copyOf(shards, 4 * shards.length);
    }
    shards[size()] = shard;
    packets.add(packet);
    heapBytes += packet.heapBytes();
  }

  int size() {
    return packets.size();
  }

  boolean isEmpty() {
    return packets.isEmpty();
  }

  long heapBytes() {
    return heapBytes;
  }

  Packet packet(int index) {
    return packets.get(index);
  }

  int shard(int index) {
    return shards[index];
  }

  int[] indexesOf(int shard) {
    return IntStream.range(0, size()).filter(index -> shards[index] == shard).toArray();
  }

  /// Loads some packets into the CPU's cache, and returns their keys.
  List<byte[]> prefetch(int[] indexes, int first, int end) {
    byte[][] keys = new byte[end - first][];
    long sum = 0;
    for (int i = first; i < end; i++) {
      Packet packet = packets.get(indexes[i]);
      keys[i - first] = packet.key();
      sum += packet.key().length + packet.content().prefetch();
    }
    prefetched = sum;
    return Arrays.asList(keys);
  }
}
