package barnabas.log.directory;

import static java.util.Objects.requireNonNull;

import barnabas.log.file.Lanes;
import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.log.file.SummaryFile;
import barnabas.log.file.SummaryFile.Change;
import barnabas.log.file.SummaryFile.Slot;
import barnabas.wire.Reader;
import barnabas.world.Disk;
import barnabas.world.Invariant;
import barnabas.world.LargeMap;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Assigns the slots of a directory's [SummaryFile], and writes and reads each slot in order, with
/// one sync for all changes that have waited. Owned by the directory's journal loop.
final class SummaryStore {
  private static final int OPERATIONS_AT_ONCE = 2_048;
  private static final long RETRY_MS = 500;

  /// The number of adjacent slots whose cells are reserved together.
  private static final int RESERVED_TOGETHER = 16;

  /// The number of slots in a wider range. All cells of that range are reserved together once 32 of
  /// its logs (one in [#RESERVED_TOGETHER]) have asked for their cells.
  private static final int RESERVED_TOGETHER_MAX = 512;

  private final Loop loop;
  private final Disk disk;

  private final Consumer<IOException> failed;
  private final LargeMap<LogId, Place> places = new LargeMap<>();

  /// Null where a slot is free.
  private final List<@Nullable Place> byNumber;

  /// The callers that wait until a slot's cell is reserved (`reserving`), or until a slot is free
  /// (`releasing`).
  private final Map<Place, List<Outcome<LogId>>> reserving = new HashMap<>();

  private final Map<Place, List<Outcome<LogId>>> releasing = new HashMap<>();
  private final ArrayDeque<Operation> queue = new ArrayDeque<>();

  /// No earlier slot is free.
  private int firstFree;

  private boolean busy;
  private boolean stopped;
  private @Nullable IOException failure;
  private final List<Runnable> whenIdle = new ArrayList<>();

  /// @param failed takes the directory offline
  SummaryStore(Loop loop, Disk disk, List<@Nullable Slot> recovered, Consumer<IOException> failed) {

    this.loop = loop;
    this.disk = disk;

    this.failed = failed;
    this.byNumber = new ArrayList<>(Collections.nCopies(recovered.size(), null));
    for (int number = 0; number < recovered.size(); number++) {
      Slot slot = recovered.get(number);
      if (slot != null) {
        Place place = new Place(slot.log(), number);
        place.unloaded = slot.loaded() ? null : slot.summary();
        place.onDisk = true;
        place.hasCell = slot.summary().small() && slot.summary().sizeBytes() > 0;
        place.unloadedOnDisk = !slot.loaded();
        places.put(slot.log(), place);
        byNumber.set(number, place);
      }
    }
  }

  /// The newest summary of a log that is small or unloaded; otherwise null.
  @Nullable LogSummary unloaded(LogId log) {
    Place place = places.get(log);
    return place == null ? null : place.unloaded;
  }

  /// Durably stores the summary of a small or an unloaded log.
  ///
  /// @param batches those of a small log; null if they have not changed
  void store(LogId log, LogSummary summary, @Nullable ByteBuffer batches, Outcome<LogId> outcome) {
    Place place = placeOf(log);
    place.unloaded = summary;
    add(new Write(place, new Slot(log, summary, false), batches, outcome));
  }

  /// Durably stores an empty small log and allocates its cell, so that later appends need no new
  /// disk space.
  ///
  /// The empty logs in adjacent slots get their cells too. A topic's partitions have adjacent slots
  /// but different leaders, so their cells would otherwise be allocated in a scattered order.
  /// Scattered cells take much longer to allocate and sync.
  void reserve(LogId log, LogSummary empty, Outcome<LogId> outcome) {
    Place place = placeOf(log);
    place.cellRequested = true;
    if (!place.isEmpty()) {
      store(log, empty, Reader.NO_BYTES, outcome);
    } else if (failure != null) {
      outcome.failed(failure);
    } else if (place.isReserved()) {
      outcome.done(log);
    } else {
      for (Place each : reservedWith(place)) {
        if (each != null && each.isEmpty() && !each.isReserved()) {
          reserving.computeIfAbsent(each, this::beginReserving);
        }
      }
      requireNonNull(reserving.get(place)).add(outcome);
    }
  }

