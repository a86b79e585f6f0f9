package barnabas.tools.connect;

import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.connect.ConnectorStatus.Part;
import barnabas.tools.output.Terminal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Waits until a connector's state is stable after a change, and reports the result.
final class ConnectorStateWait {
  private static final long START_MS_MAX = 120_000;

  /// A state is stable after this time. Just after a change, the state is still that of the old
  /// tasks, and a task that cannot reach its database runs briefly.
  private static final long SETTLE_NANOS = 1_000_000_000L;

  /// The longer wait for states that may be stale: no tasks yet, a failure from before the change,
  /// or a state that the connector should be leaving.
  private static final long STALE_NANOS = 10_000_000_000L;

  private final List<String> left;
  private List<String> seen = List.of();
  private long sinceNanos;
  private boolean failedThroughout = true;

  /// @param left states that the connector and its tasks should be leaving
  ConnectorStateWait(String... left) {
    this.left = List.of(left);
  }

  /// @param done what was done to it, such as `added`
  /// @throws ToolFailure if it has failed
  static void await(
      ConnectWorkers workers, String name, String done, Terminal terminal, String... left) {
    ConnectorStatus facts = settled(workers, name, left);
    if (facts.state().equals(ConnectorStatus.FAILED)) {
      throw new ToolFailure(
          "%s %s, but it has failed: %s; it is restarted with backoff, and"
                  .formatted(done, name, facts.reason())
              + " './barnabas connect set' changes its settings");
    }
    int tasks = facts.tasks().size();
    terminal.println(
        "%s %s: %s, %s".formatted(done, name, facts.state(), Counts.of(tasks, "task")));
  }

  /// Waits until the connector's state is stable.
  static ConnectorStatus settled(ConnectWorkers workers, String name, String... left) {
    List<ConnectRest> rests = workers.running();
    var start = new ConnectorStateWait(left);
    return workers.await(
        name + " changes its state",
        START_MS_MAX,
        () -> start.ifStable(ConnectorStatus.of(rests, name), System.nanoTime()));
  }

  /// Returns `facts` if the state is stable, else null.
  @Nullable ConnectorStatus ifStable(@Nullable ConnectorStatus facts, long nowNanos) {
    List<String> states =
        facts == null ? List.of() : facts.parts().stream().map(Part::state).toList();
    if (!states.equals(seen)) {
      seen = states;
      sinceNanos = nowNanos;
    }
    failedThroughout &= facts != null && facts.state().equals(ConnectorStatus.FAILED);
    if (facts == null || List.of("UNASSIGNED", "RESTARTING").contains(facts.state())) {
      return null;
    }
    boolean lacksTasks = facts.state().equals(ConnectorStatus.RUNNING) && facts.tasks().isEmpty();
    boolean doubtful = lacksTasks || failedThroughout || states.stream().anyMatch(left::contains);
    return nowNanos - sinceNanos >= (doubtful ? STALE_NANOS : SETTLE_NANOS) ? facts : null;
  }
}
