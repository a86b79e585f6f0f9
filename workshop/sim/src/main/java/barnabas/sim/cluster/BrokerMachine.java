package barnabas.sim.cluster;

import barnabas.broker.Node;
import barnabas.log.file.LogFiles;
import barnabas.metadata.image.Configs;
import barnabas.sim.check.Topics;
import barnabas.sim.check.Violation;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimMeter;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimObjectStore;
import barnabas.sim.ports.SimVolume;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.Build;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.EventLog;
import barnabas.sim.scenario.Installation;
import barnabas.sim.scenario.ProcessConfig;
import barnabas.sim.scenario.Scenario;
import barnabas.sim.scenario.Seeds;
import barnabas.sim.scenario.TaskScheduler;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated machine that runs one broker. Like a supervisor, it restarts the process after a
/// delay whenever it ends. Owned by its cluster.
public final class BrokerMachine {
  private static final String BUGS = "broker_bugs";

  /// A process that ends itself is started again after twice as long each time, up to a bound.
  private static final long SUPERVISOR_MS = 250;

  private static final long SUPERVISOR_MS_MAX = 8_000;
  private static final long NEW_NANOS = 20_000_000_000L;

  /// Well within the week that records are kept.
  private static final long CLOCK_OFF_MS_MAX = 5 * 24 * 3_600_000L;

  private final SimNode machine;
  private final Scenario.Broker shape;
  private final Installation installation;
  private final Build build;
  private final TaskScheduler director;
  private final EventLog chronicle;
  private final ActiveDiskFaults faults;
  private final TransactionLinkFaults transactions;
  private final List<DiskCoverage> sightings = new ArrayList<>();
  private final Topics topics;
  private final SimObjectStore store;
  private ProcessConfig processConfig;
  private @Nullable Node node;
  private @Nullable SimMeter meter;
  private boolean serves;
  private boolean stopping;
  private Consumer<Node> onStart = _ -> {};
  private Runnable onStop = () -> {};
  private boolean stopped;
  private boolean held;
  private boolean fenced;
  private long servesSinceNanos;
  private long downMs;
  private int starts;
  private int failedInARow;
  private int startsTried;
  private @Nullable String mustRefuse;
  private boolean lacksJournalFiles;
  private final ArrayDeque<Integer> killStarts = new ArrayDeque<>();
  private final List<Runnable> whenDown = new ArrayList<>();

  public BrokerMachine(
      SimWorld world,
      Scenario.Broker shape,
      int number,
      Build build,
      EventLog chronicle,
      Topics topics,
      SimObjectStore store) {
    this.store = store;
    this.topics = topics;
    this.machine = world.node("b" + number);
    this.shape = shape;
    this.processConfig = new ProcessConfig(machine, shape, number + 1);
    this.installation = new Installation(shape);
    this.build = build;
    this.director = new TaskScheduler(world);
    this.chronicle = chronicle;
    this.faults = new ActiveDiskFaults(world.random(), build.lies());
    this.transactions = new TransactionLinkFaults(world);
    machine.jumpWall(shape.skewMs());
    for (SimMedium medium : media()) {
      DiskCoverage seen = new DiskCoverage(world, medium, faults);
      sightings.add(seen);
      medium.faults(seen);
      if (Seeds.hasCloudVolumes(world.seed())) {
        long seed = world.random().nextLong();
        SimVolume volume = SimVolume.random(seed);
        medium.limit(seed % 4 == 0 ? volume : volume.reportingAtRandom(seed));
      }
    }
  }

  public SimNode machine() {
    return machine;
  }

  /// Its `node.id`.
  public int id() {
    return processConfig.id();
  }

  /// The machine's name with the number of its process run.
  public String process() {
    return machine.name() + "." + machine.processRuns();
  }

  Configs configs() {
    return processConfig.settings().configs();
  }

  public Installation installation() {
    return installation;
  }

  /// The configuration of its latest process.
  public ProcessConfig processConfig() {
    return processConfig;
  }

  /// Its definition in the scenario.
  public Scenario.Broker shape() {
    return shape;
  }