  /// A client that sends a request for each partition, as librdkafka does, would otherwise wait for
  /// three syncs after every few partitions.
  private List<@Nullable Place> reservedWith(Place place) {
    if (!reserving.containsKey(place)) {
      List<@Nullable Place> wide = neighbours(place, RESERVED_TOGETHER_MAX);
      long requested = wide.stream().filter(each -> each != null && each.cellRequested).count();
      if (requested * RESERVED_TOGETHER >= RESERVED_TOGETHER_MAX) {
        return wide;
      }
    }
    return neighbours(place, RESERVED_TOGETHER);
  }

  private List<@Nullable Place> neighbours(Place place, int count) {
    int first = place.number - place.number % count;
    return byNumber.subList(first, Math.min(first + count, byNumber.size()));
  }

  private List<Outcome<LogId>> beginReserving(Place place) {
    List<Outcome<LogId>> waiting = new ArrayList<>(1);
    store(
        place.log,
        requireNonNull(place.unloaded),
        Reader.NO_BYTES,
        Outcome.of(
            log -> {
              reserving.remove(place);
              waiting.forEach(outcome -> outcome.done(log));
            },
            cause -> {
              reserving.remove(place);
              waiting.forEach(outcome -> outcome.failed(cause));
            }));
    return waiting;
  }

  /// The slot of a log, which gets a free one if it has none.
  private Place placeOf(LogId log) {
    Place place = places.get(log);
    if (place == null) {
      while (firstFree < byNumber.size() && byNumber.get(firstFree) != null) {
        firstFree++;
      }
      place = new Place(log, firstFree);
      places.put(log, place);
      if (firstFree == byNumber.size()) {
        byNumber.add(place);
      } else {
        byNumber.set(firstFree, place);
      }
    }
    Invariant.check(!releasing.containsKey(place), "a deleted log must not be stored", log);
    return place;
  }

  /// Durably marks a log's summary as outdated, so that a start recovers the log from its folder.
  void markLoaded(LogId log, LogSummary summary, Outcome<LogId> outcome) {
    Place place = places.get(log);
    if (place == null || releasing.containsKey(place)) {
      outcome.done(log);
    } else {
      place.unloaded = null;
      add(new Write(place, new Slot(log, summary, true), null, outcome));
    }
  }

  /// Durably frees a log's slot, if it has one.
  void release(LogId log, Outcome<LogId> outcome) {
    Place place = places.get(log);
    if (place == null) {
      outcome.done(log);
    } else if (releasing.get(place) instanceof List<Outcome<LogId>> waiting) {
      waiting.add(outcome);
    } else {
      List<Outcome<LogId>> waiting = new ArrayList<>(List.of(outcome));
      place.unloaded = null;
      releasing.put(place, waiting);
      free(place, waiting);
    }
  }

  private void free(Place place, List<Outcome<LogId>> waiting) {
    Outcome<LogId> freed =
        Outcome.of(
            log -> {
              places.remove(log);
              releasing.remove(place);
              byNumber.set(place.number, null);
              firstFree = Math.min(firstFree, place.number);
              waiting.forEach(outcome -> outcome.done(log));
            },
            cause -> {
              if (failure == null) {
                loop.after(RETRY_MS, () -> free(place, waiting));
              } else {
                waiting.forEach(outcome -> outcome.failed(cause));
              }
            });
    add(new Write(place, null, null, freed));
  }

  /// Reads the first bytes of a small log's cell.
  void read(LogId log, int bytes, Outcome<ByteBuffer> outcome) {
    Place place = places.get(log);
    if (place == null) {
      outcome.failed(new IOException("log " + log + " is deleted"));
    } else {
      add(new Read(place, bytes, outcome));
    }
  }

  /// Runs `task` once all operations so far have ended.
  void whenIdle(Runnable task) {
    if (busy) {
      whenIdle.add(task);
    } else {
      task.run();
    }
  }

  /// Begins no further operation, and runs `task` once those in progress have ended. After that,
  /// all that the files show is synced, unless the directory has failed.
  void stop(Runnable task) {
    stopped = true;
    whenIdle(task);
  }

  /// Fails all operations, because the directory is offline.
  void fail(IOException cause) {
    failure = cause;
    while (!queue.isEmpty()) {
      queue.removeFirst().outcome().failed(cause);
    }
  }

