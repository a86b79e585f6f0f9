package barnabas.chaos.scenario;

import barnabas.chaos.client.FinalStateReader;
import barnabas.chaos.client.Workloads;
import barnabas.chaos.fault.Target;
import barnabas.chaos.fault.WeightedFault;
import barnabas.chaos.process.ScenarioContext;
import barnabas.sim.check.ClusterSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/// Injects faults into a broker or a cluster while all kinds of clients use it. Then it stops the
/// clients and compares the final state with their history, before and after a last restart. Owned
/// by the test's main thread.
public record KillScenario(
    ScenarioContext context,
    Workloads workloads,
    Target target,
    List<WeightedFault> calamities,
    FinalStateReader finalState,
    SplittableRandom random)
    implements Scenario {

  @Override
  public void play(long seconds, int restMs) throws IOException, InterruptedException {
    workloads.start();
    target.play(calamities, System.nanoTime() + seconds * 1_000_000_000, restMs);
    workloads.drain();
    if (context.witness().violation() == null) {
      checkFinalState();
    }
  }

  @Override
  public void abandon() {
    workloads.abandon();
  }

  private void checkFinalState() throws IOException, InterruptedException {
    context.witness().log("CHAOS reads the final state");
    ClusterSnapshot before = finalState.take(workloads.groups());
    context.witness().ended(before);
    workloads.ledger().audit();
    boolean clean = random.nextInt(4) == 0;
    if (clean) {
      target.stopAndStart();
    } else {
      target.killQuietly();
    }
    context
        .witness()
        .restarted(clean ? "stopped" : "killed", before, finalState.take(workloads.groups()));
    workloads.ledger().audit();
    target.compareReplicas();
    // A consumer that closed without LeaveGroup stays a member until its session expires.
    context.await("the groups are empty", () -> finalState.areEmpty(workloads.groups()));
    finalState.tidy(workloads.groups(), workloads.ledger().name());
  }
}
