package barnabas.replica.tier;

import barnabas.log.retention.TrustedClock;
import barnabas.replica.common.LocalReplica;
import barnabas.replica.remote.RemotePrefix;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.RemoteStorage;

/// The components that one loop's tiered partitions share. Used on that loop.
record TierContext(
    Loop loop,
    TierHost host,
    Tiering.Table table,
    TrustedClock clock,
    IndexCache indexes,
    PointerRequests requests) {
  long nowMs() {
    return clock.wallMs(loop.wallMs(), loop.nanos());
  }

  RemotePrefix prefix(LocalReplica replica) {
    return new RemotePrefix(host.image().clusterId(), replica.id());
  }

  <T> void run(RemoteStorage.Pool pool, RemoteStorage.Task<T> task, Outcome<T> outcome) {
    host.storage().run(loop, pool, task, outcome);
  }
}
