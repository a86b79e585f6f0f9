package barnabas.sim.generator;

import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// Generates a scenario's faults. It enables a random subset of the fault kinds, and picks each
/// fault from that subset. Each instance is used once.
final class FaultGenerator extends EventGenerator {
  private static final long HOUR_MS = 3_600_000;
  private static final long YEAR_MS = 365 * 24 * HOUR_MS;

  FaultGenerator(SimRandomness random, ScenarioGenerator scenario, long safetyMs) {
    super(random, scenario, safetyMs);
  }

  @Override
  void generate() {
    List<IntFunction<Event.Fault>> kinds = kinds();
    List<IntFunction<Event.Fault>> enabled = new ArrayList<>();
    int share = 10 + random.nextInt(80);
    for (IntFunction<Event.Fault> kind : kinds) {
      if (random.chance(share)) {
        enabled.add(kind);
      }
    }
    if (enabled.isEmpty()) {
      enabled.add(anyOf(kinds));
    }
    int faults = random.chance(5) ? 0 : 5 + random.nextInt(24);
    for (int left = faults; left > 0; left--) {
      int broker = random.nextInt(script.brokers().size());
      Event.Fault fault = anyOf(enabled).apply(broker);
      add(anyTime(), fault);
    }
  }

  /// A fault of any kind.
  Event.Fault any(int broker) {
    return anyOf(kinds()).apply(broker);
  }

  /// One entry for each kind; the most harmful kinds have two.
  List<IntFunction<Event.Fault>> kinds() {
    return List.of(
        b -> new Event.Kill(b, downMs()),
        b -> new Event.CutPower(b, downMs()),
        b -> new Event.CutPowerMidway(b, 1 + random.nextInt(300), downMs()),
        b -> new Event.CutPowerMidway(b, 1 + random.nextInt(300), downMs()),
        b -> new Event.KillMidway(b, 1 + random.nextInt(300), downMs()),
        b -> new Event.KillStarts(b, operations()),
        b -> new Event.KillTwice(b, random.nextInt(random.chance(50) ? 50 : 2_000)),
        b -> new Event.Storm(b, 5 + random.nextInt(26), 50 + random.nextInt(900)),
        b -> new Event.Stop(b, downMs()),
        b -> new Event.EndStopping(b, 1 + random.nextInt(60), random.chance(50), downMs()),
        b -> new Event.Pause(b, random.chance(80) ? 100 + random.nextInt(25_000) : 60_000),
        b -> new Event.FailDisk(b, failing(), 1 + random.nextInt(3), downMs()),
        b -> new Event.FillDisk(b, leftBytes(), 1_000 + random.nextInt(40_000)),
        b -> new Event.ReadOnlyDisk(b, 100 + random.nextInt(20_000)),
        b -> new Event.BadSector(b, random.chance(50) ? 512 : 4096, someMs()),
        b -> new Event.SlowDisk(b, 1 + random.upTo(2_000_000_000L), someMs()),
        b -> new Event.HangDisk(b, 1_000 + random.nextInt(30_000)),
        b -> new Event.RotFiles(b, 1 + random.nextInt(8), downMs()),
        b -> new Event.RotRecords(b, ending(), 1 + random.nextInt(4), downMs()),
        b -> new Event.RotJournal(b, 1 + random.nextInt(8), downMs()),
        b -> new Event.RotMetadata(b, 500 + random.nextInt(20_000)),
        b -> swap(b),
        b -> new Event.SlowLink(b, peer(b), random.upTo(4_000_000_000L), someMs()),
        b -> new Event.CutLink(b, peer(b), direction(), someMs()),
        b -> new Event.Isolate(b, direction(), someMs()),
        b -> new Event.ResetConnections(b),
        b -> new Event.ForgetConnections(b),
        b -> new Event.PauseClient(b, client(b).name(), 500 + random.nextInt(40_000)),
        b ->
            new Event.ReadSlowly(b, client(b).name(), 1 + random.nextInt(500), pauseMs(), someMs()),
        b -> new Event.JumpClock(b, jumpMs()),
        b -> new Event.StrobeClock(b, jumpMs(), 10 + random.nextInt(2_000), 1 + random.nextInt(30)),
        this::jumpClientClock);
  }

