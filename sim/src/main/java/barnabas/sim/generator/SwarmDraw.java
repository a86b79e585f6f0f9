package barnabas.sim.generator;

import barnabas.sim.operation.Outages;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.Act;
import barnabas.sim.scenario.Act.Aim;
import barnabas.sim.scenario.Act.Moment;
import barnabas.sim.scenario.Layout;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.IntFunction;

/// Draws single faults of a cluster: a random subset of all kinds, aimed at roles and moments. Used
/// once.
final class SwarmDraw extends ClusterActDraw {
  private static final List<Aim> AIMS =
      List.of(
          Aim.ANY_NODE,
          Aim.ANY_NODE,
          Aim.CONTROLLER,
          Aim.CONTROLLER,
          Aim.VOTER,
          Aim.LEADER,
          Aim.LEADER,
          Aim.FOLLOWER,
          Aim.GROUP_COORDINATOR,
          Aim.TRANSACTION_COORDINATOR,
          Aim.SAME);

  /// Those that faults bring about.
  private static final List<Moment> MOMENTS =
      List.copyOf(EnumSet.range(Moment.NOW, Moment.ISR_GROWN));

  SwarmDraw(SimRandomness chance, StoryDraw story, long safetyMs, Layout layout) {
    super(chance, story, safetyMs, layout);
  }

  @Override
  void draw() {
    List<IntFunction<Act.Fault>> ofOne = someOf(new FaultDraw(chance, story, safetyMs).kinds());
    List<IntFunction<Act.Fault>> ofMany = someOf(kinds());
    long atMs = anyTime();
    for (int left = 2 + chance.nextInt(10); left > 0; left--) {
      Moment moment = chance.chance(70) ? Moment.NOW : anyOf(MOMENTS);
      // A moment follows from the fault before.
      if (moment == Moment.NOW) {
        atMs = chance.chance(70) ? anyTime() : atMs + chance.nextInt(3_000);
      }
      add(atMs, aimed(moment, anyOf(chance.chance(45) ? ofOne : ofMany).apply(AIMED)));
      writesAround(atMs, 3_000);
      if (chance.chance(layout.hazard() == Layout.Hazard.CHANGED_VOTERS ? 90 : 40)) {
        add(chance.chance(50) ? anyTime() : atMs + chance.nextInt(1_000) - 100, hazard());
      }
    }
  }

  /// A fault of any kind.
  Act.Fault any() {
    return anyOf(chance.chance(25) ? new FaultDraw(chance, story, safetyMs).kinds() : kinds())
        .apply(AIMED);
  }

  private <T> List<T> someOf(List<T> all) {
    int share = 10 + chance.nextInt(80);
    List<T> some = new ArrayList<>(List.of(anyOf(all)));
    all.stream().filter(_ -> chance.chance(share)).forEach(some::add);
    return some;
  }

  private List<IntFunction<Act.Fault>> kinds() {
    return List.of(
        b -> new Act.Kill(b, someMs()),
        b -> new Act.CutPower(b, someMs()),
        b -> new Act.CutPowerMidway(b, 1 + chance.nextInt(12), someMs()),
        b -> new Act.Stop(b, someMs()),
        b -> new Act.KillTwice(b, chance.nextInt(500)),
        b -> new Act.Pause(b, someMs()),
        b -> new Act.Starve(b, chance.upTo(chance.chance(70) ? 10_000_000 : 200_000_000), someMs()),
        _ -> cut(someMs()),
        _ -> cut(someMs()),
        b ->
            new Act.FlapPeers(
                b,
                cut(50 + chance.nextInt(2_000)),
                20 + chance.nextInt(1_500),
                2 + chance.nextInt(12)),
        b -> new Act.Split(b, somePeers(), someMs()),
        b -> new Act.SlowPeers(b, somePeers(), chance.upTo(1_500_000_000L), someMs()),
        b -> new Act.DelayConnections(b, 20 + chance.nextInt(81), 2 * someMs()),
        b -> new Act.FreezeDisk(b, someMs()));
  }

  private Act.CutPeers cut(long ms) {
    return new Act.CutPeers(
        AIMED,
        chance.chance(50) ? ALL : somePeers(),
        anyOf(List.of(Act.Traffic.values())),
        direction(),
        ms);
  }

  private Act hazard() {
    return switch (layout.hazard()) {
      case NONE -> at(Aim.ANY_NODE, new Act.ElectPreferred(AIMED));
      case DESTROYED_DISKS -> at(anyOf(AIMS), destruction(someMs()));
      // The checkers can't tell what a damaged marker may cost.
      case DAMAGED_RECORDS ->
          at(
              Aim.LEADER,
              story.transactors().isEmpty()
                  ? new Act.RotReplica(AIMED, 1 + chance.nextInt(4), someMs())
                  : new Act.Stop(AIMED, someMs()));
      case CHANGED_VOTERS ->
          at(
              anyOf(List.of(Aim.ANY_NODE, Aim.ANY_NODE, Aim.CONTROLLER)),
              new Act.ChangeVoter(AIMED));
      case CHANGED_MINIMUM ->
          new Act.Configure(
              0,
              story.topics().getFirst().name(),
              "min.insync.replicas",
              "" + (1 + chance.nextInt(layout.replicas())));
    };
  }

  /// Gives a fault its aim. Those that count on a node being alone become crashes; hazards take
  /// their place.
  Act.Aimed aimed(Moment moment, Act.Fault fault) {
    if (fault instanceof Act.SwapDisk || fault instanceof Act.RotRecords) {
      return aimed(moment, crash(someMs()));
    }
    Aim usual = moment != Moment.NOW && chance.chance(60) ? Aim.SAME : anyOf(AIMS);
    Aim aim =
        switch (fault) {
          case Act.UnsteadyTransactionLink _ -> Aim.EVERY_NODE;
          case Act.EndAtMarker _ -> Aim.TRANSACTION_COORDINATOR;
          case Act.Kill _,
              Act.CutPower _,
              Act.Stop _,
              Act.Pause _,
              Act.Starve _,
              Act.FillDisk _,
              Act.ResetConnections _ ->
              chance.chance(12) ? Aim.EVERY_NODE : usual;
          default -> usual;
        };
    return new Act.Aimed(moment, aim, chance.nextInt(1_000), fault);
  }

  /// A fault that takes one node out for longer than writes may pause.
  Act.Aimed outage() {
    long ms = Outages.OUTAGE_MS;
    return at(
        anyOf(List.of(Aim.LEADER, Aim.LEADER, Aim.FOLLOWER, Aim.CONTROLLER)),
        anyOf(
            List.of(
                new Act.Kill(AIMED, ms),
                new Act.Stop(AIMED, ms),
                new Act.CutPower(AIMED, ms),
                new Act.Pause(AIMED, ms),
                new Act.Isolate(AIMED, direction(), ms),
                cutOff(Act.Traffic.ALL, ms),
                cutOff(Act.Traffic.BETWEEN_BROKERS, ms),
                cutOff(Act.Traffic.TO_CONTROLLERS, ms),
                new Act.HangDisk(AIMED, ms),
                new Act.FillDisk(AIMED, 0, ms),
                new Act.ReadOnlyDisk(AIMED, ms))));
  }

  private Act.Aimed at(Aim aim, Act.Fault fault) {
    return new Act.Aimed(Moment.NOW, aim, chance.nextInt(1_000), fault);
  }

  private int somePeers() {
    return chance.nextInt(1 << layout.nodes());
  }

  private long someMs() {
    return chance.nextInt(chance.chance(60) ? 3_000 : 15_000);
  }
}
