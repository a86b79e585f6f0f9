package barnabas.replica.tier;

import barnabas.replica.common.LocalReplica;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells the health whose lookups of a timestamp or an epoch in remote storage keep failing.
final class LookupOutages {
  /// Stands for the timestamp of a lookup that reads only the manifest.
  static final long MANIFEST = Long.MIN_VALUE;

  private final Loop loop;
  private final Map<LocalReplica, Failed> byLeader = new HashMap<>();

  LookupOutages(Loop loop) {
    this.loop = loop;
  }

  /// Wraps the outcome of a lookup that starts now. Only a success for the timestamp that failed
  /// last ends an outage, because other timestamps may lie in other objects.
  <T> Outcome<T> watch(LocalReplica leader, long timestampMs, Outcome<T> lookup) {
    long startNanos = loop.nanos();
    return Outcome.of(
        result -> {
          if (byLeader.get(leader) instanceof Failed last && last.timestampMs == timestampMs) {
            forget(leader);
          }
          lookup.done(result);
        },
        cause -> {
          if (leader.isLeading()) {
            ReadOutage before = byLeader.get(leader) instanceof Failed last ? last.outage : null;
            byLeader.put(
                leader,
                new Failed(timestampMs, ReadOutage.after(before, cause, startNanos, loop.nanos())));
          }
          lookup.failed(cause);
        });
  }

  @Nullable String lastingFailure(LocalReplica leader) {
    return byLeader.get(leader) instanceof Failed last && last.outage.isLasting(loop.nanos())
        ? last.outage.cause()
        : null;
  }

  void forget(LocalReplica leader) {
    byLeader.remove(leader);
  }

  private record Failed(long timestampMs, ReadOutage outage) {}
}
