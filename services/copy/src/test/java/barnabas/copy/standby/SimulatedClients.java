package barnabas.copy.standby;

import barnabas.copy.cluster.Endpoint;
import barnabas.sim.ports.SimWorld;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Simulated clusters and commands, for the tests of other packages.
public final class SimulatedClients {
  private final SimWorld world;
  private final PrintStream log;
  private final List<SimulatedCluster> clusters = new ArrayList<>();
  private int commands;

  /// @param sizes the number of nodes of each cluster
  public SimulatedClients(SimWorld world, PrintStream log, int... sizes) {
    this.world = world;
    this.log = log;
    for (int size : sizes) {
      clusters.add(new SimulatedCluster(world, "cluster" + clusters.size(), size));
    }
  }

  /// An endpoint of each cluster, on a new machine.
  public List<Endpoint> connect() {
    return endpoints(command());
  }

  /// Runs a command with an endpoint of each cluster.
  ///
  /// @param callsMax the command is killed during this call
  /// @param beforeCall may run other commands
  /// @return false if it was killed
  public boolean run(long callsMax, Runnable beforeCall, Consumer<List<Endpoint>> work) {
    SimulatedCommand command = command();
    List<Endpoint> endpoints = endpoints(command);
    command.crashAfter(callsMax);
    command.beforeCall = beforeCall;
    try {
      work.accept(endpoints);
      return true;
    } catch (SimulatedCommand.Crash _) {
      return false;
    } finally {
      command.machine.kill();
    }
  }

  /// Cuts the power of a random node, and starts the node again.
  public void restartNode() {
    SimulatedCluster cluster = clusters.get(world.random().nextInt(clusters.size()));
    cluster.machines.get(world.random().nextInt(cluster.machines.size())).cutPower();
    cluster.startAll();
  }

  private SimulatedCommand command() {
    return new SimulatedCommand(world.node("command-" + commands++), log);
  }

  private List<Endpoint> endpoints(SimulatedCommand command) {
    return clusters.stream().map(each -> command.endpoint(each, "command")).toList();
  }
}
