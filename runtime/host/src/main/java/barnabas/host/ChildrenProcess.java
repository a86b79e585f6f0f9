package barnabas.host;

import barnabas.broker.shard.NodeProcess;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import barnabas.wire.DescribeNodeResponse.SqlServer;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import org.jspecify.annotations.Nullable;

/// A node's process, which also tells of the processes that it has started.
record ChildrenProcess(NodeProcess process, ConnectSwitch connect, SqlSwitch sql)
    implements NodeProcess {
  @Override
  public String release() {
    return process.release();
  }

  @Override
  public long startedMs() {
    return process.startedMs();
  }

  @Override
  public @Nullable ConnectWorker connectWorker(String listener) {
    return connect.status(listener);
  }

  @Override
  public @Nullable SqlServer sqlServer(String listener) {
    return sql.status(listener);
  }

  @Override
  public void checkRestart(Loop asking, Outcome<Successor> outcome) {
    process.checkRestart(asking, outcome);
  }
}
