package barnabas.chaos.volume;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/// The shape of a topic's traffic, and the content of its records. Each batch has one record.
enum Load {
  /// Saturates a volume, so that the records stay in the journal.
  BULK(48, 15 << 10),
  /// The same with one replica, so that no other node can repair a loss.
  BULK_UNREPLICATED(48, 15 << 10),
  /// Small batches on many partitions.
  WIDE(100, 3 << 10),
  /// Too little to saturate a volume, so that journal writes overlap.
  LIGHT(2, 200);

  private static final byte[] RANDOM = new byte[16 << 20];

  static {
    new SplittableRandom(1).nextBytes(RANDOM);
  }

  final int partitions;
  final int valueBytes;

  Load(int partitions, int valueBytes) {
    this.partitions = partitions;
    this.valueBytes = valueBytes;
  }

  List<TopicPartition> topicPartitions() {
    return IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(name(), i)).toList();
  }

  byte[] value(int partition, long offset) {
    long id = (long) ordinal() << 56 | (long) partition << 40 | offset;
    int from = new SplittableRandom(id).nextInt(RANDOM.length - valueBytes);
    return ByteBuffer.allocate(valueBytes).put(RANDOM, from, valueBytes).putLong(0, id).array();
  }
}
