package barnabas.tools.connect;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.Durations;
import barnabas.admin.text.Progress;
import barnabas.admin.text.ToolFailure;
import barnabas.client.NodeAdmin;
import barnabas.client.Topology;
import barnabas.process.ServiceState;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import barnabas.wire.DescribeNodeResponse;
import barnabas.wire.DescribeNodeResponse.ConnectWorker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds a cluster's Connect workers through their brokers, and waits for them to change state.
final class ConnectWorkers implements AutoCloseable {
  private static final long POLL_MS = 100;

  /// Long enough for a worker that cannot reach its brokers to report that.
  private static final long START_MS_MAX = 200_000;

  private final ConnectionOptions connecting;
  private final Terminal terminal;
  private final BlockingAdmin admin;

  /// The worker of one broker.
  record Worker(int node, ConnectWorker reported) {
    boolean is(ServiceState state) {
      return reported.state().equals(state.word());
    }

    String reason() {
      return "node " + node + ": " + reported.reason();
    }
  }

  ConnectWorkers(ConnectionOptions connecting, Terminal terminal) {
    this.connecting = connecting;
    this.terminal = terminal;
    this.admin = connecting.admin();
  }

  BlockingAdmin admin() {
    return admin;
  }

  /// The workers of all running brokers.
  List<Worker> all() {
    Topology cluster = admin.ask((one, reply) -> one.describe(List.of(), reply));
    return cluster.brokers().values().stream().map(this::ask).toList();
  }

  /// The workers that are not disabled.
  ///
  /// @throws ToolFailure if there is none
  List<Worker> enabled() {
    List<Worker> all = all();
    List<Worker> enabled = all.stream().filter(one -> !one.is(ServiceState.DISABLED)).toList();
    if (enabled.isEmpty()) {
      throw new ToolFailure(
          "no broker runs Kafka Connect" + (all.isEmpty() ? "" : "; " + all.getFirst().reason()));
    }
    return enabled;
  }

  /// The REST APIs of the workers that run; none if no plugin is installed. Waits while there is
  /// none and one is starting.
  List<ConnectRest> running() {
    return await(
        "a worker starts",
        START_MS_MAX,
        () -> {
          List<Worker> workers = enabled();
          List<ConnectRest> running = new ArrayList<>();
          workers.stream().filter(this::answers).forEach(one -> running.add(rest(one)));
          if (running.isEmpty()) {
            requireNoFailure(workers);
          }
          boolean idle = workers.stream().allMatch(one -> one.is(ServiceState.IDLE));
          return running.isEmpty() && !idle ? null : running;
        });
  }

  /// The REST APIs of the workers that run at this moment.
  List<ConnectRest> answering() {
    return enabled().stream().filter(this::answers).map(this::rest).toList();
  }

  /// The REST API of one worker.
  ConnectRest any() {
    List<ConnectRest> running = running();
    if (running.isEmpty()) {
      throw new ToolFailure("there are no connectors; './barnabas connect add' creates one");
    }
    return running.getFirst();
  }

  /// Waits until all enabled workers satisfy the condition.
  List<Worker> awaitAll(String what, long msMax, Predicate<Worker> wanted) {
    return await(
        what,
        msMax,
        () -> {
          List<Worker> workers = enabled();
          return workers.stream().allMatch(wanted) ? workers : null;
        });
  }

  /// Waits until all workers run with their installed plugins.
  void awaitRunning() {
    Predicate<Worker> settled = one -> one.is(ServiceState.RUNNING) || one.is(ServiceState.FAILED);
    requireNoFailure(awaitAll("the workers start", START_MS_MAX, settled));
  }

  /// Polls until there is a result.
  ///
  /// @param what the activity being waited for, for messages
  <T> T await(String what, long msMax, Supplier<@Nullable T> poll) {
    long begunNanos = System.nanoTime();
    try (Progress progress = terminal.progress()) {
      while (true) {
        T result = poll.get();
        double seconds = (System.nanoTime() - begunNanos) / 1e9;
        if (result != null) {
          return result;
        }
        if (seconds * 1_000 > msMax) {
          throw new ToolFailure(
              "gave up after %s, while %s; the operation continues, see the broker's log"
                  .formatted(Durations.format(seconds), what));
        }
        if (progress.due()) {
          progress.show(what + ", " + Durations.format(seconds));
        }
        admin.pause(POLL_MS);
      }
    }
  }

  @Override
  public void close() {
    admin.close();
  }

  private boolean answers(Worker worker) {
    return worker.is(ServiceState.RUNNING)
        || (worker.is(ServiceState.INSTALLING) && worker.reported().pid() >= 0);
  }

  private ConnectRest rest(Worker worker) {
    return new ConnectRest(worker.reported().url(), admin, connecting.given());
  }

  private static void requireNoFailure(List<Worker> workers) {
    for (Worker worker : workers) {
      if (worker.is(ServiceState.FAILED)) {
        throw new ToolFailure("the worker does not start; " + worker.reason());
      }
    }
  }

  private Worker ask(Topology.Broker broker) {
    DescribeNodeResponse node = admin.probe(broker.id(), broker.address(), NodeAdmin::describe);
    ConnectWorker reported = node.connectWorker();
    return new Worker(
        broker.id(),
        reported != null
            ? reported
            : ConnectWorker.DEFAULT
                .withState(ServiceState.DISABLED.word())
                .withReason(
                    "it runs an earlier release or is embedded in a test, or this user lacks"
                        + " DESCRIBE_CONFIGS on the cluster"));
  }
}
