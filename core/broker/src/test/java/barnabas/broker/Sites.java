package barnabas.broker;

import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimObjectStore;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Simulated clusters that share one remote store. Each has a simulation of its own, so a clone has
/// the original's host names without reaching it. Whichever simulation runs keeps the others in
/// step.
final class Sites {
  private static final long STEP_MS = 50;

  final Random random;
  final SimObjectStore store;
  private final Map<String, String> settings;
  private final List<SimWorld> worlds = new ArrayList<>();
  private boolean stepping;
  private long elapsedMs;

  Sites(long seed, Map<String, String> settings) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.store = new SimObjectStore(new SimWorld(seed));
    this.settings = settings;
  }

  /// A cluster whose nodes are stopped, and have empty disks.
  Site add(String clusterId, int count) {
    var world = new SimWorld(random.nextLong(), SimTuning.CALM);
    worlds.add(world);
    keepInStep(world, world.node("clock").loop("clock"));
    Map<String, String> own = new TreeMap<>(settings);
    own.put("cluster.id", clusterId);
    var site = new Site(this, Nodes.stopped(store.viewFrom(world), world, count, own), count);
    for (int id : site.ids()) {
      site.nodes.machine(id).jumpWall(elapsedMs);
    }
    return site;
  }

  /// Ends a cluster's simulation.
  void remove(Site site) {
    worlds.remove(site.nodes.world);
  }

  long wallMs() {
    return SimNode.WALL_START_MS + elapsedMs;
  }

  private void keepInStep(SimWorld world, Loop clock) {
    clock.post(
        () ->
            clock.after(
                STEP_MS,
                () -> {
                  if (!stepping) {
                    stepping = true;
                    elapsedMs += STEP_MS;
                    worlds.stream()
                        .filter(each -> each != world)
                        .forEach(each -> each.runFor(STEP_MS));
                    stepping = false;
                  }
                  keepInStep(world, clock);
                }));
  }
}