  private void add(Operation operation) {
    if (failure != null) {
      operation.outcome().failed(failure);
      return;
    }
    queue.addLast(operation);
    if (!busy) {
      busy = true;
      loop.atTurnEnd(this::next);
    }
  }

  private void next() {
    if (queue.isEmpty() || stopped) {
      busy = false;
      List<Runnable> tasks = List.copyOf(whenIdle);
      whenIdle.clear();
      tasks.forEach(Runnable::run);
    } else {
      runBatch();
    }
  }

  /// A second operation on the same slot waits for the next batch.
  private void runBatch() {
    Set<Place> touched = new HashSet<>();
    List<Write> writes = new ArrayList<>();
    List<Read> reads = new ArrayList<>();
    List<Operation> deferred = new ArrayList<>();
    for (int i = 0; i < OPERATIONS_AT_ONCE && !queue.isEmpty(); i++) {
      Operation operation = queue.removeFirst();
      if (!touched.add(operation.place())) {
        deferred.add(operation);
      } else if (operation instanceof Write write) {
        writes.add(write);
      } else {
        reads.add((Read) operation);
      }
    }
    deferred.reversed().forEach(queue::addFirst);
    List<Change> changes = writes.stream().map(Write::change).toList();
    List<SummaryFile.Range> ranges =
        reads.stream().map(each -> new SummaryFile.Range(each.place.number, each.bytes)).toList();
    disk.run(
        loop,
        Lanes.SUMMARIES,
        folder ->
            new Result(SummaryFile.readBatches(folder, ranges), SummaryFile.write(folder, changes)),
        Outcome.of(
            result -> {
              writes.forEach(write -> written(write, !result.refused.contains(write.place.number)));
              for (int i = 0; i < reads.size(); i++) {
                reads.get(i).outcome.done(result.batches.get(i));
              }
              next();
            },
            cause -> {
              if (!ResourceExhaustion.ofFiles(cause)) {
                failed.accept(cause);
              }
              writes.forEach(write -> write.outcome.failed(cause));
              reads.forEach(read -> read.outcome.failed(cause));
              next();
            }));
  }

  /// A slot that never got its disk space needs no mark: a start ignores it anyway.
  private void written(Write write, boolean stored) {
    boolean unloads = write.slot != null && !write.slot.loaded();
    if (stored) {
      write.place.unloadedOnDisk = unloads;
      write.place.onDisk = true;
      write.place.hasCell = write.batches != null || (write.place.hasCell && !write.erases());
    }
    if (stored
        || (write.slot == null ? !write.place.onDisk : !unloads && !write.place.unloadedOnDisk)) {
      write.outcome.done(write.place.log);
    } else {
      write.outcome.failed(new ResourceExhaustion.DiskFull(disk.path()));
    }
  }

  /// A log's slot.
  private static final class Place {
    private final LogId log;
    private final int number;
    private @Nullable LogSummary unloaded;

    /// Whether the file has the slot, and whether it says there that the log is not loaded.
    private boolean onDisk;

    private boolean unloadedOnDisk;

    /// Whether this slot's cell in the file `small-logs` may have content.
    private boolean hasCell;

    /// Whether this log has asked for its cell. False if the cell was only reserved along with a
    /// neighbour's.
    private boolean cellRequested;

    Place(LogId log, int number) {
      this.log = log;
      this.number = number;
    }

    /// Whether its newest summary is that of an empty small log.
    boolean isEmpty() {
      return unloaded != null && unloaded.small() && unloaded.sizeBytes() == 0;
    }

    boolean isReserved() {
      return hasCell && unloadedOnDisk;
    }
  }

  private sealed interface Operation {
    Place place();

    Outcome<?> outcome();
  }

  private record Write(
      Place place, @Nullable Slot slot, @Nullable ByteBuffer batches, Outcome<LogId> outcome)
      implements Operation {

    boolean erases() {
      return place.hasCell && (slot == null || !slot.isSmall());
    }

    Change change() {
      return new Change(place.number, slot, batches, erases());
    }
  }

  private record Read(Place place, int bytes, Outcome<ByteBuffer> outcome) implements Operation {}

  private record Result(List<ByteBuffer> batches, Set<Integer> refused) {}
}
