package barnabas.coordinator.transaction;

import static barnabas.coordinator.engine.RecordCodec.bytes;

import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.engine.RecordCodec;
import barnabas.coordinator.schema.TransactionLogKey;
import barnabas.coordinator.schema.TransactionLogValue;
import barnabas.wire.Reader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Converts transaction events to and from `__transaction_state` records, in Kafka's formats (see
/// `Transactions.data`).
public final class TransactionRecordCodec implements RecordCodec<TransactionEvent> {
  private static final short KEY_VERSION = 0;
  private static final short VALUE_VERSION = 1;

  /// The transaction.version in which each transaction raises the epoch.
  private static final short RAISING = 2;

  @Override
  public KeyValue encode(TransactionEvent event) {
    Transaction transaction = event.transaction();
    return new KeyValue(
        bytes(KEY_VERSION, new TransactionLogKey(event.transactionalId())),
        transaction == null ? null : bytes(VALUE_VERSION, value(transaction)));
  }

  @Override
  public @Nullable TransactionEvent decode(ByteBuffer key, @Nullable ByteBuffer value) {
    Reader in = new Reader(key.duplicate());
    if (in.int16() != KEY_VERSION) {
      return null;
    }
    String id = TransactionLogKey.read(in, KEY_VERSION).transactionalId();
    return new TransactionEvent(
        id, value == null ? null : transaction(new Reader(value.duplicate())));
  }

  private static TransactionLogValue value(Transaction transaction) {
    var topics =
        PartitionName.byTopic(transaction.partitions(), TransactionLogValue.TopicPartitions::new);
    return new TransactionLogValue(
        transaction.producer().id(),
        transaction.producer().epoch(),
        transaction.timeoutMs(),
        transaction.state().code,
        transaction.state() == TransactionState.EMPTY ? null : topics,
        transaction.updatedMs(),
        transaction.startMs(),
        transaction.previous().id(),
        transaction.nextProducerId(),
        transaction.raisesEpoch() ? RAISING : 0,
        transaction.previous().epoch(),
        transaction.imported().id(),
        transaction.imported().epoch());
  }

  private static Transaction transaction(Reader in) {
    TransactionLogValue read = TransactionLogValue.read(in, in.int16());
    SortedSet<PartitionName> partitions = new TreeSet<>();
    List<TransactionLogValue.TopicPartitions> topics = read.transactionPartitions();
    if (topics != null) {
      for (TransactionLogValue.TopicPartitions topic : topics) {
        topic
            .partitionIds()
            .forEach(index -> partitions.add(new PartitionName(topic.topic(), index)));
      }
    }
    return new Transaction(
        new ProducerIdentity(read.producerId(), read.producerEpoch()),
        read.previousProducerEpoch() < 0
            ? ProducerIdentity.NONE
            : new ProducerIdentity(read.previousProducerId(), read.previousProducerEpoch()),
        read.nextProducerId(),
        read.transactionTimeoutMs(),
        TransactionState.of(read.transactionStatus()),
        List.copyOf(partitions),
        read.transactionStartTimestampMs(),
        read.transactionLastUpdateTimestampMs(),
        read.clientTransactionVersion() >= RAISING,
        read.importedProducerId() < 0
            ? ProducerIdentity.NONE
            : new ProducerIdentity(read.importedProducerId(), read.importedProducerEpoch()));
  }
}
