package barnabas.broker.shard;

import barnabas.log.LogListener;
import barnabas.log.LogSettings;
import barnabas.log.PartitionLog;
import barnabas.log.directory.LogDirectory;
import barnabas.log.directory.LogRegistry;
import barnabas.log.file.LogId;
import barnabas.replica.model.Logs;
import barnabas.wire.Payload;
import barnabas.wire.Uuid;
import barnabas.world.LargeMap;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.Payloads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logs of one loop, over all log directories. Owned by that loop.
///
/// A recovered log is opened in place. A new log goes to the directory that was requested for it,
/// otherwise to one chosen by its id. No log is opened or created while another folder of it may
/// exist: a later start could not tell which one is valid.
public final class ShardLogs implements Logs {
  private static final Logger LOG = LoggerFactory.getLogger(ShardLogs.class);

  private final Loop loop;
  private final List<LogRegistry> registries = new ArrayList<>();
  private final Map<LogRegistry, LogDirectory> directoryOf = new HashMap<>();
  private boolean isFinalized;
  private final LargeMap<LogId, LogRegistry> homeOf = new LargeMap<>();
  private final Map<LogId, LogRegistry> preferred = new LinkedHashMap<>();
  private final Set<LogId> keptOffline = new HashSet<>();
  private final StaleFolders stale = new StaleFolders();
  private Predicate<String> cordoned = _ -> false;
  private @Nullable DirectoryMoves moves;

  public ShardLogs(Loop loop) {
    this.loop = loop;
  }

  /// Adds a directory, with the logs that recovery found there, on whatever loop they belong. All
  /// are added before the first log is opened.
  public void add(LogDirectory directory, LogRegistry registry) {
    registries.add(registry);
    directoryOf.put(registry, directory);
    for (LogId log : directory.logs()) {
      LogRegistry other = homeOf.get(log);
      if (other == null) {
        homeOf.put(log, registry);
      } else {
        boolean ahead = directory.isAheadOf(Objects.requireNonNull(directoryOf.get(other)), log);
        homeOf.put(log, ahead ? registry : other);
        stale.add(log, ahead ? other : registry);
      }
    }
  }

  /// See [LogRegistry#enableUnloading].
  void enableUnloading(int brokerReplicas) {
    registries.forEach(registry -> registry.enableUnloading(brokerReplicas));
  }

  void finalized() {
    if (!isFinalized) {
      isFinalized = true;
      registries.forEach(each -> Objects.requireNonNull(directoryOf.get(each)).finalized());
    }
  }

  /// See `RegistryCompactions.pause`.
  void pauseCompaction(long ms) {
    registries.forEach(registry -> registry.compactions().pause(ms));
  }

  /// Prevents the logs of a missing directory from being recreated empty.
  public void keepOffline(Set<LogId> missing) {
    keptOffline.addAll(missing);
  }

  /// Gives up a log that was found in the directory with that path, and keeps its files.
  ///
  /// @param outcome gets the new name of its folder
  public void setAside(LogId log, String path, Outcome<String> outcome) {
    homeOf.remove(log);
    Objects.requireNonNull(registry(path)).setAside(log, outcome);
  }

  /// Sets the paths of the directories that get no new logs.
  void cordon(Predicate<String> paths) {
    cordoned = paths;
  }

  /// The log registry of the directory with that path; null if there is none.
  @Nullable LogRegistry registry(String path) {
    return registries.stream()
        .filter(each -> each.disk().path().equals(path))
        .findFirst()
        .orElse(null);
  }

  /// The directory of a log; null if it has none.
  @Nullable LogRegistry homeOf(LogId log) {
    return homeOf.get(log);
  }

  /// Whether a log can't be used before the next start.
  boolean isOffline(LogId id) {
    LogRegistry home = homeOf.get(id);
    if (home == null) {
      return keptOffline.contains(id) || stale.isStuck(id);
    }
    PartitionLog log = home.find(id);
    return home.offline() != null || stale.isStuck(id) || (log != null && log.isClosed());
  }

  /// Names the directory for a log that is yet to be created.
  void prefer(LogId log, LogRegistry registry) {
    preferred.put(log, registry);
  }

