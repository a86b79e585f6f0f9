package barnabas.sim.check;

import barnabas.client.TopicPartition;
import barnabas.wire.OffsetFetchRequest;
import barnabas.wire.OffsetFetchResponse;
import barnabas.wire.OffsetFetchResponse.OffsetFetchResponseGroup;
import barnabas.wire.OffsetFetchResponse.OffsetFetchResponsePartitions;
import barnabas.wire.OffsetFetchResponse.OffsetFetchResponseTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Checks that an offset sent in a transaction takes effect if and only if the transaction commits.
/// Also checks that no stable offset is returned while a transaction that will commit holds a later
/// one (KIP-447). Applies to groups whose offsets only increase and come only from transactions.
public final class OffsetsGoWithRecords implements Checker {
  private static final String PROMISE = "offsets count with their transaction";
  private static final long NONE = -1;

  private final Topics topics;
  private final Outcomes outcomes = new Outcomes();
  private final List<Told> told = new ArrayList<>();

  public OffsetsGoWithRecords(Topics topics) {
    this.topics = topics;
  }

  @Override
  public void wrote(TransactionFacts transaction, SentRecord record) {
    outcomes.wrote(transaction, record);
  }

  @Override
  public void read(String reader, TopicPartition partition, long offset, long id) {
    outcomes.see(id);
  }

  @Override
  public void exchanged(Exchange exchange) {
    if (exchange.request() instanceof OffsetFetchRequest request
        && exchange.response() instanceof OffsetFetchResponse response) {
      long stableNanos = request.requireStable() ? exchange.sentNanos() : NONE;
      for (OffsetFetchResponseGroup group : response.groups()) {
        for (OffsetFetchResponseTopics topic : group.topics()) {
          for (OffsetFetchResponsePartitions p : topic.partitions()) {
            if (group.errorCode() == 0 && p.errorCode() == 0) {
              hear(
                  new Told(
                      group.groupId(),
                      new TopicPartition(topic.name(), p.partitionIndex()),
                      p.committedOffset(),
                      stableNanos));
            }
          }
        }
      }
    }
  }

  private void hear(Told answer) {
    told.add(answer);
    requireSource(answer, TransactionFacts::mayHaveCommitted);
  }

  @Override
  public void ended(Inventory inventory) {
    outcomes.see(inventory);
    List<Told> all = new ArrayList<>(told);
    inventory
        .groups()
        .forEach(
            (group, offsets) ->
                offsets.forEach(
                    (partition, offset) ->
                        all.add(new Told(group, partition, offset, Long.MAX_VALUE))));
    for (Told answer : all) {
      requireSource(
          answer,
          source ->
              source.mayHaveCommitted() && Outcomes.missing(source, inventory, topics).isEmpty());
    }
    for (TransactionFacts transaction : outcomes.committed()) {
      for (TransactionFacts.Offset sent : transaction.offsets()) {
        if (inventory.committed(sent.group(), sent.partition()) == NONE) {
          throw new Violation(PROMISE, "%s of %s is gone".formatted(sent, transaction));
        }
        for (Told answer : all) {
          if (answer.leavesOut(sent)) {
            throw new Violation(
                PROMISE, "%s leaves out %s of %s".formatted(answer, sent, transaction));
          }
        }
      }
    }
  }

  /// Several transactions may have sent the same offset: one of them has to count.
  private void requireSource(Told answer, Predicate<TransactionFacts> counts) {
    List<TransactionFacts> sources = new ArrayList<>();
    for (TransactionFacts transaction : outcomes.all()) {
      for (TransactionFacts.Offset sent : transaction.offsets()) {
        if (sent.offset() == answer.offset && answer.concerns(sent)) {
          sources.add(transaction);
        }
      }
    }
    if (!sources.isEmpty() && sources.stream().noneMatch(counts)) {
      throw new Violation(PROMISE, "%s without the records of %s".formatted(answer, sources));
    }
  }

  /// @param stableNanos when it was asked for, or -1 if it did not have to be stable
  private record Told(String group, TopicPartition partition, long offset, long stableNanos) {
    boolean concerns(TransactionFacts.Offset sent) {
      return sent.group().equals(group) && sent.partition().equals(partition);
    }

    boolean leavesOut(TransactionFacts.Offset sent) {
      return sent.heardNanos() <= stableNanos && sent.offset() > offset && concerns(sent);
    }
  }
}
