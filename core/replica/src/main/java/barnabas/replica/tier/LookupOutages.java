package barnabas.replica.tier;

import barnabas.replica.common.LocalReplica;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tells the health whose lookups of a timestamp or an epoch in remote storage keep failing. Each
/// entry of a manifest has its own outage, because a success in one object says nothing about
/// another.
final class LookupOutages {
  /// Stands for the base offset of an entry while a lookup has reached none.
  private static final long MANIFEST = -1;

  private final Loop loop;

  /// By the base offset of the entry.
  private final Map<LocalReplica, SortedMap<Long, ReadOutage>> byLeader = new HashMap<>();

  LookupOutages(Loop loop) {
    this.loop = loop;
  }

  Lookup start(LocalReplica leader) {
    return new Lookup(leader);
  }

  @Nullable String lastingFailure(LocalReplica leader) {
    for (ReadOutage each : byLeader.getOrDefault(leader, Collections.emptySortedMap()).values()) {
      if (each.isLasting(loop.nanos())) {
        return each.cause();
      }
    }
    return null;
  }

  void forget(LocalReplica leader) {
    byLeader.remove(leader);
  }

  void dropForgotten() {
    byLeader.values().forEach(all -> all.values().removeIf(each -> each.isForgotten(loop.nanos())));
    byLeader.values().removeIf(Map::isEmpty);
  }

  /// One client's lookup. It must be told the outcome that the client gets.
  final class Lookup {
    private final LocalReplica leader;
    private final long startNanos = loop.nanos();
    private long entryOffset = MANIFEST;

    private Lookup(LocalReplica leader) {
      this.leader = leader;
    }

    void beginsAt(long baseOffset) {
      entryOffset = baseOffset;
    }

    <T> Outcome<T> watch(Outcome<T> client) {
      return Outcome.of(
          result -> {
            succeeded();
            client.done(result);
          },
          cause -> {
            failed(cause);
            client.failed(cause);
          });
    }

    private void succeeded() {
      if (byLeader.get(leader) instanceof SortedMap<Long, ReadOutage> outages) {
        outages.remove(MANIFEST);
        outages.remove(entryOffset);
      }
    }

    void failed(IOException cause) {
      if (leader.isLeading()) {
        byLeader
            .computeIfAbsent(leader, _ -> new TreeMap<>())
            .compute(
                entryOffset,
                (_, before) -> ReadOutage.after(before, cause, startNanos, loop.nanos()));
      }
    }
  }
}
