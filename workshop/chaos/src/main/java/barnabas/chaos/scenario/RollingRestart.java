package barnabas.chaos.scenario;

import barnabas.chaos.fault.OperatedCluster;
import barnabas.chaos.process.Machines.Machine;
import barnabas.sim.check.Violation;
import java.io.IOException;

/// Runs `barnabas cluster restart`, in which each node replaces its own process.
public record RollingRestart(Operator operator) implements OperatedCluster.Procedure {
  private static final String STARTED = "listens at";

  @Override
  public void run() throws IOException, InterruptedException {
    operator.cluster().health().createProbe();
    operator.cluster().awaitServing();
    operator.run("restart");
    requireStarts(1);
    ProbeProducer.during(
        operator.context(),
        "rolling restart",
        () -> {
          operator.run("restart --execute");
          operator.placement().awaitPreferredLeaders();
        });
    requireStarts(2);
  }

  private void requireStarts(int expected) throws IOException {
    for (Machine node : operator.machines().all()) {
      long starts =
          node.process().node().output().lines().filter(line -> line.contains(STARTED)).count();
      if (starts != expected) {
        throw new Violation(
            ToolRun.PROMISE, "%s has started %d times, not %d".formatted(node, starts, expected));
      }
    }
  }
}
