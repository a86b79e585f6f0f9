package barnabas.copy.topic;

import barnabas.client.Murmur2;
import barnabas.copy.topic.SourceReader.Entry;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// The rule that gives a copied record its partition. Records without a key follow [#SOURCE].
public enum Placement {
  /// The source's partition, modulo the target's partitions.
  SOURCE,
  /// The hash of Kafka's Java client.
  MURMUR2,
  /// The default hash of librdkafka.
  CRC32;

  /// The hash that explains the partitions of all these records. librdkafka does not hash an empty
  /// key.
  static Optional<Placement> of(Stream<Entry> sample, int partitions) {
    Set<Placement> hashes = EnumSet.of(MURMUR2, CRC32);
    sample
        .filter(each -> each.record().key() instanceof ByteBuffer key && key.hasRemaining())
        .forEach(
            each -> hashes.removeIf(hash -> hash.partition(each, partitions) != each.partition()));
    return hashes.stream().findFirst();
  }

  int partition(Entry entry, int partitions) {
    if (this == SOURCE || !(entry.record().key() instanceof ByteBuffer key)) {
      return entry.partition() % partitions;
    } else if (this == MURMUR2) {
      return Murmur2.partition(key, partitions);
    }
    var checksum = new CRC32();
    checksum.update(key.duplicate());
    return (int) (checksum.getValue() % partitions);
  }
}
