package barnabas.sim.fault;

import barnabas.sim.cluster.BrokerMachine;
import barnabas.sim.cluster.ClusterRoutes;
import barnabas.sim.cluster.Insight;
import barnabas.sim.cluster.Operator;
import barnabas.sim.cluster.Routes;
import barnabas.sim.history.History;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.Build;
import barnabas.sim.scenario.Chronicle;
import barnabas.sim.scenario.Director;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;

/// Holds the brokers of a run, and dispatches each fault to its injector. Owned by the run.
public final class Cluster {
  private final SimWorld world;
  private final Director director;
  private final Chronicle chronicle;
  private final List<BrokerMachine> brokers = new ArrayList<>();
  private final List<String> machines;
  private final ProcessTrouble processes;
  private final DiskTrouble disks;
  private final LinkTrouble links;
  private final Swapping swaps;
  private final Rotting rot;
  private final PeerTrouble peers;
  private final Insight insight;
  private final Aiming aiming;
  private final Operator operator;
  private final Losses losses;
  private final boolean shared;
  private boolean healed;

  public Cluster(
      SimWorld world, Scenario scenario, Build build, Chronicle chronicle, History history) {
    this.world = world;
    this.director = new Director(world);
    this.chronicle = chronicle;
    this.rot = new Rotting(world, chronicle, history);
    this.processes = new ProcessTrouble(world);
    this.disks = new DiskTrouble(world, chronicle);
    this.machines = scenario.machines();
    this.links = new LinkTrouble(world, machines);
    this.swaps = new Swapping(world, chronicle, links);
    for (Scenario.Broker shape : scenario.brokers()) {
      brokers.add(
          new BrokerMachine(world, shape, brokers.size(), build, chronicle, history.topics()));
    }
    this.shared = scenario.clustered();
    this.peers = new PeerTrouble(world, brokers, machines);
    this.insight = new Insight(world, chronicle, brokers);
    this.aiming = new Aiming(world, insight, scenario.topics().getFirst().name(), this::strike);
    this.operator = new Operator(world, chronicle, insight);
    this.losses = new Losses(world, chronicle, history, insight);
    if (shared) {
      history.topics().replicate();
      insight.begin(aiming::happened);
    }
  }

  /// Sees nothing unless the nodes share a cluster.
  public Insight insight() {
    return insight;
  }

  public Operator operator() {
    return operator;
  }

  public Aiming aiming() {
    return aiming;
  }

  /// The ways to the cluster that a node belongs to.
  public Routes routes(int broker) {
    return shared
        ? new ClusterRoutes(insight, world.chance())
        : Routes.to(broker(broker).address());
  }

  public BrokerMachine broker(int number) {
    return brokers.get(number);
  }

  public List<BrokerMachine> brokers() {
    return List.copyOf(brokers);
  }

  public void start() {
    brokers.forEach(BrokerMachine::start);
  }

  public boolean serves() {
    return absent().isEmpty();
  }

  /// The machines that don't serve.
  public List<String> absent() {
    return insight.nodes().stream()
        .filter(each -> !each.serves())
        .map(each -> each.machine().name())
        .toList();
  }

  /// Whether no machine and no connection is held up.
  public boolean everybodyRuns() {
    return peers.areOnTime()
        && machines.stream()
            .map(world::node)
            .noneMatch(each -> each.isPaused() || each.isStarved());
  }

  /// Injects a fault, unless the phase with faults is over.
  public void befall(Event.Fault fault) {
    if (!healed) {
      strike(fault, brokers.get(fault.broker()));
    }
  }

  /// Injects a fault into a node, even after the phase with faults.
  public void strike(Event.Fault fault, BrokerMachine broker) {
    if (!broker.installation().present()) {
      return;
    }
    chronicle.say(() -> "FAULT of %s: %s".formatted(broker.machine().name(), fault));
    world.count("fault " + fault.label());
    if (!(fault instanceof Event.OfClock)) {
      insight.expectCalm(false);
    }
    switch (fault) {
      case Event.OfPeers of -> peers.befall(of, broker);
      case Event.Loss of -> losses.befall(of, broker);
      case Event.OfOperator of -> operator.act(of, broker);
      case Event.OfProcess of -> processes.befall(of, broker);
      case Event.OfDisk of -> disks.befall(of, broker);
      case Event.OfLink of -> links.befall(of, broker);
      case Event.OfClock of -> befall(of, broker);
      case Event.OfTransactions of -> broker.transactions().befall(of, broker);
      case Event.SwapDisk swap -> swaps.befall(swap, broker);
      case Event.Rot of -> {
        if (!swaps.underWay()) {
          rot.befall(of, broker);
        }
      }
    }
  }

  private void befall(Event.OfClock fault, BrokerMachine broker) {
    switch (fault) {
      case Event.JumpClock(int _, long ms) -> broker.machine().jumpWall(ms);
      case Event.StrobeClock(int _, long jumpMs, long everyMs, int times) ->
          strobe(broker, jumpMs, everyMs, times);
      case Event.JumpClientClock(int _, String client, long ms) -> {
        world.node(client).jumpWall(ms);
        broker.stampsAreWrong(world.node(client));
      }
    }
  }

  /// Jumps the clock and undoes the jump, repeatedly.
  private void strobe(BrokerMachine broker, long jumpMs, long everyMs, int times) {
    if (times > 0) {
      broker.machine().jumpWall(jumpMs);
      director.later(everyMs, () -> broker.machine().jumpWall(-jumpMs));
      director.later(2 * everyMs, () -> strobe(broker, jumpMs, everyMs, times - 1));
    }
  }

  /// Copies of all disks of all brokers, as they are now.
  public List<List<SimMedium.Image>> images() {
    return brokers.stream()
        .map(broker -> broker.media().stream().map(SimMedium::image).toList())
        .toList();
  }

  /// Kills every broker and starts it on other disks.
  public void restartOn(List<List<SimMedium.Image>> images) {
    for (int i = 0; i < brokers.size(); i++) {
      BrokerMachine broker = brokers.get(i);
      broker.end(broker.machine()::kill, 0);
      for (int disk = 0; disk < broker.media().size(); disk++) {
        broker.media().get(disk).become(images.get(i).get(disk));
      }
    }
  }

  /// Ends all faults. A disk that hangs, or one of several that failed, is made to work, which the
  /// broker believes only after a restart. One whose only disk failed has ended itself, or goes on
  /// without being restarted.
  public void heal() {
    healed = true;
    chronicle.say(() -> "all faults end");
    aiming.disarm();
    peers.heal();
    losses.heal();
    processes.heal();
    swaps.heal();
    links.heal();
    rot.heal();
    for (BrokerMachine broker : brokers) {
      broker.media().forEach(medium -> medium.capacity(SimMedium.ROOMY_BYTES));
      broker.machine().cutPowerAfter(Long.MAX_VALUE);
      broker.startsAreSpared();
      broker.downNextMs(0);
      boolean mayBeOffline = broker.weather().hasFailed() && broker.media().size() > 1;
      if (broker.weather().hangs() || mayBeOffline) {
        broker.end(broker.machine()::kill, 0);
      }
      broker.weather().calm();
      broker.transactions().calm();
    }
  }
}
