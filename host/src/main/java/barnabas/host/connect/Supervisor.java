package barnabas.host.connect;

import barnabas.connect.Backoff;
import barnabas.connect.Message;
import barnabas.connect.WorkerState;
import barnabas.host.HostMeter.CounterReading;
import barnabas.wire.DescribeNodeResponse.ConnectPlugin;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import barnabas.world.Loop;
import barnabas.world.Meter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the wanted plugins installed, and a worker running with them. Owned by its loop.
///
/// Every event changes a few fields and then calls [#reconcile], which compares what should be with
/// what is. A worker goes on while plugins are fetched, and is replaced only if they have changed.
final class Supervisor {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

  private final Loop loop;
  private final Programs programs;
  private final boolean always;
  private final Meter meter;
  private final Consumer<Status> publish;
  private final Backoff installPauses = new Backoff();
  private final Backoff workerPauses = new Backoff();

  private List<String> wanted = List.of();
  private Programs.@Nullable Child installer;

  /// The last that was completed; null before the first.
  private @Nullable Installation installed;

  private boolean installIsDue = true;
  private Loop.@Nullable Timer installPause;
  private @Nullable WorkerRun worker;
  private Loop.@Nullable Timer workerPause;

  /// Why the last worker did not come up; empty if it did.
  private String failure = "";

  private @Nullable Runnable stopped;

  /// What other threads may know.
  record Status(ConnectWorker worker, List<CounterReading> metrics) {}

  /// @param always whether a worker runs without plugins too
  Supervisor(Loop loop, Programs programs, boolean always, Meter meter, Consumer<Status> publish) {
    this.loop = loop;
    this.programs = programs;
    this.always = always;
    this.meter = meter;
    this.publish = publish;
  }

  void want(List<String> plugins) {
    loop.requireCurrent();
    if (!plugins.equals(wanted)) {
      wanted = plugins;
      installIsDue = true;
      // Somebody is at work, and waits.
      installPauses.reset();
      installPause = cancelled(installPause);
      forgetWorkerFailures();
      if (installer != null) {
        installer.kill();
      }
    }
    reconcile();
  }

  /// @param then runs once no process is left
  void stop(Runnable then) {
    loop.requireCurrent();
    stopped = then;
    if (installer != null) {
      installer.kill();
    }
    reconcile();
  }

  private void reconcile() {
    if (stopped == null && installIsDue && installer == null) {
      startInstaller();
    }
    Map<String, String> folders = installed == null ? Map.of() : installed.folders();
    boolean needed = stopped == null && installed != null && (always || !folders.isEmpty());
    if (worker != null) {
      if (stopped != null) {
        worker.stop("the broker stops");
      } else if (!needed || !worker.folders().equals(folders)) {
        worker.stop(needed ? "its plugins have changed" : "there is no plugin left");
      }
    } else if (!needed) {
      programs.closeRest();
    } else if (workerPause == null) {
      startWorker(folders);
    }
    publish.accept(status(needed));
    if (stopped != null && worker == null && installer == null) {
      stopped.run();
    }
  }

  private void startInstaller() {
    installIsDue = false;
    var installation = new Installation(wanted);
    // A worker that ends meanwhile is started again with what was installed before.
    Map<String, String> inUse = new TreeMap<>(installed == null ? Map.of() : installed.folders());
    inUse.putAll(worker == null ? Map.of() : worker.folders());
    try {
      installer = programs.installer(wanted, inUse, new Installing(installation));
    } catch (IOException e) {
      installation.complete(installed, String.valueOf(e.getMessage()));
      accept(installation);
    }
  }

  private void accept(Installation installation) {
    List<ConnectPlugin> before = installed == null ? List.of() : installed.outcomes();
    if (installed != null && !installed.folders().equals(installation.folders())) {
      forgetWorkerFailures();
    }
    installed = installation;
    installation.outcomes().stream().filter(each -> !before.contains(each)).forEach(this::log);
    if (installation.hasFailures()) {
      installPause =
          loop.after(
              installPauses.nextMs(),
              () -> {
                installIsDue = true;
                reconcile();
              });
    }
  }

