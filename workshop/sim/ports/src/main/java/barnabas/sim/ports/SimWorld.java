package barnabas.sim.ports;

import barnabas.sim.ports.SimEvents.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated world: nodes that share one event queue ordered by (time, sequence). Owned by the
/// thread that drives it. Events run only in [#step] and the methods that call it.
public final class SimWorld {
  private static final long NANOS_PER_MS = 1_000_000;

  private final long seed;
  private final SimTuning tuning;
  private final SimRandomness random;
  private final Map<String, SimNode> nodes = new LinkedHashMap<>();
  private final SimEvents queue = new SimEvents();
  private final SimTrace trace = new SimTrace();
  private final SimWires wires = new SimWires(this);
  private final Map<String, Long> counts = new HashMap<>();
  private long nowNanos;
  private long lastSequence;
  private long events;
  private @Nullable SimLoop running;

  /// A world in which everything takes its shortest time.
  public SimWorld(long seed) {
    this(seed, SimTuning.CALM);
  }

  /// Creates a world from a seed.
  public SimWorld(long seed, SimTuning tuning) {
    this.seed = seed;
    this.tuning = tuning;
    this.random = new SimRandomness(seed);
  }

  /// The node of that name; it is created on first use.
  public SimNode node(String name) {
    return nodes.computeIfAbsent(name, n -> new SimNode(this, n));
  }

  /// The world's seed.
  public long seed() {
    return seed;
  }

  /// Nanoseconds since the world began.
  public long nanos() {
    return nowNanos;
  }

  /// The cables between the nodes: cut them, heal them, slow them.
  public SimWires wires() {
    return wires;
  }

  /// How many events have happened.
  public long events() {
    return events;
  }

  /// Counts a coverage point, such as a torn write.
  public void count(String happening) {
    counts.merge(happening, 1L, Long::sum);
  }

  /// The counters, by name.
  public SortedMap<String, Long> counts() {
    return new TreeMap<>(counts);
  }

  /// A rolling hash of all that has happened.
  public long hash() {
    return trace.hash();
  }

  /// The last events as text, for a failure report.
  public String lastEvents() {
    return trace.lastEvents();
  }

  /// The random source for the test's workloads and faults. It is derived from the seed.
  public SimRandomness random() {
    return random;
  }

  /// Runs the next event; false if there is none.
  ///
  /// @throws SimFailure if code that ran in it threw
  public boolean step() {
    return step(Long.MAX_VALUE);
  }

  private boolean step(long endNanos) {
    Event event = queue.next(endNanos);
    if (event == null) {
      return false;
    }
    nowNanos = Math.max(nowNanos, event.atNanos());
    if (!event.processRun().alive()) {
      return true;
    }
    long pausedUntil = event.processRun().node().pausedUntilNanos();
    if (pausedUntil > nowNanos) {
      queue.add(event.at(pausedUntil), nowNanos);
      return true;
    }
    events++;
    trace.happened(nowNanos, event.processRun().node().name(), event.what());
    try {
      event.action().run();
    } catch (ProcessAbort end) {
      event.processRun().node().endMidway();
    } catch (RuntimeException | AssertionError thrown) {
      throw new SimFailure(
          "seed " + seed + ", node " + event.processRun().node().name() + ", " + event.what(),
          this,
          thrown);
    } finally {
      running = null;
    }
    return true;
  }

  /// Runs until nothing is left to happen.
  ///
  /// @throws SimFailure if that takes more than `eventsMax` events
  public void run(long eventsMax) {
    for (long events = 0; step(); events++) {
      if (events >= eventsMax) {
        throw new SimFailure("seed " + seed + " never becomes idle", this, null);
      }
    }
  }

  /// Runs the events of the next `ms` milliseconds, and ends at that time.
  public void runFor(long ms) {
    long endNanos = nowNanos + ms * NANOS_PER_MS;
    while (step(endNanos)) {}
    nowNanos = Math.max(nowNanos, endNanos);
  }

  /// Runs until `condition` holds.
  ///
  /// @return whether it became true within `ms` milliseconds
  public boolean runUntil(BooleanSupplier condition, long ms) {
    long endNanos = nowNanos + ms * NANOS_PER_MS;
    while (!condition.getAsBoolean()) {
      if (!step(endNanos)) {
        return false;
      }
    }
    return true;
  }

  /// Starts an operation, and runs until it calls back.
  ///
  /// @return the callback's first argument
  /// @throws SimFailure if that takes more than `ms` milliseconds
  public <T> T await(long ms, Consumer<Consumer<T>> operation) {
    List<T> results = new ArrayList<>();
    operation.accept(results::add);
    if (!runUntil(() -> !results.isEmpty(), ms)) {
      throw new SimFailure("seed " + seed + " has no result after " + ms + " ms", this, null);
    }
    return results.getFirst();
  }

  /// As [#await], for an operation without a result.
  public void awaitDone(long ms, Consumer<Runnable> operation) {
    await(ms, done -> operation.accept(() -> done.accept(true)));
  }

  SimTuning tuning() {
    return tuning;
  }

  SimTrace trace() {
    return trace;
  }

  /// The loop whose turn it is, if any.
  public @Nullable SimLoop running() {
    return running;
  }

  void running(@Nullable SimLoop loop) {
    running = loop;
  }

  /// Schedules an action, which is dropped if the process ends first.
  void schedule(SimNode.ProcessRun processRun, long atNanos, String what, Runnable action) {
    queue.add(
        new Event(Math.max(atNanos, nowNanos), ++lastSequence, processRun, what, action), nowNanos);
  }
}