  /// The current node, or null while no process runs.
  public @Nullable Node node() {
    return node;
  }

  /// Only while there is a process.
  public SimLoop quorumLoop() {
    return processConfig.quorumLoop();
  }

  /// Passes each new node to an observer, before it starts.
  void onStart(Consumer<Node> observer) {
    onStart = observer;
  }

  /// Calls an observer before each clean stop.
  void onStop(Runnable observer) {
    onStop = observer;
  }

  /// Calls an observer in the midst of each disk operation that cuts a segment while it serves.
  void onCut(Runnable observer) {
    sightings.forEach(seen -> seen.onCut(observer));
  }

  public ActiveDiskFaults faults() {
    return faults;
  }

  public TransactionLinkFaults transactions() {
    return transactions;
  }

  public Network.Address address() {
    return processConfig.address();
  }

  /// Whether it answers requests.
  public boolean serves() {
    return serves;
  }

  /// Whether it has started serving within the last seconds.
  public boolean servesNewly() {
    return serves && machine.world().nanos() - servesSinceNanos < NEW_NANOS;
  }

  /// The number of times that the broker has started serving.
  public int starts() {
    return starts;
  }

  public List<SimMedium> media() {
    return processConfig.media();
  }

  /// Starts the broker, if one is installed.
  public void start() {
    if (!installation.present() || held) {
      return;
    }
    processConfig = new ProcessConfig(machine, installation.shape(), id());
    int processRun = machine.processRuns();
    startsTried = processRun;

    reportClockSkew(machine);
    faults.restarted();
    sightings.forEach(seen -> seen.starts(stopped));
    if (stopped) {
      stopped = false;
      machine.world().count(CoveragePoint.START_AFTER_CLEAN_STOP.description());
    }
    machine.onDeath(this::died);
    Integer operations = killStarts.poll();
    if (operations != null) {
      machine.killAfter(operations);
    }
    meter = machine.meter();
    Node made =
        new Node(
            build.ports().apply(processConfig.ports().with(store.port(machine))),
            processConfig.settings(),
            reason -> failed(processRun, reason.getMessage()));
    node = made;
    made.interceptTransactions(transactions::around);
    onStart.accept(made);
    made.start(
        Outcome.of(
            _ -> {
              if (mustRefuse != null) {
                throw new Violation(
                    "only corrupt data is rejected, and all of it", "started: " + mustRefuse);
              }
              serves = true;
              lacksJournalFiles = false;
              failedInARow = 0;
              starts++;
              servesSinceNanos = machine.world().nanos();
              sightings.forEach(DiskCoverage::serves);
              chronicle.log(() -> machine.name() + " serves");
            },
            cause -> {
              giveUpLostFiles(String.valueOf(cause.getMessage()));
              failed(processRun, "not started: " + cause.getMessage());
            }));
  }

  /// Ends the process, if one runs, and restarts it after a delay.
  public void end(Runnable how, long restartMs) {
    if (runs()) {
      downMs = restartMs;
      how.run();
    }
  }

  /// Kills the process, cuts its power or stops it cleanly.
  public void end(Event.Ending how, long restartMs) {
    switch (how) {
      case KILLED -> end(machine::kill, restartMs);
      case POWER_CUT -> end(machine::cutPower, restartMs);
      case STOPPED -> stop(restartMs);
    }
  }

  /// Kills the process, and starts no other before [#release].
  public void hold() {
    held = true;
    fenced = false;
    end(machine::kill, 0);
  }

  public boolean exitedAsFenced() {
    return fenced;
  }

  public boolean isHeld() {
    return held;
  }

  public void release() {
    held = false;
    if (!runs()) {
      start();
    }
  }

  /// Whether there is a process.
  public boolean runs() {
    return startsTried == machine.processRuns();
  }

  /// Runs a task once there is no process, at once if there is none.
  public void whenDown(Runnable task) {
    if (runs()) {
      whenDown.add(task);
    } else {
      task.run();
    }
  }

  /// Whether the last process stopped cleanly, without a full disk or a disk failure.
  public boolean stoppedCleanly() {
    return stopped && !faults.wasFilled() && !faults.hasFailed();
  }

