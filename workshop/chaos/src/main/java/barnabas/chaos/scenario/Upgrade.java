package barnabas.chaos.scenario;

import barnabas.chaos.fault.OperatedCluster;
import barnabas.chaos.process.Machines.Machine;
import barnabas.chaos.process.Pause;
import barnabas.metadata.image.Features;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Upgrades a cluster from an earlier release, rolls it back, upgrades it again and finalizes the
/// upgrade. Each node is killed once while the versions are mixed.
///
/// @param earlier the launcher of that release
public record Upgrade(Operator operator, String earlier) implements OperatedCluster.Procedure {
  private static final int REFUSAL_SECONDS_MAX = 90;

  @Override
  public void run() throws IOException, InterruptedException {
    operator.cluster().health().createProbe();
    int first = operator.cluster().victims().getFirst().id();
    roll("upgrade --node " + first, operator.launcher(), 1);
    operator.isRefused("finalize --execute", "upgrade");
    for (Machine node : operator.cluster().victims()) {
      operator.crash(node);
      operator.cluster().awaitServing();
    }
    roll("upgrade", operator.launcher(), 2);
    if (operator.cluster().health().featureLevel() < Features.MOVES_LEVEL) {
      operator.isRefused(replicate(2), "barnabas cluster finalize");
    } else {
      operator.run(replicate(2));
      operator.run(replicate(3));
    }
    ProbeProducer.during(operator.context(), "going back", () -> roll("restart", earlier, 3));
    ProbeProducer.during(
        operator.context(), "rolling upgrade", () -> roll("upgrade", operator.launcher(), 3));
    operator.run("finalize --execute");
    operator.run(replicate(2));
    operator.run(replicate(3));
    requireNoWayBack(operator.machines().of(first));
  }

  private String replicate(int factor) {
    return "replicate --topic %s --replication-factor %d --execute"
        .formatted(operator.context().topics().getFirst().name(), factor);
  }

  private void roll(String message, String launcher, int expected)
      throws IOException, InterruptedException {
    operator.cluster().awaitServing();
    Path asking = operator.context().folder().resolve("restart-");
    List<Machine> restarted = new ArrayList<>();
    try (ToolRun run = operator.start(message + " --execute --run", askBy(asking))) {
      while (run.goesOn()) {
        for (Machine node : operator.machines().all()) {
          Path file = Path.of(asking.toString() + node.id());
          if (Files.exists(file)) {
            restart(node, launcher);
            restarted.add(node);
            Files.delete(file);
          }
        }
      }
      run.requireSuccess();
    }
    if (restarted.size() != expected || Set.copyOf(restarted).size() != expected) {
      throw new Violation(ToolRun.PROMISE, message + " has restarted " + restarted);
    }
  }

  /// For `--run`: the processes are the harness's, so this asks for the restart by a file, and
  /// waits until that is gone.
  private static String askBy(Path prefix) {
    return "f='%s'$NODE_ID; touch \"$f\"; while [ -e \"$f\" ]; do sleep 0.2; done"
        .formatted(prefix);
  }

  private void requireNoWayBack(Machine node) throws IOException, InterruptedException {
    restart(node, earlier);
    for (int seconds = 0; !node.process().node().output().contains("barnabas.version"); seconds++) {
      if (seconds == REFUSAL_SECONDS_MAX) {
        throw new Violation(
            "a release that is too old is rejected", node.process().node().output());
      }
      Pause.ms(1_000);
    }
    restart(node, operator.launcher());
  }

  private void restart(Machine node, String launcher) throws IOException, InterruptedException {
    node.process().install(launcher);
    operator.cluster().stop(List.of(node)).run();
  }
}
