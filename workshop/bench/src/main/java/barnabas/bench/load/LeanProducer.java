package barnabas.bench.load;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A producer that sends prebuilt batches with acks=all in the background, and follows changes of
/// leaders. Each partition has its own keys. Owned by its creator.
public final class LeanProducer implements AutoCloseable {

  /// The shape of the load.
  ///
  /// @param connectionsEach to each node
  /// @param records in a batch
  /// @param bytesPerSecond over all connections; infinite for no limit
  public record Shape(
      int partitions, int connectionsEach, int records, int valueBytes, double bytesPerSecond) {}

  private final String topic;
  private final Shape shape;
  private final List<MemoryRecords> batches;
  private final long beganNanos = System.nanoTime();
  private final AtomicLong sentBytes = new AtomicLong();
  private final AtomicLong acknowledgedBatches = new AtomicLong();
  private final AtomicLongArray endOffsets;
  private final LeaderConnections connections;

  public LeanProducer(List<InetSocketAddress> nodes, String topic, Shape shape) {
    this.topic = topic;
    this.shape = shape;
    this.batches =
        IntStream.range(0, shape.partitions)
            .mapToObj(i -> Requests.keyedBatch(i * shape.records, shape.records, shape.valueBytes))
            .toList();
    this.endOffsets = new AtomicLongArray(shape.partitions);
    this.connections = new LeaderConnections(nodes, shape.connectionsEach, topic, Produce::new);
  }

  /// From now on, retries after lost connections and retriable errors.
  public void expectFaults() {
    connections.expectFaults();
  }

  /// The number of acknowledged records.
  public long records() {
    connections.requireNoFailure();
    return acknowledgedBatches.get() * shape.records;
  }

  /// The size of the acknowledged batches.
  public long bytes() {
    return records() / shape.records * batches.getFirst().sizeInBytes();
  }

  /// By partition, the offset after the last acknowledged record; 0 if there is none yet.
  public long[] endOffsets() {
    connections.requireNoFailure();
    return IntStream.range(0, shape.partitions).mapToLong(endOffsets::get).toArray();
  }

  @Override
  public void close() {
    connections.close();
  }

  /// The produce requests of one connection.
  private final class Produce implements LeaderConnections.Exchange {
    private List<Integer> partitions = List.of();
    private ByteBuffer request = ByteBuffer.allocate(0);

    @Override
    public ByteBuffer request(List<Integer> led) {
      if (!led.equals(partitions)) {
        partitions = led;
        request = Requests.produce(topic, led, batches::get);
      }
      double dueSeconds = sentBytes.getAndAdd(request.limit()) / shape.bytesPerSecond;
      LockSupport.parkNanos(beganNanos + (long) (dueSeconds * 1e9) - System.nanoTime());
      return request;
    }

    @Override
    public void accept(ByteBuffer response) {
      short version = Requests.PRODUCE_VERSION;
      var data =
          new ProduceResponseData(Responses.body(response, ApiKeys.PRODUCE, version), version);
      Errors error = Errors.NONE;
      for (var each : data.responses().iterator().next().partitionResponses()) {
        if (each.errorCode() == 0) {
          acknowledgedBatches.incrementAndGet();
          endOffsets.accumulateAndGet(each.index(), each.baseOffset() + shape.records, Math::max);
        } else {
          error = Errors.forCode(each.errorCode());
        }
      }
      error.maybeThrow();
    }
  }
}
