package barnabas.copy.standby;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.admin.text.ToolFailure;
import barnabas.copy.state.KeptGroups;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.schema.StagedPoint;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// One seed of the model: two simulated clusters under load and faults, a promotion at a random
/// moment, a rejoin, and a switch back. Clusters and commands are the real code.
final class StandbyModel {
  private static final int ATTEMPTS_MAX = 12;

  private final SimWorld world;
  private final SimRandomness random;

  private final PrintStream log;
  private final SimulatedCluster east;
  private final SimulatedCluster west;
  private final SimulatedFaults faults;
  private final Map<String, Long> acknowledged = new TreeMap<>();
  private int machines;

  StandbyModel(long seed, PrintStream log) {

    this.log = log;
    world = new SimWorld(seed, seed % 4 == 0 ? SimTuning.ROUGH : SimulatedFaults.SLOW_DISKS);
    random = world.random();
    east = new SimulatedCluster(world, "east", random.chance(75) ? 3 : 1);
    west = new SimulatedCluster(world, "west", random.chance(30) ? 3 : 1);
    faults = new SimulatedFaults(world, east, west);
  }

  /// @return the committed input that the promoted cluster has
  List<String> runUntilPromoted() {
    Applications.createTopics(contents(east).cluster());
    Applications atEast = applications(east, true);
    var copier = new Copiers(east, west);
    copier.runUntilPoint();
    faults.begin();
    copier.runFor(500 + random.upTo(6_000));
    List<String> promoted = new ArrayList<>();
    copier.interruptedBy(
        () -> {
          failOver(atEast);
          promoted.addAll(contents(west).values("input"));
          Applications first = applications(west, true);
          world.runFor(random.upTo(1_000));
          settle(first, west);
          faults.end();
        });
    // The copier was only paused, and must not disturb the new primary.
    copier.runFor(1_000);
    copier.stop();
    return promoted;
  }

  void run() {
    rejoin(runUntilPromoted());
    Applications atWest = applications(west, true);
    var back = new Copiers(west, east);
    back.runUntilPoint();
    faults.begin();
    back.runFor(random.upTo(2_000));
    back.interruptedBy(() -> switchOver(west, east));
    back.stop();
    faults.end();
    atWest.stop();
    contents(east).assertIsWhole();
    assertThat(new HashSet<>(contents(east).values("input")))
        .as("a switch loses nothing")
        .containsAll(acknowledged.keySet())
        .isEqualTo(new HashSet<>(contents(west).values("input")));
    settle(applications(east, false), east);
  }

  /// The old primary may run on for a while, and its clients with it.
  private void failOver(Applications atEast) {
    if (random.chance(60)) {
      faults.destroy(east);
    }
    long[] pointMs = new long[1];
    untilDone(
        west,
        command -> {
          Site site = command.site(west, "");
          if (!site.state().isPrimary()
              && PromotionPlan.of(site).point() instanceof StagedPoint at) {
            pointMs[0] = at.timeMs() - SimNode.WALL_START_MS;
          }
          new Promotion(site, new KeptGroups(List.of()), false, false).run();
        });
    faults.end(west);
    atEast.stop();
    ClusterContents promoted = contents(west);
    promoted.assertIsWhole();
    assertThat(new HashSet<>(promoted.values("input")))
        .as("all that was acknowledged before the point")
        .containsAll(
            acknowledged.keySet().stream()
                .filter(each -> acknowledged.get(each) < pointMs[0])
                .toList());
  }

  /// Each committed record of the old primary must be in the new one or in the file, not in both.
  private void rejoin(List<String> promoted) {
    faults.end();
    awaitCondition(
        "the old primary's transactions end", () -> !contents(east).hasOpenTransactions());
    List<String> committed = contents(east).values("input");
    List<String> unsent = new ArrayList<>();
    untilDone(
        east,
        command ->
            new Rejoin(command.site(east, ""), command.site(west, ""), west.address())
                .run(records -> save(records, unsent)));

    assertThat(Stream.concat(promoted.stream(), unsent.stream()).sorted())
        .as("the promoted and the unsent records")
        .containsExactlyElementsOf(committed.stream().sorted().toList());
    assertThat(new HashSet<>(committed))
        .containsAll(acknowledged.keySet().stream().filter(this::isOfEast).toList());
    unsent.forEach(acknowledged::remove);
  }

  private boolean isOfEast(String value) {
    return value.startsWith("applications-east");
  }

  private void switchOver(SimulatedCluster from, SimulatedCluster to) {
    Function<SimulatedCommand, Switchover> switchover =
        command ->
            new Switchover(
                command.site(from, ""),
                command.site(to, ""),
                to.address(),
                new KeptGroups(List.of()));
    Consumer<SimulatedCommand> swap =
        command -> {
          Switchover own = switchover.apply(command);
          own.run(own.check());
        };
    if (random.chance(30)) {
      attempt(to, 1 + random.upTo(120), swap);
      attempt(
          to,
          Long.MAX_VALUE,
          command -> {
            Switchover own = switchover.apply(command);
            own.cancel(own.readPair());
          });
      world.runFor(random.upTo(1_000));
    }
    untilDone(to, swap);
  }

