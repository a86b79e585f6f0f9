package barnabas.sim.stock;

import barnabas.client.Delivery;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.client.TopicPartition;
import barnabas.record.BatchBuilder;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A producer's batch with the state of its retries. Owned by its [PartitionQueue].
final class Batch {
  static final int NO_SEQUENCE = -1;

  final TopicPartition partition;
  final long createdMs;
  int sequence = NO_SEQUENCE;
  short epoch;
  int attempts;
  long notBeforeMs;

  /// The broker that has it in flight, or [Brokers#NO_LEADER].
  int brokerId = Brokers.NO_LEADER;

  /// Whether an attempt ended without an answer that excludes an append.
  boolean possiblyStored;

  /// Whether it has got a new epoch and sequence since its last attempt.
  boolean renumbered;

  private final BatchBuilder builder;
  private final List<Delivery> deliveries = new ArrayList<>();
  private @Nullable RecordBatch built;

  Batch(TopicPartition partition, long nowMs, ProducerSettings settings) {
    this.partition = partition;
    this.createdMs = nowMs;
    this.notBeforeMs = nowMs + settings.lingerMs();
    this.builder = new BatchBuilder().compression(settings.compression());
  }

  boolean isOpen(int batchBytes) {
    return built == null && builder.sizeInBytes() < batchBytes;
  }

  boolean isInFlight() {
    return brokerId != Brokers.NO_LEADER;
  }

  int count() {
    return deliveries.size();
  }

  void append(ProducerRecord record, long timestampMs, Delivery delivery) {
    builder.append(timestampMs, record.key(), record.value(), record.headers());
    deliveries.add(delivery);
  }

  /// A copy of its bytes, with its present epoch and sequence if it has any.
  ByteBuffer encode(long producerId) {
    if (built == null) {
      built = builder.build();
    }
    if (sequence != NO_SEQUENCE) {
      built.stampProducer(producerId, epoch, sequence);
    }
    return ByteBuffer.allocate(built.sizeInBytes()).put(built.bytes().duplicate()).flip();
  }

  void delivered(long baseOffset) {
    for (int i = 0; i < deliveries.size(); i++) {
      deliveries.get(i).delivered(partition, baseOffset < 0 ? baseOffset : baseOffset + i);
    }
  }

  void failed(ErrorCode code) {
    deliveries.forEach(delivery -> delivery.failed(code, "after " + attempts + " attempts"));
  }

  @Override
  public String toString() {
    return "the batch of %s with epoch %d and sequence %d".formatted(partition, epoch, sequence);
  }
}
