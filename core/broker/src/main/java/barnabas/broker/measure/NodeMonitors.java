package barnabas.broker.measure;

import barnabas.broker.coordination.Coordinators;
import barnabas.broker.shard.Shard;
import barnabas.world.Loop;
import java.util.List;
import java.util.function.Consumer;

/// Runs a node's periodic monitors of consumer lag, transactions and holds. The first two share one
/// timer, so that an idle node wakes up only once. Owned by the first loop of its node.
public final class NodeMonitors {
  static final long POLL_MS = 30_000;

  /// While a transaction is older than this, transactions are polled at this interval.
  private static final long DETAILED_CHECK_MS = 5_000;

  private final Shard shard;
  private final Loop loop;
  private final LagMonitor lag;
  private final TransactionMonitor transactions;
  private final HoldPoller holds;
  private Consumer<LagReport> afterPoll = _ -> {};
  private boolean detailedCheckIsDue;
  private boolean stopped;

  /// @param shard the first one
  /// @param coordinators those of each loop
  public NodeMonitors(Shard shard, List<Coordinators> coordinators) {
    this.shard = shard;
    this.loop = shard.loop();
    MonitorQueries inquiries = new MonitorQueries(shard, coordinators);
    this.lag = new LagMonitor(shard, coordinators, inquiries);
    this.transactions = new TransactionMonitor(shard, coordinators, inquiries);
    this.holds = new HoldPoller(shard, coordinators.getFirst(), inquiries, lag, this::isStopped);
  }

  public LagMonitor lag() {
    return lag;
  }

  public TransactionMonitor transactions() {
    return transactions;
  }

  /// Sets the receiver of the regular lag polls. To be called before the start.
  public void afterRegularPoll(Consumer<LagReport> receiver) {
    afterPoll = receiver;
  }

  public boolean isStopped() {
    return stopped;
  }

  /// Starts polling.
  public void start() {
    holds.start();
    loop.after(POLL_MS, this::tick);
  }

  /// Stops polling.
  public void stop() {
    stopped = true;
  }

  private void tick() {
    if (!stopped) {
      shard.shards().forEach(each -> shard.send(each, each::countPartitionHeap));
      lag.poll(afterPoll);
      transactions.poll(this::found);
      loop.after(POLL_MS, this::tick);
    }
  }

  private void found(TransactionReport report) {
    if (stopped) {
      return;
    }
    transactions.warn(report);
    report.blocking().stream()
        .filter(BlockingTransaction::hangs)
        .forEach(each -> shard.problems().report(each.problem(), DETAILED_CHECK_MS));
    if (report.oldestMs() >= DETAILED_CHECK_MS && !detailedCheckIsDue) {
      detailedCheckIsDue = true;
      loop.after(DETAILED_CHECK_MS, this::checkInDetail);
    }
  }

  private void checkInDetail() {
    detailedCheckIsDue = false;
    if (!stopped) {
      transactions.poll(this::found);
    }
  }
}
