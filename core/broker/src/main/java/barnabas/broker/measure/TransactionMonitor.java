package barnabas.broker.measure;

import barnabas.broker.coordination.Coordinators;
import barnabas.broker.measure.BlockingTransaction.Hold;
import barnabas.broker.measure.BlockingTransaction.Start;
import barnabas.broker.peer.FindHolders;
import barnabas.broker.peer.HoldersFound;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.transaction.TransactionSnapshot;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Topic;
import barnabas.replica.Partition;
import barnabas.replica.model.OpenTransaction;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the transactions that block `read_committed` consumers, and their producers. Owned by the
/// first loop of its node.
public final class TransactionMonitor {
  /// The manual names this logger.
  private static final Logger LOG =
      LoggerFactory.getLogger("barnabas.broker.measure.TransactionWatch");

  /// The most producers that one poll asks the coordinators about.
  private static final int PRODUCERS_MAX = 10_000;

  private final Shard asking;
  private final List<Coordinators> coordinators;
  private final MonitorQueries inquiries;
  private final TransactionWarnings warnings = new TransactionWarnings(LOG::warn, LOG::info);

  TransactionMonitor(Shard asking, List<Coordinators> coordinators, MonitorQueries inquiries) {
    this.asking = asking;
    this.coordinators = List.copyOf(coordinators);
    this.inquiries = inquiries;
  }

  /// Polls now.
  public void poll(Consumer<TransactionReport> report) {
    Topic state = asking.image().topic(InternalTopic.TRANSACTION_STATE.topicName());
    // The transactions that are open in a copy have their coordinators in the source.
    if (state == null || asking.settings().standby().role().isCopy()) {
      report.accept(TransactionReport.NONE);
      return;
    }
    MonitorQueries.askLoops(
        asking,
        shard -> coordinators.get(shard.number()).snapshotTransactions(),
        surveys ->
            askPartitions(
                holds -> explain(state, TransactionSnapshot.sum(surveys), holds, report)));
  }

  /// Logs the changes in a report.
  void warn(TransactionReport report) {
    warnings.judge(report.blocking(), asking.loop().wallMs());
  }

  /// Finds the holders, if any transaction blocks. Partitions are asked again after the
  /// coordinators: else a transaction that ends in between would seem to hang.
  private void explain(
      Topic state,
      TransactionSnapshot coordinated,
      List<Hold> holds,
      Consumer<TransactionReport> report) {
    if (holds.stream().allMatch(hold -> hold.openMs() < TransactionReport.BLOCKING_MS)) {
      report.accept(TransactionReport.of(coordinated, holds, _ -> BlockingTransaction.UNKNOWN));
      return;
    }
    List<Long> oldest =
        holds.stream()
            .sorted(Comparator.comparingLong(Hold::openMs).reversed())
            .map(Hold::producerId)
            .distinct()
            .limit(PRODUCERS_MAX)
            .toList();
    askCoordinators(
        state,
        new FindHolders(oldest),
        holders ->
            askPartitions(
                still -> report.accept(TransactionReport.of(coordinated, still, holders::of))));
  }

  private void askCoordinators(Topic state, FindHolders wanted, Consumer<BlockingProducers> done) {
    ResultCollector.<Integer, HoldersFound>all(
        state.partitions().stream().map(PartitionState::leader).distinct().toList(),
        (broker, answer) ->
            inquiries.ask(
                broker,
                wanted,
                HoldersFound.class,
                answer,
                () -> answer.accept(HoldersFound.DEFAULT)),
        all ->
            done.accept(
                new BlockingProducers(
                    wanted,
                    BlockingProducers.sum(all),
                    state.partitions().size(),
                    asking.loop().wallMs())));
  }

  private void askPartitions(Consumer<List<Hold>> done) {
    MonitorQueries.scanLoops(
        asking,
        TransactionMonitor::holds,
        all -> done.accept(all.stream().flatMap(List::stream).toList()));
  }

  private static void holds(Shard shard, Consumer<List<Hold>> done) {
    List<Hold> holds = new ArrayList<>();
    Slices.visitPartitions(
        shard, partition -> addHolds(partition, holds), () -> done.accept(holds));
  }

  private static void addHolds(Partition partition, List<Hold> holds) {
    for (OpenTransaction open : partition.openTransactions()) {
      Start start = new Start(partition.topic(), partition.id().partition(), open.firstOffset());
      long records = Math.max(0, partition.highWatermark() - open.firstOffset());
      holds.add(new Hold(open.producerId(), start, records, open.openMs()));
    }
  }
}
