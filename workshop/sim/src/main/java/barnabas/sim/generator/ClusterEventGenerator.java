package barnabas.sim.generator;

import barnabas.client.TopicPartition;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Layout;
import barnabas.sim.scenario.Scenario;
import java.util.List;

/// Base class of the generators that add events to a cluster scenario. Used once.
abstract sealed class ClusterEventGenerator extends EventGenerator
    permits SwarmGenerator, FailoverGenerator, OperationsGenerator, MoveGenerator {
  /// Stands for the broker of a fault that is aimed.
  static final int AIMED = 0;

  /// All nodes, or all directories.
  static final int ALL = -1;

  protected final Layout layout;

  ClusterEventGenerator(
      SimRandomness random, ScenarioGenerator scenario, long safetyMs, Layout layout) {
    super(random, scenario, safetyMs);
    this.layout = layout;
  }

  /// The process is killed, or loses its power.
  final Event.Fault crash(long downMs) {
    return chance.chance(50) ? new Event.Kill(AIMED, downMs) : new Event.CutPower(AIMED, downMs);
  }

  final Event.Fault destruction(long downMs) {
    return new Event.DestroyDisk(
        AIMED, chance.chance(60) ? ALL : 1 << chance.nextInt(2), chance.chance(30), downMs);
  }

  final Event.CutPeers cutOff(Event.Traffic traffic, long ms) {
    return new Event.CutPeers(AIMED, ALL, traffic, direction(), ms);
  }

  final Event.Direction direction() {
    return chance.chance(50) ? Event.Direction.BOTH : anyOf(List.of(Event.Direction.values()));
  }

  /// Records are under way at a time, and more come for a while, most of them to the first topic.
  final void writesAround(long atMs, long spanMs) {
    write(atMs - chance.nextInt(15));
    write(atMs - chance.nextInt(40));
    for (int left = 1 + chance.nextInt(4); left > 0; left--) {
      write(atMs + chance.upTo(spanMs));
    }
    if (!story.repeaters().isEmpty()) {
      add(atMs - chance.nextInt(20), new Event.Send(0, false));
      add(atMs + chance.upTo(spanMs), new Event.Send(0, true));
    }
  }

  private void write(long atMs) {
    Scenario.Topic topic = chance.chance(70) ? story.topics().getFirst() : anyOf(story.topics());
    if (story.writers().isEmpty() || (!story.transactors().isEmpty() && chance.chance(15))) {
      List<TopicPartition> partitions = story.transactors().getFirst().partitions();
      add(
          atMs,
          new Event.Transact(
              chance.nextInt(story.transactors().size()),
              List.of(anyOf(partitions)),
              chance.chance(30),
              0,
              Event.Finish.COMMIT));
    } else {
      add(
          atMs,
          new Event.Write(
              anyOf(writers(0)),
              topic.name(),
              1 + chance.nextInt(5),
              8 + chance.nextInt(100),
              true));
    }
  }
}
