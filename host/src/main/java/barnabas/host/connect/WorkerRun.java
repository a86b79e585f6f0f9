package barnabas.host.connect;

import barnabas.connect.Message;
import barnabas.host.HostMeter.CounterReading;
import barnabas.world.Loop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One process of the worker, from its start to its end. One that is silent for too long is killed.
/// Owned by the supervisor's loop.
final class WorkerRun implements Programs.Listener {
  /// Longer than the 60 s after which Connect says why it can't reach its brokers.
  static final long START_MS_MAX = 180_000;

  static final long SILENCE_MS_MAX = 60_000;

  /// Connect gives its tasks 5 s.
  static final long STOP_MS_MAX = 15_000;

  private static final Logger LOG = LoggerFactory.getLogger("barnabas.host.connect.Connect");
  private static final int SIGNAL_EXIT_CODE = 128;

  private final Loop loop;
  private final Programs programs;
  private final Map<String, String> folders;
  private final Runnable changed;
  private final Consumer<End> ended;
  private Programs.@Nullable Child child;
  private Loop.@Nullable Timer deadline;
  private @Nullable Long readyNanos;
  private boolean stopping;
  private String problem = "";

  /// Why it was killed; empty if it was not.
  private String overdue = "";

  private List<CounterReading> samples = List.of();
  private List<CounterReading> nextSamples = new ArrayList<>();

  /// @param asked whether it was told to stop
  /// @param readyMs for how long it ran; -1 if it did not come up
  record End(boolean asked, long readyMs, String reason) {}

  private WorkerRun(
      Loop loop,
      Programs programs,
      Map<String, String> folders,
      Runnable changed,
      Consumer<End> ended) {
    this.loop = loop;
    this.programs = programs;
    this.folders = folders;
    this.changed = changed;
    this.ended = ended;
  }

  /// @param changed runs when it has become ready, or has new samples
  static WorkerRun start(
      Loop loop,
      Programs programs,
      Map<String, String> folders,
      Runnable changed,
      Consumer<End> ended)
      throws IOException {
    var run = new WorkerRun(loop, programs, folders, changed, ended);
    run.child = programs.worker(folders, run);
    run.killAfter(START_MS_MAX, "it did not join its group");
    LOG.info("the Connect worker starts as process {}", run.pid());
    return run;
  }

  Map<String, String> folders() {
    return folders;
  }

  long pid() {
    return child().pid();
  }

  boolean isReady() {
    return readyNanos != null && !stopping;
  }

  List<CounterReading> samples() {
    return samples;
  }

  /// Does nothing if it stops already.
  void stop(String why) {
    if (!stopping) {
      stopping = true;
      LOG.info("the Connect worker stops, since {}", why);
      programs.route(0);
      child().stop();
      killAfter(STOP_MS_MAX, "it did not stop");
    }
  }

  @Override
  public void said(Message message) {
    loop.requireCurrent();
    switch (message.kind()) {
      case READY -> ready(Integer.parseInt(message.field(0)));
      case SAMPLE -> nextSamples.add(sample(message.fields()));
      case HEARTBEAT -> heartbeat();
      case INFO -> LOG.info("{}", message.field(0));
      case WARN -> LOG.warn("{}", message.field(0));
      case PROBLEM -> problem = message.field(0);
      case PRINTED -> {
        LOG.warn("the Connect worker printed: {}", message.field(0));
        problem = problem.isEmpty() ? message.field(0) : problem;
      }
      case OPTION, SETTING, REPOSITORY, INSTALL, USE, BEGIN, INSTALLED, NOT_INSTALLED ->
          LOG.warn("the Connect worker sent {}, which is not its message", message);
    }
  }

  @Override
  public void ended(int exitCode) {
    cancelDeadline();
    programs.route(0);
    long readyMs = readyNanos == null ? -1 : (loop.nanos() - readyNanos) / 1_000_000;
    ended.accept(new End(stopping, readyMs, reason(exitCode)));
  }

  private String reason(int exitCode) {
    if (!overdue.isEmpty()) {
      return overdue;
    }
    if (exitCode > SIGNAL_EXIT_CODE) {
      return "it got signal " + (exitCode - SIGNAL_EXIT_CODE);
    }
    if (problem.contains("OutOfMemoryError")) {
      return "it ran out of memory; raise -Xmx in connect.jvm.options";
    }
    return problem.isEmpty() ? "its exit code is " + exitCode + "; see worker.log" : problem;
  }

  private void ready(int port) {
    if (!stopping) {
      readyNanos = loop.nanos();
      programs.route(port);
      LOG.info("the Connect worker runs, with its REST API at {}", programs.url());
      heartbeat();
    }
  }

  private void heartbeat() {
    samples = nextSamples;
    nextSamples = new ArrayList<>();
    // It has outlived whatever went wrong.
    problem = "";
    if (!stopping) {
      killAfter(SILENCE_MS_MAX, "it gave no sign of life");
    }
    changed.run();
  }

  private void killAfter(long ms, String why) {
    cancelDeadline();
    deadline =
        loop.after(
            ms,
            () -> {
              overdue =
                  why + " within " + ms / 1_000 + " s" + (problem.isEmpty() ? "" : ": ") + problem;
              LOG.warn("the Connect worker is killed: {}", overdue);
              child().kill();
            });
  }

  private void cancelDeadline() {
    if (deadline != null) {
      deadline.cancel();
    }
  }

  private Programs.Child child() {
    return Objects.requireNonNull(child);
  }

  private static CounterReading sample(List<String> fields) {
    return new CounterReading(
        fields.get(1), fields.subList(2, fields.size()), Long.parseLong(fields.getFirst()));
  }
}