  private void log(ConnectPlugin outcome) {
    if (outcome.checksum().isEmpty()) {
      LOG.warn("plugin {} is not installed: {}", outcome.plugin(), outcome.reason());
    } else {
      LOG.info("plugin {} is installed, checksum {}", outcome.plugin(), outcome.checksum());
    }
  }

  private void startWorker(Map<String, String> folders) {
    try {
      worker = WorkerRun.start(loop, programs, folders, this::workerChanged, this::workerEnded);
    } catch (IOException e) {
      pauseWorker(String.valueOf(e.getMessage()), false);
    }
  }

  private void workerChanged() {
    if (worker != null && worker.isReady()) {
      failure = "";
    }
    reconcile();
  }

  private void workerEnded(WorkerRun.End end) {
    worker = null;
    if (end.readyMs() >= Backoff.PAUSE_MS_MAX) {
      workerPauses.reset();
    }
    if (!end.asked()) {
      meter.counter("connect_worker_restarts").add(1);
      pauseWorker(end.reason(), end.readyMs() >= 0);
    }
    reconcile();
  }

  private void pauseWorker(String reason, boolean hasRun) {
    long pauseMs = workerPauses.nextMs();
    LOG.warn(
        "the Connect worker {}, and is started again in {} s: {}",
        hasRun ? "has ended" : "did not come up",
        pauseMs / 1_000,
        reason);
    failure = hasRun ? "" : reason;
    workerPause =
        loop.after(
            pauseMs,
            () -> {
              workerPause = null;
              reconcile();
            });
  }

  /// With other plugins the worker may well come up.
  private void forgetWorkerFailures() {
    workerPauses.reset();
    workerPause = cancelled(workerPause);
    failure = "";
  }

  private Status status(boolean needed) {
    WorkerState state = state(needed);
    List<CounterReading> metrics = new ArrayList<>();
    if (state != WorkerState.IDLE) {
      boolean up = worker != null && worker.isReady();
      metrics.add(new CounterReading("connect_worker_up", List.of(), up ? 1 : 0));
      metrics.addAll(worker == null ? List.of() : worker.samples());
    }
    return new Status(
        ConnectWorker.DEFAULT
            .withState(state.word())
            .withReason(state == WorkerState.FAILED ? whyFailed(needed) : "")
            .withUrl(programs.url())
            .withPid(worker == null ? -1 : worker.pid())
            .withPlugins(installed == null ? List.of() : installed.outcomes()),
        metrics);
  }

  private WorkerState state(boolean needed) {
    if (installed == null || !installed.asked().equals(wanted)) {
      return WorkerState.INSTALLING;
    }
    if (!needed) {
      return installed.hasFailures() ? WorkerState.FAILED : WorkerState.IDLE;
    }
    if (!failure.isEmpty()) {
      return WorkerState.FAILED;
    }
    return worker != null && worker.isReady() ? WorkerState.RUNNING : WorkerState.STARTING;
  }

  private String whyFailed(boolean needed) {
    return needed ? Installation.shortened(failure) : "no plugin could be installed";
  }

  private static Loop.@Nullable Timer cancelled(Loop.@Nullable Timer timer) {
    if (timer != null) {
      timer.cancel();
    }
    return null;
  }

  private final class Installing implements Programs.Listener {
    private final Installation installation;
    private String lastWords = "";

    Installing(Installation installation) {
      this.installation = installation;
    }

    @Override
    public void said(Message message) {
      if (message.kind() == Message.Kind.INSTALLED) {
        installation.installed(message);
      } else if (message.kind() == Message.Kind.NOT_INSTALLED) {
        installation.failed(message.field(0), message.field(1));
      } else if (!message.fields().isEmpty() && !message.field(0).startsWith("\t")) {
        lastWords = ": " + message.field(0);
      }
    }

    @Override
    public void ended(int exitCode) {
      installer = null;
      if (!installIsDue && stopped == null) {
        installation.complete(installed, "the installer ended with code " + exitCode + lastWords);
        accept(installation);
      }
      reconcile();
    }
  }
}