  void topicDeleted(Uuid topicId) {
    preferred.keySet().removeIf(log -> log.topicId().equals(topicId));
  }

  /// Made at its first use.
  DirectoryMoves moves(Shard shard) {
    loop.requireCurrent();
    if (moves == null) {
      moves = new DirectoryMoves(shard, this);
    }
    return moves;
  }

  void moved(LogId log, LogRegistry target) {
    homeOf.put(log, target);
  }

  /// An offline log may have a second folder, which must be deleted with it.
  void stranded(LogId log, LogRegistry target) {
    stale.add(log, target);
  }

  @Override
  public void open(
      LogId id, LogSettings settings, LogListener listener, Outcome<PartitionLog> outcome) {
    Outcome<PartitionLog> opened =
        Outcome.of(
            log -> {
              outcome.done(log);
              advanceMoves();
            },
            cause -> {
              outcome.failed(cause);
              advanceMoves();
            });
    afterSwitch(
        id,
        () -> {
          LogRegistry home = homeOf.get(id);
          if (home != null && stale.has(id)) {
            LOG.warn(
                "{}: found in two log directories; keeping the complete copy in {}, deleting the other",
                listener.name(id),
                home.disk().path());
          }
          stale.delete(
              id, Outcome.of(_ -> openOnly(id, settings, listener, opened), opened::failed));
        });
  }

  private void openOnly(
      LogId id, LogSettings settings, LogListener listener, Outcome<PartitionLog> outcome) {
    LogRegistry home = homeOf.get(id);
    if (home != null) {
      home.open(id, settings, listener, outcome);
      return;
    }
    if (keptOffline.contains(id)) {
      outcome.failed(new IOException("it was in a log directory that is gone"));
      return;
    }
    LogRegistry picked = pick(id);
    homeOf.put(id, picked);
    picked.create(
        id,
        settings,
        listener,
        Outcome.of(
            log -> {
              preferred.remove(id);
              outcome.done(log);
            },
            cause -> {
              homeOf.remove(id);
              if (picked.offline() != null) {
                stale.add(id, picked);
              }
              outcome.failed(cause);
            }));
  }

  /// The directory that was named or that a log's identity picks, or the next one that is neither
  /// offline nor cordoned. A cordoned one is better than none.
  private LogRegistry pick(LogId id) {
    if (registries.size() == 1) {
      return registries.getFirst();
    }
    LogRegistry named = preferred.get(id);
    int first =
        named != null ? registries.indexOf(named) : Math.floorMod(id.hashCode(), registries.size());
    LogRegistry fallback = registries.get(first);
    for (int i = 0; i < registries.size(); i++) {
      LogRegistry registry = registries.get((first + i) % registries.size());
      if (registry.offline() == null && !cordoned.test(registry.disk().path())) {
        return registry;
      }
      fallback = fallback.offline() == null ? fallback : registry;
    }
    return fallback;
  }

  long loadedCount() {
    return registries.stream().mapToLong(LogRegistry::loadedCount).sum();
  }

  @Override
  public void load(LogId id, Payload payload, int bytesMax, Outcome<ByteBuffer> outcome) {
    LogRegistry home = homeOf.get(id);
    if (home == null) {
      payload.release();
      outcome.failed(new IOException("log " + id + " is in no log directory"));
    } else {
      Payloads.load(home.disk(), loop, payload, bytesMax, outcome);
    }
  }

  @Override
  public void delete(LogId id) {
    afterSwitch(id, () -> deleteNow(id));
  }

  private void deleteNow(LogId id) {
    keptOffline.remove(id);
    if (moves != null) {
      moves.cancel(id, "the replica is deleted");
    }
    LogRegistry home = homeOf.remove(id);
    if (home != null) {
      stale.add(id, home);
    }
    stale.delete(
        id,
        Outcome.of(
            _ -> LOG.debug("deleted log {}", id),
            cause -> LOG.error("log {} could not be deleted", id, cause)));
  }

  private void afterSwitch(LogId id, Runnable task) {
    if (moves == null) {
      task.run();
    } else {
      moves.afterSwitch(id, task);
    }
  }

  private void advanceMoves() {
    if (moves != null) {
      moves.advance();
    }
  }
}
