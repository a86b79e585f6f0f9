package barnabas.broker.share;

import barnabas.world.HeapAccount;
import barnabas.world.HeapBudget;
import barnabas.world.HeapBudget.Share;
import barnabas.world.MemoryQueue;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Limits the heap of the batches on their way from one loop's logs to share consumers. Owned by
/// that loop.
///
/// A response may grow to a part of the memory that is still free, so responses shrink as they
/// become more. Its first batch may exceed the limit; further fetches then wait as for records.
final class DeliveryMemory {
  private static final int FREE_BYTES_PER_RESPONSE_BYTE = 4;

  /// The reads whose batches are not yet in a cache.
  final MemoryQueue reads;

  /// The reads that are being decompressed, each with the limit of a decompressed batch.
  final MemoryQueue decompressions;

  /// The batches of dead letters, from their first record until they are written.
  final MemoryQueue deadLetters;

  private final HeapBudget budget;

  private final HeapAccount heap;

  /// The fetches of the partitions that have found the memory full, longest first.
  private final SequencedSet<Waiters> waiting = new LinkedHashSet<>();

  DeliveryMemory(HeapBudget budget) {
    this.budget = budget;
    heap = budget.account(Share.DELIVERIES);
    long shareBytes = heap.usualBytesMax();
    reads = new MemoryQueue(shareBytes / 8);
    decompressions = new MemoryQueue(shareBytes / 8);
    deadLetters = new MemoryQueue(shareBytes / 8);
  }

  /// A larger batch can't be read.
  long batchBytesMax() {
    return budget.bytesOfOne(Share.LARGE_BATCH);
  }

  /// Whether a batch can be read once the heap is not short.
  boolean fitsLater(int batchBytes) {
    return batchBytes <= Share.LARGE_BATCH.of(budget.heapBytes());
  }

  /// The reservation for a batch of dead letters until its size is known: half of their memory.
  long newLettersBytes() {
    return heap.usualBytesMax() / 16;
  }

  boolean isFull() {
    return freeBytes() <= 0;
  }

  /// Whether a response that has records may grow to this size.
  boolean allows(long responseBytes) {
    return responseBytes * FREE_BYTES_PER_RESPONSE_BYTE <= freeBytes();
  }

  /// Has these fetches checked once the memory is no longer full.
  void await(Waiters waiters) {
    waiting.add(waiters);
  }

  void hold(long bytes) {
    heap.add(bytes);
  }

  void release(long bytes) {
    heap.add(-bytes);

    while (!isFull() && !waiting.isEmpty()) {
      waiting.removeFirst().check();
    }
  }

  /// The queues have the other three eighths.
  private long freeBytes() {
    return heap.bytesMax() / 8 * 5 - heap.bytes();
  }
}
