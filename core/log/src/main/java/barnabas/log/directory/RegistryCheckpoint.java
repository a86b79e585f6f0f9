package barnabas.log.directory;

import barnabas.log.PartitionLog;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogId;
import barnabas.log.readiness.Need;
import barnabas.world.Outcome;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Prepares the changed logs of a [LogRegistry] for a checkpoint, a few at a time. Logs may leave
/// and rejoin the registry meanwhile. Owned by the registry's loop.
final class RegistryCheckpoint {
  /// Many logs get more snapshots at a time, since a start scans all that was appended meanwhile.
  private static final int LOGS_PER_SNAPSHOT = 16;

  private static final int AT_ONCE_MAX = 32;

  private final LogRegistry registry;
  private final ArrayDeque<PartitionLog> left;
  private final int atOnce;
  private final Consumer<Map<LogId, Checkpoint.Entry>> done;
  private final Set<LogId> taken = new HashSet<>();
  private int underWay;
  private boolean advancing;
  private boolean ended;

  RegistryCheckpoint(
      LogRegistry registry,
      ArrayDeque<PartitionLog> left,
      int atOnce,
      Consumer<Map<LogId, Checkpoint.Entry>> captured) {
    this.registry = registry;
    this.left = left;
    this.atOnce = Math.max(atOnce, Math.min(left.size() / LOGS_PER_SNAPSHOT, AT_ONCE_MAX));
    this.done = captured;
  }

  /// Leaves out the logs that [postpone][barnabas.log.CheckpointSnapshots#postpone] their
  /// snapshots, and returns whether there are any.
  boolean postponeSome() {
    return left.removeIf(log -> log.segmented().snapshots().postpone() && taken.add(log.id()));
  }

  void advance() {
    if (advancing || ended || registry.offline() != null) {
      return;
    }
    advancing = true;
    while (underWay < atOnce && !left.isEmpty()) {
      PartitionLog log = left.removeFirst();
      if (registry.find(log.id()) == log && log.isReady(Need.FILES)) {
        underWay++;
        log.segmented().snapshots().take(Outcome.of(_ -> took(log), registry::failed));
      }
    }
    advancing = false;
    if (underWay == 0 && left.isEmpty()) {
      ended = true;
      done.accept(entries());
    }
  }

  private void took(PartitionLog log) {
    underWay--;
    taken.add(log.id());
    advance();
  }

  /// Asks the logs that are there now: an earlier answer may be that of an earlier folder.
  private Map<LogId, Checkpoint.Entry> entries() {
    Map<LogId, Checkpoint.Entry> entries = new TreeMap<>();
    for (PartitionLog log : registry.logs()) {
      if (log.isReplicated() || log.purgedOffset() > 0 || taken.contains(log.id())) {
        entries.put(log.id(), log.segmented().snapshots().nextEntry());
      }
    }
    return entries;
  }
}
