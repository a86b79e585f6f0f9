package barnabas.connect.worker;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import barnabas.connect.worker.Report.Part;
import barnabas.process.Message.Kind;
import barnabas.process.Parent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.NotFoundException;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorStateInfo;
import org.apache.kafka.connect.util.Callback;
import org.apache.kafka.connect.util.ConnectorTaskId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls the connectors' status every second, restarts failed connectors and tasks on this worker,
/// and passes the status to [Reporter]. Owned by its own thread; any thread may call [#reports].
final class ConnectorMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectorMonitor.class);
  private static final long READY_CHECK_MS = 20;
  private static final long POLL_MS = 1_000;
  private static final long MEASURE_MS = 2_000;

  private final Herder herder;
  private final SinkLag backlogs;
  private final ConnectorWarnings warnings;
  private final References references;
  private final Parent parent;
  private final Reporter reporter;
  private final ForeignStatuses foreign;
  private final String worker;
  private final long startedNanos = System.nanoTime();
  private final ScheduledExecutorService thread = thread("watch");
  private final Map<ConnectorTaskId, Restarts> restarts = new ConcurrentHashMap<>();
  private final Map<ConnectorTaskId, SkippedRecords> skipped = new HashMap<>();
  private volatile List<String> ownConnectors = List.of();
  private volatile List<String> runningConnectors = List.of();

  ConnectorMonitor(
      Herder herder,
      SinkLag backlogs,
      ConnectorWarnings warnings,
      References references,
      Parent parent) {
    this.herder = herder;
    this.backlogs = backlogs;
    this.warnings = warnings;
    this.references = references;
    this.parent = parent;
    this.foreign = new ForeignStatuses(herder);
    this.worker = herder.connectMetrics().workerId();
    this.reporter = new Reporter(parent::send, worker);
  }

  /// @param ready runs once the worker has joined its group
  void start(Runnable ready) {
    if (!herder.isReady()) {
      var _ = thread.schedule(() -> start(ready), READY_CHECK_MS, MILLISECONDS);
      return;
    }
    ready.run();
    repeat(thread, POLL_MS, this::poll);
    // On a thread of its own: brokers that are slow must not delay the heartbeats.
    repeat(thread("lag"), MEASURE_MS, () -> backlogs.measure(ownConnectors));
    var sources = new SourceMonitor(herder, warnings);
    repeat(thread("sources"), POLL_MS, () -> sources.poll(runningConnectors, nowMs()));
  }

  /// All connectors, by name.
  List<Report> reports() {
    var meters = new TaskMeters(herder.connectMetrics().metrics());
    List<Report> reports = new ArrayList<>();
    for (String name : herder.connectors().stream().sorted().toList()) {
      ConnectorInfo info = herder.connectorInfo(name);
      if (info != null) {
        reports.add(report(info, meters));
      }
    }
    return reports;
  }

  private Report report(ConnectorInfo info, TaskMeters meters) {
    String name = info.name();
    List<Part> parts = new ArrayList<>();
    String version = null;
    try {
      ConnectorStateInfo status = herder.connectorStatus(name);
      if (status.connector().trace() != null
          || status.tasks().stream().anyMatch(task -> task.trace() != null)) {
        references.follow(info.config());
      }
      version = status.connector().version();
      parts.add(part(name, Part.CONNECTOR, status.connector(), meters));
      status.tasks().forEach(task -> parts.add(part(name, task.id(), task, meters)));
    } catch (NotFoundException _) {
      parts.add(Part.unassigned(Part.CONNECTOR));
    }
    // A task has no status until it has started, which may take long.
    Set<Integer> started = parts.stream().map(Part::task).collect(Collectors.toSet());
    info.tasks().stream()
        .filter(id -> !started.contains(id.task()))
        .forEach(id -> parts.add(Part.unassigned(id.task())));
    SinkLag.Backlog backlog = backlogs.of(name);
    return new Report(
        name,
        info.type().toString(),
        version,
        parts,
        backlog == null ? null : backlog.lag(),
        TaskMeters.lagMs(info.config()),
        backlog == null ? null : backlog.deadLetters(),
        TaskMeters.takesSnapshot(info.config()));
  }

  private Part part(
      String name, int task, ConnectorStateInfo.AbstractState status, TaskMeters meters) {
    Restarts own = restarts.get(new ConnectorTaskId(name, task));
    return new Part(
        task,
        status.state(),
        status.workerId(),
        status.trace() == null ? warnings.of(name, task) : Secrets.reason(status.trace()),
        meters.records(name, task),
        meters.rate(name, task),
        own == null ? 0 : own.count());
  }

  private void poll() {
    List<Report> reports = reports();
    Set<ConnectorTaskId> own = new HashSet<>();
    var meters = new TaskMeters(herder.connectMetrics().metrics());
    for (Report report : reports) {
      for (Part part : report.parts()) {
        if (part.worker().equals(worker)) {
          var id = new ConnectorTaskId(report.name(), part.task());
          own.add(id);
          restartIfDue(id, part);
          if (skipped
                  .computeIfAbsent(id, _ -> new SkippedRecords())
                  .observe(meters.skipped(report.name(), part.task()))
              && part.state().equals("RUNNING")) {
            reporter.reportSkipping(report.name(), part);
          }
        }
      }
    }
    restarts.keySet().retainAll(own);
    skipped.keySet().retainAll(own);
    ownConnectors =
        own.stream()
            .filter(id -> id.task() == Part.CONNECTOR)
            .map(ConnectorTaskId::connector)
            .toList();
    runningConnectors =
        reports.stream()
            .filter(report -> ownConnectors.contains(report.name()))
            .filter(report -> report.parts().getFirst().state().equals("RUNNING"))
            .map(Report::name)
            .toList();
    foreign.poll();
    forgetPastWarnings(reports);
    reporter.report(reports, nowMs());
  }

  private void forgetPastWarnings(List<Report> reports) {
    warnings.keepOnly(reports.stream().map(Report::name).toList());
    for (Report report : reports) {
      for (Part part : report.parts()) {
        if (part.task() != Part.CONNECTOR) {
          warnings.over(report.name(), Part.CONNECTOR, ConnectorWarnings.Kind.NO_TASKS);
        }
        if (part.state().equals(Reporter.FAILED)) {
          warnings.over(report.name(), part.task(), ConnectorWarnings.Kind.FAILING);
        }
      }
    }
  }

  private void restartIfDue(ConnectorTaskId id, Part part) {
    Restarts plan = restarts.computeIfAbsent(id, _ -> new Restarts());
    switch (plan.observe(part.state().equals(Reporter.FAILED), nowMs())) {
      case Restarts.Step.Nothing _ -> {}
      case Restarts.Step.Pause pause ->
          parent.send(
              Kind.WARN,
              "%s failed, and will be restarted in %d s: %s"
                  .formatted(
                      Reporter.name(id.connector(), part), pause.ms() / 1_000, part.reason()));
      case Restarts.Step.Restart _ -> {
        Callback<Void> done =
            (failure, _) -> {
              if (failure != null) {
                LOG.warn("{} was not restarted: {}", id, Secrets.reason(failure));
              }
              thread.execute(() -> plan.restarted(nowMs()));
            };
        if (id.task() == Part.CONNECTOR) {
          herder.restartConnector(id.connector(), done);
        } else {
          herder.restartTask(id, done);
        }
      }
    }
  }

  private long nowMs() {
    return (System.nanoTime() - startedNanos) / 1_000_000;
  }

  private interface Job {
    void run() throws InterruptedException;
  }

  /// An executor would silently stop repeating a job that throws.
  private static void repeat(ScheduledExecutorService thread, long pauseMs, Job job) {
    Runnable guarded =
        () -> {
          try {
            job.run();
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          } catch (RuntimeException | LinkageError e) {
            LOG.error("the periodic connector check failed", e);
          }
        };
    var _ = thread.scheduleWithFixedDelay(guarded, 0, pauseMs, MILLISECONDS);
  }

  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().name(name).daemon().factory());
  }
}
