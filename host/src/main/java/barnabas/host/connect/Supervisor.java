package barnabas.host.connect;

import barnabas.host.child.Child;
import barnabas.host.child.RestartPolicy;
import barnabas.host.child.Role;
import barnabas.host.os.HostMeter.CounterReading;
import barnabas.process.Backoff;
import barnabas.process.Message;
import barnabas.process.ServiceState;
import barnabas.wire.DescribeNodeResponse.ConnectGauge;
import barnabas.wire.DescribeNodeResponse.ConnectPlugin;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import barnabas.world.Loop;
import barnabas.world.Meter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the configured plugins installed and a Connect worker running with them. Owned by its
/// loop.
///
/// Every event updates a few fields and then calls [#reconcile], which compares the desired state
/// with the actual one. The worker keeps running while plugins are downloaded, and is replaced only
/// if they have changed.
final class Supervisor {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
  private static final Role WORKER =
      new Role(
          "the Connect worker",
          LoggerFactory.getLogger("barnabas.host.connect.Connect"),
          "connect_worker",
          "it did not join its group",
          "connect.jvm.options",
          "worker.log");

  private final Loop loop;
  private final Programs programs;
  private final boolean always;
  private final Consumer<Status> publish;
  private final Backoff installPauses = new Backoff();
  private final RestartPolicy worker;

  private List<String> wanted = List.of();
  private @Nullable Child installer;

  /// The last that was completed; null before the first.
  private @Nullable Installation installed;

  private boolean installIsDue = true;
  private Loop.Timer installPause = Loop.Timer.NONE;

  /// The plugins that the latest worker loaded.
  private Map<String, String> loaded = Map.of();

  /// Why no worker may run for now; empty if one may.
  private String suspension = "";

  private @Nullable Runnable stopped;

  /// A snapshot for other threads.
  record Status(ConnectWorker worker, List<CounterReading> metrics) {}

  /// @param always whether a worker runs without plugins too
  Supervisor(Loop loop, Programs programs, boolean always, Meter meter, Consumer<Status> publish) {
    this.loop = loop;
    this.programs = programs;
    this.always = always;
    this.worker = new RestartPolicy(loop, WORKER, meter, new Working());
    this.publish = publish;
  }

  /// Callable on any thread.
  RestartPolicy.Health health() {
    return worker.health();
  }

  void want(List<String> plugins) {
    loop.requireCurrent();
    suspension = "";
    if (!plugins.equals(wanted)) {
      wanted = plugins;
      installIsDue = true;
      // An operator has changed the list and is waiting, so skip the backoff.
      installPauses.reset();
      installPause.cancel();
      worker.forgetFailures();
      if (installer != null) {
        installer.kill();
      }
    }
    reconcile();
  }

  /// Stops the worker until the next [#want]. The plugins stay installed.
  void suspend(String reason) {
    loop.requireCurrent();
    suspension = reason;
    worker.forgetFailures();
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
    boolean needed =
        stopped == null
            && suspension.isEmpty()
            && installed != null
            && (always || !folders.isEmpty());
    if (worker.hasProcess()) {
      if (stopped != null) {
        worker.stop("the broker is stopping");
      } else if (!suspension.isEmpty()) {
        worker.stop(suspension);
      } else if (!needed || !loaded.equals(folders)) {
        worker.stop(needed ? "its plugins have changed" : "there is no plugin left");
      } else if (programs.hasNewLogin()) {
        worker.stop("connect.client.config or one of its stores has changed");
      }
    } else if (!needed) {
      programs.closeRest();
    } else {
      loaded = folders;
      worker.start(listener -> programs.worker(folders, listener));
    }
    publish.accept(status(needed));
    if (stopped != null && !worker.hasProcess() && installer == null) {
      stopped.run();
    }
  }

  private void startInstaller() {
    installIsDue = false;
    var installation = new Installation(wanted);
    // A worker that ends meanwhile is started again with what was installed before.
    Map<String, String> inUse = new TreeMap<>(installed == null ? Map.of() : installed.folders());
    inUse.putAll(worker.hasProcess() ? loaded : Map.of());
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
      // With other plugins the worker may well come up.
      worker.forgetFailures();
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

  private Status status(boolean needed) {
    ServiceState state = state(needed);
    List<CounterReading> metrics = state == ServiceState.IDLE ? List.of() : worker.metrics();
    // The metrics of tasks have a second label.
    List<ConnectGauge> gauges =
        metrics.stream()
            .filter(
                each -> each.labels().size() == 2 && each.labels().getFirst().equals("connector"))
            .map(each -> new ConnectGauge(each.labels().getLast(), each.name(), each.value()))
            .toList();
    return new Status(
        ConnectWorker.DEFAULT
            .withState(state.word())
            .withReason(state == ServiceState.FAILED ? whyFailed(needed) : "")
            .withUrl(programs.url())
            .withPid(worker.pid())
            .withGauges(gauges)
            .withPlugins(installed == null ? List.of() : installed.outcomes()),
        metrics);
  }

  private ServiceState state(boolean needed) {
    if (installed == null || !installed.asked().equals(wanted)) {
      return ServiceState.INSTALLING;
    }
    if (!needed) {
      return installed.hasFailures() ? ServiceState.FAILED : ServiceState.IDLE;
    }
    if (!worker.failure().isEmpty()) {
      return ServiceState.FAILED;
    }
    return worker.isReady() ? ServiceState.RUNNING : ServiceState.STARTING;
  }

  private String whyFailed(boolean needed) {
    return needed ? worker.failure() : "no plugin could be installed";
  }

  private final class Working implements RestartPolicy.Owner {
    @Override
    public void ready(Message ready) {
      programs.route(Integer.parseInt(ready.field(0)));
      WORKER.log().info("the Connect worker is running, with its REST API at {}", programs.url());
    }

    @Override
    public void gone() {
      programs.route(0);
    }

    @Override
    public void changed() {
      reconcile();
    }
  }

  private final class Installing implements Child.Listener {
    private final Installation installation;
    private String lastOutput = "";

    Installing(Installation installation) {
      this.installation = installation;
    }

    @Override
    public void onMessage(Message message) {
      if (message.kind() == Message.Kind.INSTALLED) {
        installation.installed(message);
      } else if (message.kind() == Message.Kind.NOT_INSTALLED) {
        installation.failed(message.field(0), message.field(1));
      } else if (!message.fields().isEmpty() && !message.field(0).startsWith("\t")) {
        lastOutput = ": " + message.field(0);
      }
    }

    @Override
    public void onExit(int exitCode) {
      installer = null;
      if (!installIsDue && stopped == null) {
        installation.complete(installed, "the installer exited with code " + exitCode + lastOutput);
        accept(installation);
      }
      reconcile();
    }
  }
}