  /// Stops the writers, and expects each input in the output once.
  private void settle(Applications applications, SimulatedCluster cluster) {
    applications.writes = false;
    ClusterContents contents = contents(cluster);
    awaitCondition(
        "each input is processed", () -> !contents.hasOpenTransactions() && contents.isProcessed());
    applications.stop();
  }

  private void awaitCondition(String what, BooleanSupplier condition) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertThat(i).as(what).isLessThan(20);
      world.runFor(300L * (i + 1));
    }
  }

  /// Runs a command again after each crash or failure.
  private void untilDone(SimulatedCluster near, Consumer<SimulatedCommand> task) {
    for (int i = 0;
        !attempt(near, i < 3 && random.chance(50) ? 1 + random.upTo(80) : Long.MAX_VALUE, task);
        i++) {
      assertThat(i).as("the command succeeds when it is repeated").isLessThan(ATTEMPTS_MAX);
      if (i > 3) {
        faults.end(near);
      }
      if (i > 5) {
        faults.end();
      }
    }
  }

  private boolean attempt(SimulatedCluster near, long calls, Consumer<SimulatedCommand> task) {
    SimulatedCommand command = command(near);
    command.crashAfter(calls);
    try {
      task.accept(command);
      say(command, "done");
      return true;
    } catch (SimulatedCommand.Crash | ToolFailure e) {
      say(command, e.toString());
      return false;
    } finally {
      command.machine.kill();
    }
  }

  private void say(SimulatedCommand command, String line) {
    log.printf("%d ms, %s: %s%n", world.nanos() / 1_000_000, command.machine.name(), line);
  }

  private SimulatedCommand command(SimulatedCluster near) {
    SimNode machine = world.node("command-" + ++machines);
    faults.place(machine, near);
    return new SimulatedCommand(machine, log);
  }

  private ClusterContents contents(SimulatedCluster cluster) {
    return new ClusterContents(
        new SimulatedCommand(world.node("checker"), log).endpoint(cluster, "checker"));
  }

  private Applications applications(SimulatedCluster cluster, boolean writes) {
    SimNode machine = world.node("applications-%s-%d".formatted(cluster.name, ++machines));
    var applications = new Applications(machine, cluster, acknowledged);
    applications.startStages();
    if (writes) {
      applications.startWriters();
    }
    return applications;
  }

  /// A repeated run must find the same records, until it has deleted their topic.
  private static long save(UnsentRecords records, List<String> input) {
    List<String> values = new ArrayList<>();
    records.visit((_, record) -> values.add(UTF_8.decode(record.value()).toString()));
    if (records.divergence().topic().name().equals("input")) {
      if (input.isEmpty()) {
        input.addAll(values);
      }
      assertThat(values).as("the saved records").isEqualTo(input);
    }
    return values.size();
  }

  /// `standby follow` under a service manager, which starts it again after each crash.
  private final class Copiers {
    private final SimulatedCluster from;
    private final SimulatedCluster to;
    private SimulatedCommand command;
    private Following following;

    Copiers(SimulatedCluster from, SimulatedCluster to) {
      this.from = from;
      this.to = to;
    }

    void runUntilPoint() {
      for (int i = 0; !step(); i++) {
        assertThat(i).as("a point is stored").isLessThan(100);
      }
    }

    void runFor(long ms) {
      for (long end = world.nanos() + ms * 1_000_000; world.nanos() < end; ) {
        step();
      }
    }

    /// Runs a task between two calls of the copier, which then goes on where it was.
    void interruptedBy(Runnable task) {
      long[] calls = {random.upTo(15)};
      while (calls[0] >= 0) {
        start();
        command.beforeCall =
            () -> {
              if (calls[0]-- == 0) {
                task.run();
              }
            };
        step();
      }
    }

    void stop() {
      if (command != null) {
        command.machine.kill();
      }
      command = null;
      following = null;
    }

    private void start() {
      if (command == null) {
        command = command(to);
        command.crashAfter(random.chance(50) ? 1 + random.upTo(150) : Long.MAX_VALUE);
      }
    }

    private boolean step() {
      start();
      SimulatedCommand own = command;
      try {
        if (following == null) {
          following =
              new Following(
                  own.site(to, Following.HOLDER_PREFIX),
                  own.endpoint(from, "copier"),
                  new StandbyState.Source("", from.address(), "", ""),
                  line -> say(own, line));
        }
        return following.step();
      } catch (SimulatedCommand.Crash crash) {
        say(own, "crash");
        stop();
        return false;
      }
    }
  }
}
