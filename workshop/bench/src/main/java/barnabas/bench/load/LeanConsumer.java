package barnabas.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A consumer that reads all partitions of a topic in order, in the background, and follows changes
/// of leaders. It decodes only the batches' headers, and checks that no offset is skipped. Owned by
/// its creator.
public final class LeanConsumer implements AutoCloseable {
  /// As `max.partition.fetch.bytes` of Kafka's consumer.
  private static final int PARTITION_BYTES_MAX = 1 << 20;

  private static final long POLL_NANOS = 5_000_000;
  private static final double STALL_SECONDS_MAX = 60;

  private final String topic;
  private final IntPredicate assigned;
  private final AtomicLongArray offsets;
  private final AtomicLong bytes = new AtomicLong();
  private final LeaderConnections connections;

  /// @param startOffsets by partition
  public LeanConsumer(List<InetSocketAddress> nodes, String topic, long[] startOffsets) {
    this(nodes, topic, startOffsets, _ -> true);
  }

  /// The same for only some of the partitions.
  public LeanConsumer(
      List<InetSocketAddress> nodes, String topic, long[] startOffsets, IntPredicate assigned) {
    this.assigned = assigned;
    this.topic = topic;
    this.offsets = new AtomicLongArray(startOffsets);
    this.connections = new LeaderConnections(nodes, 1, topic, Fetch::new);
  }

  /// From now on, retries after lost connections and retriable errors.
  public void expectFaults() {
    connections.expectFaults();
  }

  /// The size of the whole batches that were read.
  public long bytes() {
    connections.requireNoFailure();
    return bytes.get();
  }

  /// By partition, the next offset to read.
  public long[] offsets() {
    connections.requireNoFailure();
    return IntStream.range(0, offsets.length()).mapToLong(offsets::get).toArray();
  }

  /// Waits until each partition is read up to its given offset.
  public void await(long[] endOffsets) throws IOException {
    long progressNanos = System.nanoTime();
    while (IntStream.range(0, endOffsets.length)
        .filter(assigned)
        .anyMatch(i -> offsets.get(i) < endOffsets[i])) {
      long before = bytes();
      LockSupport.parkNanos(POLL_NANOS);
      if (bytes() > before) {
        progressNanos = System.nanoTime();
      } else if (System.nanoTime() - progressNanos > STALL_SECONDS_MAX * 1e9) {
        throw new IOException("acknowledged records do not reach the consumer");
      }
    }
  }

  @Override
  public void close() {
    connections.close();
  }

  /// The fetch requests of one connection.
  private final class Fetch implements LeaderConnections.Exchange {
    @Override
    public ByteBuffer request(List<Integer> led) {
      return Requests.fetch(
          topic, led.stream().filter(assigned::test).toList(), offsets::get, PARTITION_BYTES_MAX);
    }

    @Override
    public void accept(ByteBuffer response) {
      short version = Requests.FETCH_VERSION;
      var data = new FetchResponseData(Responses.body(response, ApiKeys.FETCH, version), version);
      Errors error = Errors.forCode(data.errorCode());
      for (var fetched : data.responses()) {
        for (var each : fetched.partitions()) {
          if (each.errorCode() != 0) {
            error = Errors.forCode(each.errorCode());
          } else if (each.records() instanceof MemoryRecords records) {
            advance(each.partitionIndex(), records);
          }
        }
      }
      error.maybeThrow();
    }

    private void advance(int partition, MemoryRecords records) {
      for (var batch : records.batches()) {
        // After a change of leader, two connections may have fetched the same batch.
        long next = offsets.compareAndExchange(partition, batch.baseOffset(), batch.nextOffset());
        if (next == batch.baseOffset()) {
          bytes.addAndGet(batch.sizeInBytes());
        } else if (next < batch.baseOffset()) {
          throw new IllegalStateException(
              "partition %d skips from offset %d to %d"
                  .formatted(partition, next, batch.baseOffset()));
        }
      }
    }
  }
}