  /// The longest time until a checkpoint covers an acknowledged record, if the disk works.
  public long checkpointMs() {
    return 2 * shape.logs().checkpointMs();
  }

  /// No start may succeed from now on.
  public void mustRefuse(String why) {
    mustRefuse = why;
  }

  /// A file of the journal may be gone. A start that is refused for that reason is then answered as
  /// the manual says; without such a loss, the refusal lasts and fails the seed.
  public void mayLackJournalFiles() {
    lacksJournalFiles = true;
  }

  private void giveUpLostFiles(String refusal) {
    if (lacksJournalFiles && refusal.contains(LogFiles.JOURNAL_LOST)) {
      chronicle.log(() -> "the operator gives up the lost files of " + machine.name());
      media().forEach(medium -> medium.createEmpty(LogFiles.JOURNAL_LOST));
    }
  }

  /// Whether injected corruption has not been undone yet.
  public boolean refusesToStart() {
    return mustRefuse != null;
  }

  /// Starts may succeed again.
  public void mayServe() {
    mustRefuse = null;
  }

  /// Lets the checkers know of a clock that retention goes by, if it is days off. A broker follows
  /// no jump of its clock while it runs, but takes it as it is when it starts.
  public void reportClockSkew(SimNode clock) {
    boolean retains = !"-1".equals(shape.keys().get("log.retention.ms"));
    if (retains && Math.abs(clock.wallSkewMs()) > CLOCK_OFF_MS_MAX) {
      topics.believeWrongClock();
    }
  }

  /// Kills one of the next processes after the given number of disk operations.
  public void killNextStartAfter(int operations) {
    killStarts.add(operations);
  }

  /// Cancels the planned kills of starting processes.
  public void startsAreSpared() {
    killStarts.clear();
  }

  /// Sets how long it stays down when it next dies by itself.
  public void downNextMs(long ms) {
    downMs = ms;
  }

  /// Stops cleanly, then starts again.
  public void stop(long restartMs) {
    Node running = node;
    if (running == null || !serves || stopping) {
      return;
    }
    int processRun = machine.processRuns();
    onStop.run();
    stopping = true;
    serves = false;
    running.stop(
        () ->
            director.soon(
                () -> {
                  if (machine.processRuns() == processRun) {
                    stopped = true;
                    chronicle.log(() -> machine.name() + " has stopped");
                    end(machine::kill, restartMs);
                  }
                }));
  }

  /// Whether its process was asked to stop and has not exited yet.
  public boolean isStopping() {
    return stopping && node != null;
  }

  /// The process exits by itself, as it does after a fatal failure.
  private void failed(int processRun, String reason) {
    chronicle.log(() -> machine.name() + " exits: " + reason);
    fenced = reason.contains("barnabas cluster rejoin");
    if (mustRefuse != null) {
      machine.world().count("startup refused: " + mustRefuse);
    }
    director.soon(
        () -> {
          if (machine.processRuns() == processRun) {
            failedInARow++;
            end(
                machine::kill,
                Math.min(SUPERVISOR_MS << Math.min(failedInARow, 10), SUPERVISOR_MS_MAX));
          }
        });
  }

  /// @throws Violation if this process counted a bug, even a contained one
  public void requireNoBugs() {
    if (meter != null && meter.value(BUGS) > 0) {
      throw new Violation(
          "no internal error occurs", machine.name() + " counted " + meter.value(BUGS));
    }
  }

  private void died() {
    requireNoBugs();
    if (!serves && !stopping) {
      machine.world().count(CoveragePoint.START_CUT_SHORT.description());
    }
    chronicle.log(() -> machine.name() + " is down");
    serves = false;
    stopping = false;
    node = null;
    List.copyOf(whenDown).forEach(Runnable::run);
    whenDown.clear();
    int next = machine.processRuns();
    director.soon(
        () ->
            director.later(
                downMs,
                () -> {
                  if (machine.processRuns() == next && startsTried < next) {
                    chronicle.log(() -> machine.name() + " starts");
                    start();
                  }
                }));
  }
}
