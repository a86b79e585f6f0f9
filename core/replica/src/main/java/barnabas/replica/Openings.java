package barnabas.replica;

import barnabas.log.file.LogId;
import barnabas.world.Loop;
import barnabas.world.OutOfRoom;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Logs on their way to their partitions. Owned by the partitions' loop.
///
/// A log that finds no room on its disk is tried again until there is some: one of those that wait
/// at a time, and all of them once that one has found room.
final class Openings {
  private static final long TRY_AGAIN_MS = 1_000;

  private final Loop loop;
  private final Logs logs;

  /// The newest partition that wants each log. One that was taken from this broker and given back
  /// waits until the log of its predecessor is there, and deleted.
  private final Map<LogId, Partition> underWay = new HashMap<>();

  private final Set<Partition> withoutRoom = new LinkedHashSet<>();
  private boolean tryingAgain;
  private long endedCount;

  Openings(Loop loop, Logs logs) {
    this.loop = loop;
    this.logs = logs;
  }

  /// Opens a partition's log. If the partition is deleted meanwhile, so is the log.
  void open(Partition partition) {
    Replica replica = partition.replica();
    replica.watch();
    if (underWay.put(partition.id(), partition) != null) {
      return;
    }
    logs.open(
        partition.id(),
        replica.settings().log(),
        new LogEvents(loop, replica),
        Outcome.of(
            log -> {
              replica.opened(log);
              if (replica.isDeleted()) {
                logs.delete(partition.id());
              }
              ended(partition);
              openAll();
            },
            cause -> failed(partition, cause)));
  }

  /// Deletes a partition's log, or sees to it that it goes once it is there.
  void delete(Partition partition) {
    if (!underWay.containsKey(partition.id()) && !withoutRoom.remove(partition)) {
      logs.delete(partition.id());
    }
  }

  /// Tries none again.
  void stop() {
    withoutRoom.clear();
  }

  /// How many attempts have come to an end.
  long endedCount() {
    return endedCount;
  }

  private void ended(Partition partition) {
    endedCount++;
    Partition newest = underWay.remove(partition.id());
    if (newest != null && newest != partition && newest.replica().isWanted()) {
      open(newest);
    }
  }

  private void failed(Partition partition, IOException cause) {
    ended(partition);
    boolean again = OutOfRoom.causedBy(cause) && partition.replica().isWanted();
    partition.replica().openFailed(cause, again);
    if (again) {
      withoutRoom.add(partition);
      tryAgainSoon();
    }
  }

  private void tryAgainSoon() {
    if (!tryingAgain) {
      tryingAgain = true;
      loop.after(TRY_AGAIN_MS, this::tryAgain);
    }
  }

  private void tryAgain() {
    tryingAgain = false;
    Iterator<Partition> waiting = withoutRoom.iterator();
    if (waiting.hasNext()) {
      Partition first = waiting.next();
      waiting.remove();
      open(first);
    }
  }

  private void openAll() {
    List<Partition> waiting = List.copyOf(withoutRoom);
    withoutRoom.clear();
    waiting.forEach(this::open);
  }
}
