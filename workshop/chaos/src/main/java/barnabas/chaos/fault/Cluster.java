package barnabas.chaos.fault;

import barnabas.chaos.client.Health;
import barnabas.chaos.process.Machines;
import barnabas.chaos.process.Machines.Machine;
import barnabas.chaos.process.Pause;
import barnabas.chaos.process.Repair;
import barnabas.chaos.process.ScenarioContext;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;

/// A multi-node cluster as the target of faults. Between faults it usually waits for recovery, and
/// then counts the elections and fencings that occur without a fault. Owned by the running test
/// scenario.
public final class Cluster implements Target {
  public static final String FENCINGS = "fencings";
  static final String ELECTIONS = "controller elections";
  private static final String WITHOUT_FAULT = ", of them without a fault";
  private static final Pattern FENCED = Pattern.compile("broker \\d+ is fenced");
  static final long START_TIMEOUT_MS = 90_000;

  private final ScenarioContext context;
  private final Machines machines;
  private final Health health;
  private final Replicas replicas;
  private final SplittableRandom random;
  private int controller = 1;
  private long term;
  private boolean wasWhole;

  public Cluster(ScenarioContext context, Machines machines, Admin admin, SplittableRandom random) {
    this.context = context;
    this.machines = machines;
    this.health = new Health(context, admin, machines);
    this.replicas = new Replicas(admin, machines, context.figures());
    this.random = random;
  }

  public Health health() {
    return health;
  }

  /// Whether it had recovered from the previous fault when the current one began.
  boolean wasWhole() {
    return wasWhole;
  }

  @Override
  public void awaitServing() throws IOException, InterruptedException {
    awaitAnswers();
    health.awaitWhole();
  }

  private void awaitAnswers() throws IOException, InterruptedException {
    for (Machine machine : machines.all()) {
      awaitAnswers(machine);
    }
  }

  public void awaitAnswers(Machine machine) throws IOException, InterruptedException {
    if (machine.process().awaitServing(START_TIMEOUT_MS) < 0) {
      machine.process().requireAlive();
      throw new Violation("the broker restarts", machine + " does not respond");
    }
  }

  @Override
  public void play(List<WeightedFault> faults, long untilNanos, int restMs)
      throws IOException, InterruptedException {
    health.createProbe();
    rest(restMs);
    do {
      wasWhole = true;
      WeightedFault.pick(faults, random).action().strike();
      wasWhole = false;
      // The next one may meet replicas that are still catching up.
      while (random.nextInt(4) == 0 && System.nanoTime() < untilNanos) {
        awaitAnswers();
        WeightedFault.pick(faults, random).action().strike();
      }
      awaitServing();
      rest(random.nextInt(2 * restMs));
    } while (System.nanoTime() < untilNanos && context.witness().violation() == null);
  }

  private void rest(int ms) throws IOException, InterruptedException {
    countElections();
    countFencings();
    Pause.ms(ms);
    long elections = countElections();
    long fencings = countFencings();
    context.figures().count("ms of load on a cluster without a fault", ms);
    context.figures().count(ELECTIONS + WITHOUT_FAULT, elections);
    context.figures().count(FENCINGS + WITHOUT_FAULT, fencings);
    if (elections + fencings > 0) {
      context
          .witness()
          .logFault("without a fault: %d elections, %d fencings".formatted(elections, fencings));
    }
  }

  /// @return how many terms have begun since the last call
  private long countElections() throws InterruptedException {
    QuorumInfo quorum = health.quorum();
    long begun = quorum.leaderEpoch() - term;
    term = quorum.leaderEpoch();
    controller = quorum.leaderId();
    context.figures().count(ELECTIONS, begun);
    return begun;
  }

  /// By the controllers' logs: a client that asks now and then would miss the short ones.
  ///
  /// @return how many there were since the last call
  private long countFencings() throws IOException {
    long count = 0;
    for (Machine machine : machines.all()) {
      count += FENCED.matcher(machine.process().news()).results().count();
    }
    context.figures().count(FENCINGS, count);
    return count;
  }

  /// All nodes in a random order, in which the controller comes first more often than others.
  public List<Machine> victims() {
    List<Machine> victims = new ArrayList<>(machines.all());
    Collections.shuffle(victims, random);
    if (random.nextInt(4) == 0) {
      victims.sort(Comparator.comparing(machine -> machine.id() != controller));
    }
    return victims;
  }

  /// SIGKILL for all of them at once.
  public Repair kill(List<Machine> victims) throws InterruptedException {
    context.witness().logFault("SIGKILL for " + victims);
    context.figures().count(SingleBroker.KILLS, victims.size());
    victims.forEach(victim -> victim.process().close());
    for (Machine victim : victims) {
      victim.process().node().kill();
    }
    return () -> launch(victims);
  }

  /// SIGTERM for all of them at once.
  public Repair stop(List<Machine> victims) throws InterruptedException {
    context.witness().logFault("SIGTERM for " + victims);
    victims.forEach(victim -> victim.process().node().beginStop());
    for (Machine victim : victims) {
      context.figures().count("clean stops that ended with " + victim.process().stop());
    }
    return () -> launch(victims);
  }

  void launch(List<Machine> ended) throws IOException {
    context.witness().logFault("start of " + ended);
    for (Machine machine : ended) {
      context.figures().count(SingleBroker.STARTS);
      machine.process().startAgain();
    }
  }

  @Override
  public void killAndStart() throws IOException, InterruptedException {
    kill(victims().subList(0, 1)).run();
    awaitAnswers();
  }

  @Override
  public void killQuietly() throws IOException, InterruptedException {
    kill(machines.all()).run();
    awaitServing();
  }

  @Override
  public void stopAndStart() throws IOException, InterruptedException {
    stop(machines.all()).run();
    awaitServing();
  }

  /// The nodes stop for it, so that compaction does not change the files meanwhile.
  @Override
  public void compareReplicas() throws IOException, InterruptedException {
    List<Replicas.Committed> committed;
    try {
      committed = replicas.committed(health.topics());
    } catch (ExecutionException e) {
      throw new Violation("a recovered broker responds", String.valueOf(e.getCause()));
    }
    health.awaitWhole();
    Repair start = stop(machines.all());
    for (Replicas.Committed partition : committed) {
      replicas.compare(partition);
    }
    start.run();
    awaitServing();
  }
}
