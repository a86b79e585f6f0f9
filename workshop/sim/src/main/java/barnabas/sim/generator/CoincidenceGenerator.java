package barnabas.sim.generator;

import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Scenario;
import java.util.List;

/// Generates faults that coincide with a vulnerable moment, which independent random timing would
/// produce too rarely. Each instance is used once.
final class CoincidenceGenerator extends EventGenerator {
  private static final int COUNT_MAX = 6;
  private static final int BURST_MAX = 12;

  /// More than the journal takes: such a batch is synced in its partition's file.
  private static final int LARGE_BYTES_MAX = 14_000;

  /// Files whose change is one step of several.
  private static final List<String> STEPS =
      List.of(
          ".*/facts.*",
          ".*/\\d+\\.blocks",
          ".*/\\d+\\.producers",
          ".*/(epochs|deleted-producers).*",
          "checkpoint.*",
          "clean-shutdown.*",
          "metadata/.*");

  private static final List<String> STEPS_OF_COMPACTION = List.of(".*\\.cleaned", ".*\\.swap");

  CoincidenceGenerator(SimRandomness random, ScenarioGenerator scenario, long safetyMs) {
    super(random, scenario, safetyMs);
  }

  @Override
  void generate() {
    for (int left = random.nextInt(COUNT_MAX + 1); left > 0; left--) {
      int broker = random.nextInt(script.brokers().size());
      long atMs = anyTime();
      switch (random.nextInt(10)) {
        case 0 -> fullWhileWritten(broker, atMs);
        case 1 -> stalledWhileWritten(broker, atMs);
        case 2 -> tornWhileWritten(broker, atMs);
        case 3 -> crashesAfterStart(broker, atMs);
        case 4 -> membersDieWithIt(broker, atMs);
        case 5 -> startsOnFullDisk(broker, atMs);
        case 6 -> startsWithCorruptCheckpoints(broker, atMs);
        default -> endsBetweenTwoSteps(broker, atMs);
      }
    }
  }

  /// The power goes between the steps of something that takes several: a new segment, a move of a
  /// log's start, a checkpoint, a swap of compacted segments.
  private void endsBetweenTwoSteps(int broker, long atMs) {
    List<String> steps = random.chance(50) ? STEPS : STEPS_OF_COMPACTION;
    String files = anyOf(steps);
    add(atMs, new Event.CutPowerAt(broker, files, 1 + random.nextInt(8), random.nextInt(1_500)));
    burst(broker, atMs, 10_000, 400);
  }

  /// The disk fills up and is freed while batches are in flight, and then the broker crashes.
  private void fullWhileWritten(int broker, long atMs) {
    long atOnceMs = atMs;
    for (int times = 1 + random.nextInt(4); times > 0; times--) {
      long fullMs = 500 + random.nextInt(8_000);
      add(atOnceMs, new Event.FillDisk(broker, random.nextInt(3_000), fullMs));
      burst(broker, atOnceMs, fullMs, 400);
      atOnceMs += fullMs + random.nextInt(3_000);
    }
    burst(broker, atOnceMs - 2_000, 3_000, 400);
    if (random.chance(80)) {
      add(atOnceMs + random.nextInt(1_000), end(broker));
    }
  }

  /// Operations take so long that requests are given up before they are done.
  private void stalledWhileWritten(int broker, long atMs) {
    long stalledMs = 2_000 + random.nextInt(15_000);
    add(atMs, new Event.StallDisk(broker, stalledMs));
    burst(broker, atMs - 500, 3_000, 400);
    if (random.chance(50)) {
      add(atMs + stalledMs + random.nextInt(1_000), end(broker));
    }
  }

  /// Cuts the power during writes that span several sectors of the disk.
  private void tornWhileWritten(int broker, long atMs) {
    add(atMs, new Event.CutPowerMidway(broker, 1 + random.nextInt(60), random.nextInt(2_000)));
    burst(broker, atMs, 2_000, random.chance(50) ? 400 : LARGE_BYTES_MAX);
  }

  /// The broker ends once more when it has hardly begun.
  private void crashesAfterStart(int broker, long atMs) {
    long againMs = atMs;
    add(againMs, random.chance(60) ? new Event.Stop(broker, 100) : end(broker));
    for (int times = 1 + random.nextInt(4); times > 0; times--) {
      burst(broker, againMs, 4_000, 300);
      againMs += 300 + random.nextInt(4_000);
      add(againMs, end(broker));
    }
  }

  /// Group members die while the broker is down.
  private void membersDieWithIt(int broker, long atMs) {
    // Late in the scenario, no other join or leave triggers a rebalance.
    long endMs = random.chance(50) ? safetyMs - 1 - random.nextInt(5_000) : atMs;
    for (int group : groups(broker)) {
      add(endMs - 20_000, new Event.Join(group));
      add(endMs - 15_000, new Event.Join(group));
      add(endMs + random.nextInt(2_000) - 1_000, new Event.Die(group));
    }
    add(endMs, end(broker));
  }

  /// The broker starts on a full disk while groups try to commit.
  private void startsOnFullDisk(int broker, long atMs) {
    burst(broker, atMs - 2_000, 4_000, 400);
    add(atMs, new Event.FillDisk(broker, random.nextInt(2_000), 2_000 + random.nextInt(20_000)));
    add(atMs + random.nextInt(2_000), end(broker));
  }

  /// The broker starts with corrupt checkpoints and snapshots, and producers resend earlier
  /// batches.
  private void startsWithCorruptCheckpoints(int broker, long atMs) {
    add(atMs, new Event.RotFiles(broker, 30 + random.nextInt(100), random.nextInt(1_000)));
    for (int repeater = 0; repeater < script.repeaters().size(); repeater++) {
      for (int times = 3; times > 0; times--) {
        add(atMs + 1_000 + random.nextInt(5_000), new Event.Send(repeater, true));
      }
    }
  }

  private Event.Fault end(int broker) {
    long downMs = random.nextInt(1_500);
    return switch (random.nextInt(3)) {
      case 0 -> new Event.Kill(broker, downMs);
      case 1 -> new Event.CutPower(broker, downMs);
      default -> new Event.CutPowerMidway(broker, 1 + random.nextInt(60), downMs);
    };
  }

  /// Writers write to one topic within a short time.
  private void burst(int broker, long fromMs, long spanMs, int bytesMax) {
    List<Scenario.Topic> topics = topics(broker);
    Scenario.Topic topic = anyOf(topics);
    List<Integer> writers = writers(broker);
    for (int left = 2 + random.nextInt(BURST_MAX); left > 0; left--) {
      int writer = anyOf(writers);
      int records = 1 + random.nextInt(8);
      int bytes = 8 + random.nextInt(random.chance(20) ? LARGE_BYTES_MAX : bytesMax);
      add(
          fromMs + random.upTo(spanMs),
          new Event.Write(writer, topic.name(), records, bytes, random.chance(50)));
    }
  }
}
