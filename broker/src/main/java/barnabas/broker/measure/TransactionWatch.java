package barnabas.broker.measure;

import barnabas.broker.Answers;
import barnabas.broker.Coordinators;
import barnabas.broker.Shard;
import barnabas.broker.measure.BlockingTransaction.Hold;
import barnabas.broker.measure.BlockingTransaction.Start;
import barnabas.coordinator.transaction.TransactionSurvey;
import barnabas.metadata.TopicNames;
import barnabas.replica.OpenTransaction;
import barnabas.replica.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the transactions that hold readers back, and who holds them. Owned by the first loop of
/// its node.
public final class TransactionWatch {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionWatch.class);

  private final Shard asking;
  private final List<Coordinators> coordinators;
  private final TransactionWarnings warnings = new TransactionWarnings(LOG::warn, LOG::info);

  TransactionWatch(Shard asking, List<Coordinators> coordinators) {
    this.asking = asking;
    this.coordinators = List.copyOf(coordinators);
  }

  /// Looks now. Coordinators are asked before partitions: the other way round, a transaction that
  /// ends in between would seem to hang.
  public void look(Consumer<TransactionReport> report) {
    if (asking.image().topic(TopicNames.TRANSACTION_STATE) == null) {
      report.accept(TransactionReport.NONE);
      return;
    }
    askAll(
        shard -> coordinators.get(shard.number()).surveyTransactions(),
        surveys -> askPartitions(TransactionSurvey.sum(surveys), report));
  }

  /// Says in the log what is new in a report.
  void warn(TransactionReport report) {
    warnings.judge(report.blocking(), asking.loop().wallMs());
  }

  private void askPartitions(TransactionSurvey coordinated, Consumer<TransactionReport> report) {
    askAll(
        TransactionWatch::holds,
        all -> {
          List<Hold> holds = all.stream().flatMap(List::stream).toList();
          report.accept(TransactionReport.of(coordinated, holds, asking.loop().wallMs()));
        });
  }

  private <A> void askAll(Function<Shard, A> question, Consumer<List<A>> done) {
    Answers.<Shard, A>all(
        asking.shards(),
        (shard, answer) ->
            asking.look(
                shard,
                () -> {
                  A found = question.apply(shard);
                  shard.look(asking, () -> answer.accept(found));
                }),
        done);
  }

  private static List<Hold> holds(Shard shard) {
    List<Hold> holds = new ArrayList<>();
    for (Partition partition : shard.partitions().all()) {
      for (OpenTransaction open : partition.openTransactions()) {
        Start start = new Start(partition.topic(), partition.id().partition(), open.firstOffset());
        long records = Math.max(0, partition.highWatermark() - open.firstOffset());
        holds.add(new Hold(open.producerId(), start, records, open.openMs()));
      }
    }
    return holds;
  }
}
