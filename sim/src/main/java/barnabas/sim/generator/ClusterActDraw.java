package barnabas.sim.generator;

import barnabas.client.TopicPartition;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.Act;
import barnabas.sim.scenario.Layout;
import barnabas.sim.scenario.Story;
import java.util.List;

/// Draws acts into the story of a cluster. Used once.
abstract sealed class ClusterActDraw extends ActDraw
    permits SwarmDraw, FailoverDraw, OperationsDraw, MoveDraw {
  /// Stands for the broker of a fault that is aimed.
  static final int AIMED = 0;

  /// All nodes, or all directories.
  static final int ALL = -1;

  protected final Layout layout;

  ClusterActDraw(SimRandomness chance, StoryDraw story, long safetyMs, Layout layout) {
    super(chance, story, safetyMs);
    this.layout = layout;
  }

  /// The process is killed, or loses its power.
  final Act.Fault crash(long downMs) {
    return chance.chance(50) ? new Act.Kill(AIMED, downMs) : new Act.CutPower(AIMED, downMs);
  }

  final Act.Fault destruction(long downMs) {
    return new Act.DestroyDisk(
        AIMED, chance.chance(60) ? ALL : 1 << chance.nextInt(2), chance.chance(30), downMs);
  }

  final Act.CutPeers cutOff(Act.Traffic traffic, long ms) {
    return new Act.CutPeers(AIMED, ALL, traffic, direction(), ms);
  }

  final Act.Direction direction() {
    return chance.chance(50) ? Act.Direction.BOTH : anyOf(List.of(Act.Direction.values()));
  }

  /// Records are under way at a time, and more come for a while, most of them to the first topic.
  final void writesAround(long atMs, long spanMs) {
    write(atMs - chance.nextInt(15));
    write(atMs - chance.nextInt(40));
    for (int left = 1 + chance.nextInt(4); left > 0; left--) {
      write(atMs + chance.upTo(spanMs));
    }
    if (!story.repeaters().isEmpty()) {
      add(atMs - chance.nextInt(20), new Act.Send(0, false));
      add(atMs + chance.upTo(spanMs), new Act.Send(0, true));
    }
  }

  private void write(long atMs) {
    Story.Topic topic = chance.chance(70) ? story.topics().getFirst() : anyOf(story.topics());
    if (story.writers().isEmpty() || (!story.transactors().isEmpty() && chance.chance(15))) {
      List<TopicPartition> partitions = story.transactors().getFirst().partitions();
      add(
          atMs,
          new Act.Transact(
              chance.nextInt(story.transactors().size()),
              List.of(anyOf(partitions)),
              chance.chance(30),
              0,
              Act.Finish.COMMIT));
    } else {
      add(
          atMs,
          new Act.Write(
              anyOf(writers(0)),
              topic.name(),
              1 + chance.nextInt(5),
              8 + chance.nextInt(100),
              true));
    }
  }
}
