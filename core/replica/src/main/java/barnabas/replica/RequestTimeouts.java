package barnabas.replica;

import barnabas.world.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Times out the waiting requests of one loop's replicas. Visits only replicas with such requests,
/// and has no timer while there are none. Owned by that loop.
final class RequestTimeouts {
  private static final long INTERVAL_MS = 500;

  private final Loop loop;
  private final Set<Waiting> waiting = new LinkedHashSet<>();

  /// A replica with waiting requests.
  interface Waiting {
    /// Fails the requests that have timed out, and returns whether others still wait.
    boolean refuseOverdue(long nowNanos);
  }

  RequestTimeouts(Loop loop) {
    this.loop = loop;
  }

  /// Includes a replica in the next check.
  void watch(Waiting replica) {
    if (waiting.isEmpty()) {
      loop.after(INTERVAL_MS, this::check);
    }
    waiting.add(replica);
  }

  private void check() {
    long nowNanos = loop.nanos();
    List<Waiting> due = List.copyOf(waiting);
    waiting.clear();
    for (Waiting replica : due) {
      if (replica.refuseOverdue(nowNanos)) {
        watch(replica);
      }
    }
  }
}
