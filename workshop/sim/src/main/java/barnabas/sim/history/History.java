package barnabas.sim.history;

import barnabas.client.TopicPartition;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import barnabas.sim.check.Change;
import barnabas.sim.check.Checker;
import barnabas.sim.check.ClusterSnapshot;
import barnabas.sim.check.Exchange;
import barnabas.sim.check.SentRecord;
import barnabas.sim.check.Topics;
import barnabas.sim.check.TransactionModel;
import barnabas.sim.loss.Losses;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// Receives the observations of a simulation's clients and forwards each to all checkers. Owned by
/// the simulation.
public final class History {
  /// The interval, in records, between tombstones in compacted topics.
  private static final int TOMBSTONE_EVERY = 6;

  private final Topics topics;
  private final Losses losses;
  private final List<Checker> checkers;
  private final List<SentRecord> sent = new ArrayList<>();
  private long acknowledged;
  private long acknowledgedBatches;
  private long read;

  public History(Topics topics, List<Checker> checkers) {
    this(topics, new Losses(), checkers);
  }

  public History(Topics topics, Losses losses, List<Checker> checkers) {
    this.losses = losses;
    this.topics = topics;
    this.checkers = List.copyOf(checkers);
  }

  public Losses losses() {
    return losses;
  }

  public Topics topics() {
    return topics;
  }

  /// Enters a record that a producer is about to take.
  public SentRecord send(String session, boolean idempotent, String topic) {
    SentRecord record = made(session, idempotent, topic);
    sent.add(record);
    topics.holds().sent(record);
    checkers.forEach(checker -> checker.sent(record));
    return record;
  }

  /// The same inside a transaction.
  public SentRecord send(String session, TransactionModel transaction, String topic) {
    topics.of(topic).takeTransactions();
    SentRecord record = send(session, true, topic);
    checkers.forEach(checker -> checker.wrote(transaction, record));
    return record;
  }

  public void derived(String group, long inputId, SentRecord output, int cents) {
    checkers.forEach(checker -> checker.derived(group, inputId, output, cents));
  }

  /// A producer's commit was acknowledged.
  public void committed(TransactionModel transaction) {
    transaction.become(TransactionModel.State.COMMITTED);
    transaction
        .written()
        .forEach(each -> acknowledged(each.record(), each.partition(), each.offset()));
  }

  /// The topic that a record was sent to; null if it is none of ours.
  public @Nullable String topicOf(Record record) {
    long id = Values.isOurs(record) ? Values.id(record, "a record") : -1;
    return id < 0 || id >= sent.size() ? null : sent.get((int) id).topic();
  }

  private SentRecord made(String session, boolean idempotent, String topic) {
    long id = sent.size();
    return topics.of(topic).compacted()
        ? new SentRecord(id, session, idempotent, topic, Values.key(id), id % TOMBSTONE_EVERY == 0)
        : new SentRecord(id, session, idempotent, topic);
  }

  public void acknowledged(SentRecord record, TopicPartition partition, long offset) {
    acknowledged++;
    checkers.forEach(checker -> checker.acknowledged(record, partition, offset));
  }

  /// A Produce response acknowledged a batch.
  public void batchAcknowledged() {
    acknowledgedBatches++;
  }

  public void began(String reader, TopicPartition partition) {
    checkers.forEach(checker -> checker.began(reader, partition));
  }

  public void read(String reader, TopicPartition partition, long offset, long id) {
    read++;
    checkers.forEach(checker -> checker.read(reader, partition, offset, id));
  }

  public void uploaded(TopicPartition partition, RecordBatch batch) {
    checkers.forEach(checker -> checker.uploaded(partition, batch));
  }

  public void delivered(String worker, TopicPartition partition, long offset, long id) {
    checkers.forEach(checker -> checker.delivered(worker, partition, offset, id));
  }

  public void took(
      String client, String group, SortedSet<TopicPartition> partitions, long nowNanos) {
    checkers.forEach(checker -> checker.took(client, group, partitions, nowNanos));
  }

  public void letGo(String client, String group, SortedSet<TopicPartition> partitions) {
    checkers.forEach(checker -> checker.letGo(client, group, partitions));
  }

  public void consumed(String group, long id) {
    checkers.forEach(checker -> checker.consumed(group, id));
  }

  public void caughtUp(String group, List<String> subscribed) {
    checkers.forEach(checker -> checker.caughtUp(group, subscribed));
  }

  public void requested(long connection, int correlationId) {
    checkers.forEach(checker -> checker.requested(connection, correlationId));
  }

  public void answered(long connection, int correlationId) {
    checkers.forEach(checker -> checker.answered(connection, correlationId));
  }

  public void exchanged(Exchange exchange) {
    checkers.forEach(checker -> checker.exchanged(exchange));
  }

  public void changed(Change change) {
    checkers.forEach(checker -> checker.changed(change));
  }

  public void ended(ClusterSnapshot inventory) {
    checkers.forEach(checker -> checker.ended(inventory));
  }

  public void restarted(String how, ClusterSnapshot before, ClusterSnapshot after) {
    checkers.forEach(checker -> checker.restarted(how, before, after));
  }

  public long recordsSent() {
    return sent.size();
  }

  public long recordsAcknowledged() {
    return acknowledged;
  }

  public long batchesAcknowledged() {
    return acknowledgedBatches;
  }

  public long recordsRead() {
    return read;
  }
}
