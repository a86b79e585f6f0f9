package barnabas.chaos.scenario;

import barnabas.chaos.fault.Cluster;
import barnabas.chaos.process.Machines;
import barnabas.chaos.process.Machines.Machine;
import barnabas.chaos.process.Pause;
import barnabas.chaos.process.Repair;
import barnabas.chaos.process.ScenarioContext;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Changes a cluster with the current release's `barnabas cluster` command. Owned by the running
/// test scenario.
public record Operator(
    ScenarioContext context,
    Cluster cluster,
    Machines machines,
    Placement placement,
    String launcher,
    SplittableRandom random) {
  /// Far less than the clients write, so that moves last until they are interrupted.
  private static final String SLOW = " --throttle 2K --execute";

  private static final String FAST = " --throttle 50M --execute";
  private static final int PAUSE_MS_MAX = 1_500;

  /// @param message arguments, separated by spaces
  /// @param more arguments that may contain spaces
  ToolRun start(String message, String... more) throws IOException {
    String bootstrap =
        machines.all().stream()
            .map(each -> each.listeners().tap())
            .collect(Collectors.joining(","));
    return new ToolRun(
        context,
        launcher,
        bootstrap,
        Stream.concat(Stream.of(message.split(" ")), Stream.of(more)).toList());
  }

  void run(String message) throws IOException, InterruptedException {
    try (ToolRun run = start(message)) {
      run.requireSuccess();
    }
  }

  void isRefused(String message, String reason) throws IOException, InterruptedException {
    try (ToolRun run = start(message)) {
      run.requireRefusal(reason);
    }
  }

  /// Runs a command that moves replicas: dry; slowly, until it and a node are killed; and to its
  /// end, during which another node is killed.
  ///
  /// @param leaving nodes that the command removes
  void move(String message, Machine... leaving) throws IOException, InterruptedException {
    var before = placement.replicas();
    run(message);
    if (!placement.replicas().equals(before)) {
      throw new Violation("a dry run changes nothing", message + " has changed " + before);
    }
    interrupt(message);
    try (ToolRun run = start(message + FAST)) {
      // A command makes no plan while a broker that it needs is down.
      run.awaitOutput();
      Pause.ms(random.nextInt(PAUSE_MS_MAX));
      crashOneBut(List.of(leaving));
      run.requireSuccess();
    }
    awaitEnd(List.of(leaving));
    cluster.awaitServing();
    placement.awaitNoThrottle();
    context.figures().count("commands that moved replicas");
  }

  /// Nodes that were removed stop by themselves.
  void awaitEnd(List<Machine> removed) throws InterruptedException {
    for (Machine node : removed) {
      context.await(node + " has ended", () -> !node.process().node().isAlive());
      machines.forget(node);
    }
  }

  /// Leaves the moves of a command in progress.
  void interrupt(String message) throws IOException, InterruptedException {
    try (ToolRun run = start(message + SLOW)) {
      while (!placement.isMoving()) {
        if (!run.goesOn()) {
          run.requireSuccess();
          return;
        }
      }
      context.figures().count("commands killed while replicas moved");
      crashOneBut(List.of());
    }
    placement.awaitBrokers(machines.all().size());
  }

  /// Kills a node, and starts it again a moment later.
  void crash(Machine victim) throws IOException, InterruptedException {
    Repair start = cluster.kill(List.of(victim));
    Pause.ms(random.nextInt(PAUSE_MS_MAX));
    start.run();
    cluster.awaitAnswers(victim);
  }

  private void crashOneBut(List<Machine> spared) throws IOException, InterruptedException {
    crash(
        cluster.victims().stream()
            .filter(each -> !spared.contains(each))
            .findFirst()
            .orElseThrow());
  }
}