  /// Only where there is more than one disk.
  private Event.Fault swap(int broker) {
    int directories = script.brokers().get(broker).directories();
    return directories == 1
        ? new Event.CutPower(broker, downMs())
        : new Event.SwapDisk(
            broker, random.nextInt(directories), random.chance(60), 1_000 + random.nextInt(20_000));
  }

  private List<Integer> operations() {
    List<Integer> operations = new ArrayList<>();
    for (int left = 1 + random.nextInt(5); left > 0; left--) {
      operations.add(1 + random.nextInt(random.chance(70) ? 80 : 600));
    }
    return List.copyOf(operations);
  }

  private long leftBytes() {
    return random.chance(30) ? 0 : random.nextInt(30_000);
  }

  private long pauseMs() {
    return 1 + random.nextInt(1_000);
  }

  /// Hours, or years.
  private long jumpMs() {
    long most = random.chance(70) ? 2 * HOUR_MS : 2 * YEAR_MS;
    return random.upTo(2 * most) - most;
  }

  /// To before 1970, too.
  private long clientJumpMs() {
    return random.chance(50) ? jumpMs() : random.upTo(140 * YEAR_MS) - 70 * YEAR_MS;
  }

  private DiskFaults.Kind failing() {
    DiskFaults.Kind[] kinds = DiskFaults.Kind.values();
    return switch (random.nextInt(4)) {
      case 0 -> DiskFaults.Kind.SYNC;
      case 1 -> DiskFaults.Kind.DURABLE_WRITE;
      default -> kinds[random.nextInt(kinds.length)];
    };
  }

  Event.Ending ending() {
    Event.Ending[] all = Event.Ending.values();
    return all[random.nextInt(all.length)];
  }

  private Event.Direction direction() {
    Event.Direction[] all = Event.Direction.values();
    return all[random.nextInt(all.length)];
  }

  /// A client, or another broker.
  private String peer(int broker) {
    int brokers = script.brokers().size();
    return brokers > 1 && random.chance(20)
        ? "b" + (broker + 1 + random.nextInt(brokers - 1)) % brokers
        : client(broker).name();
  }

  /// Names the client's own broker, whose retention goes by the client's timestamps.
  private Event.Fault jumpClientClock(int broker) {
    Client client = client(broker);
    return new Event.JumpClientClock(client.broker(), client.name(), clientJumpMs());
  }

  /// The admin client of this broker, or any other client.
  private Client client(int broker) {
    List<Client> clients = new ArrayList<>();
    clients.add(new Client("a" + broker, broker));
    for (int i = 0; i < script.writers().size(); i++) {
      clients.add(new Client("w" + i, script.writers().get(i).broker()));
    }
    for (int i = 0; i < script.readers().size(); i++) {
      clients.add(new Client("r" + i, script.readers().get(i).broker()));
    }
    for (int i = 0; i < script.groups().size(); i++) {
      clients.add(new Client("g" + i + "m" + random.nextInt(4), script.groups().get(i).broker()));
    }
    for (int i = 0; i < script.repeaters().size(); i++) {
      clients.add(new Client("d" + i, script.repeaters().get(i).broker()));
    }
    for (int i = 0; i < script.transactors().size(); i++) {
      clients.add(new Client("x" + i, script.transactors().get(i).broker()));
    }
    for (Scenario.Pipeline pipeline : script.pipelines()) {
      Scenario.Group group = pipeline.group();
      clients.add(new Client(group.name() + "m" + random.nextInt(3), group.broker()));
    }
    return anyOf(clients);
  }

  private long downMs() {
    return random.chance(70) ? random.nextInt(2_000) : random.nextInt(20_000);
  }

  private long someMs() {
    return 500L + random.nextInt(40_000);
  }

  private record Client(String name, int broker) {}
}
