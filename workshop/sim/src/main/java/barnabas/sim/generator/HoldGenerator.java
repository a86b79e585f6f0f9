package barnabas.sim.generator;

import barnabas.metadata.image.Holds;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Layout;
import barnabas.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Makes the groups of a mixed scenario the holds of the topics that they read. One topic has such
/// a short retention that its group would otherwise miss most records. An operator moves a further
/// hold back and forth, also in a topic with transactions, and single disks are nearly full. Each
/// instance is used once.
final class HoldGenerator extends ClusterEventGenerator {
  private static final String TOPIC = "held";
  private static final String MOVED = "archive";

  HoldGenerator(SimRandomness random, ScenarioGenerator scenario, long safetyMs, Layout layout) {
    super(random, scenario, safetyMs, layout);
  }

  static void addTopic(SimRandomness random, ScenarioGenerator script) {
    Map<String, String> configs =
        Map.of(
            random.chance(50) ? "retention.ms" : "retention.bytes",
            "" + random.nextInt(2_000),
            "segment.ms",
            "" + (500 + random.nextInt(3_000)));
    script
        .topics()
        .add(new Scenario.Topic(0, TOPIC, 1 + random.nextInt(2), new TreeMap<>(configs)));
  }

  static void addGroup(ScenarioGenerator script) {
    script.addGroup(0, List.of(TOPIC));
  }

  @Override
  void generate() {
    setOnAllNodes("log.retention.check.interval.ms", 1_000 + random.nextInt(3_000));
    for (Scenario.Topic topic : script.topics()) {
      List<String> groups = new ArrayList<>();
      script.groups().stream()
          .filter(each -> each.topics().contains(topic.name()))
          .forEach(each -> groups.add(each.name()));
      if (topic.expires() && random.chance(70)) {
        groups.add(MOVED);
        moveHold(topic);
      }
      if (!groups.isEmpty() && !endsTiering(topic)) {
        topic.configs().put(Holds.GROUPS, String.join(",", groups));
        // Clocks jump by up to a year.
        topic.configs().put(Holds.EXTRA_MS, "-1");
      }
    }
    for (long atMs = 0; atMs < safetyMs; atMs += 500 + random.upTo(4_000)) {
      add(atMs, new Event.Write(anyOf(writers(0)), TOPIC, 1 + random.nextInt(8), 20, true));
    }
    if (random.chance(50)) {
      int broker = layout.nodes() - 1 - random.nextInt(layout.brokers());
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        add(
            anyTime(),
            new Event.FillDisk(
                broker, 20_000 + random.nextInt(200_000), 5_000 + random.upTo(30_000)));
      }
    }
  }

  /// The hold catches up, often to just before a marker, and is soon reset to the oldest record.
  private void moveHold(Scenario.Topic topic) {
    for (long atMs = random.upTo(5_000); atMs < safetyMs; atMs += 1_000 + random.upTo(8_000)) {
      int partition = random.nextInt(topic.partitions());
      add(atMs, new Event.MoveHold(0, MOVED, topic.name(), partition, random.nextInt(3)));
      if (random.chance(60)) {
        atMs += random.upTo(4_000);
        add(atMs, new Event.MoveHold(0, MOVED, topic.name(), partition, Integer.MAX_VALUE));
      }
    }
  }

  /// That deletes the uploaded records on request, which no hold prevents.
  private boolean endsTiering(Scenario.Topic topic) {
    return script.events().stream()
        .anyMatch(
            timed ->
                timed.act() instanceof Event.SwitchTiering change
                    && change.topic().equals(topic.name())
                    && change.mode() == Event.Tiering.OFF);
  }
}
