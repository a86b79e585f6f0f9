package barnabas.copy.standby;

import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Kills nodes, cuts their power, and slows or cuts links, in both clusters of the model. Each
/// machine's clock is wrong by seconds.
final class SimulatedFaults {
  static final SimTuning SLOW_DISKS =
      new SimTuning(100_000, 0, 3_000_000, 300_000, 50, 1 << 16, 1 << 18);

  private static final long NANOS_PER_MS = 1_000_000;

  private final SimWorld world;
  private final SimRandomness random;
  private final List<SimulatedCluster> clusters;
  private final Set<SimulatedCluster> spared = new HashSet<>();
  private final Set<SimulatedCluster> destroyed = new HashSet<>();
  private final long distanceNanos;
  private final int percentPerTick;
  private SimNode lastCommand;
  private int period;

  SimulatedFaults(SimWorld world, SimulatedCluster one, SimulatedCluster other) {
    this.world = world;
    this.random = world.random().fork();
    this.clusters = List.of(one, other);
    this.distanceNanos = random.upTo(40) * NANOS_PER_MS;
    this.percentPerTick = random.chance(30) ? 0 : 5 + (int) random.upTo(20);
    for (SimulatedCluster cluster : clusters) {
      cluster.machines.forEach(each -> each.jumpWall(random.upTo(4_000) - 2_000));
      // Uneven links let transactions and the steps of a point overtake each other.
      long delayMsMax = random.chance(70) ? random.upTo(40) : 0;
      for (SimNode from : cluster.machines) {
        for (SimNode to : cluster.machines) {
          if (from != to && random.chance(35)) {
            world.wires().slow(from.name(), to.name(), random.upTo(delayMsMax) * NANOS_PER_MS);
          }
        }
      }
    }
  }

  /// Puts a command's machine into a cluster's region.
  void place(SimNode machine, SimulatedCluster near) {
    lastCommand = machine;
    for (SimNode far : other(near).machines) {
      world.wires().slow(machine.name(), far.name(), distanceNanos);
      world.wires().slow(far.name(), machine.name(), distanceNanos);
    }
  }

  void begin() {
    spared.clear();
    tick(++period);
  }

  /// Cuts the power of all its machines, until [#end()].
  void destroy(SimulatedCluster cluster) {
    destroyed.add(cluster);
    cluster.machines.forEach(SimNode::cutPower);
  }

  void end(SimulatedCluster cluster) {
    spared.add(cluster);
    destroyed.remove(cluster);
    cluster.startAll();
  }

  void end() {
    period++;
    clusters.forEach(this::end);
  }

  private SimulatedCluster other(SimulatedCluster cluster) {
    return clusters.get(1 - clusters.indexOf(cluster));
  }

  private void tick(int ofPeriod) {
    if (ofPeriod != period) {
      return;
    }
    SimulatedCluster cluster = clusters.get(random.chance(65) ? 0 : 1);
    if (random.chance(percentPerTick) && !spared.contains(cluster) && cluster.isWhole()) {
      strike(cluster, cluster.machines.get(random.nextInt(cluster.machines.size())));
    }
    later(250, () -> tick(ofPeriod));
  }

  private void strike(SimulatedCluster cluster, SimNode machine) {
    long ms = 1 + random.upTo(random.chance(80) ? 1_000 : 6_000);
    Runnable restart =
        () -> {
          if (!destroyed.contains(cluster)) {
            cluster.launch(machine);
          }
        };
    switch (random.nextInt(5)) {
      case 0 -> machine.kill();
      case 1 -> machine.cutPower();
      case 2 -> machine.pause(ms);
      case 3 -> cut(machine, cluster.machines, ms);
      default -> cut(lastCommand, cluster.machines, ms);
    }
    later(ms, restart);
  }

  private void cut(SimNode machine, List<SimNode> others, long ms) {
    for (SimNode other : others) {
      if (other != machine) {
        world.wires().cut(machine.name(), other.name());
        later(ms, () -> world.wires().heal(machine.name(), other.name()));
      }
    }
  }

  private void later(long ms, Runnable task) {
    world.node("faults").loop("faults").after(ms, task);
  }
}
