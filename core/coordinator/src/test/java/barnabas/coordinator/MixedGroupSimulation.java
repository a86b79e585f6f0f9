package barnabas.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.assignment.FakeTopics;
import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.GroupState;
import barnabas.metadata.image.PartitionId;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// A seeded simulation of a group with clients of both protocols that join, leave, crash, lose
/// responses, change subscriptions and return. Meanwhile topics are created, expanded and deleted,
/// and the coordinator crashes, commits late, rejects appends and loses uncommitted ones.
///
/// Checked throughout: no two members read the same partition, and the live state equals a replay
/// of the log. Checked at the end, without faults: every subscribed partition is read, as the
/// coordinator has assigned it.
final class MixedGroupSimulation {
  static final String GROUP = "g";
  static final int SESSION_TIMEOUT_MS = 10_000;
  static final int REBALANCE_TIMEOUT_MS = 20_000;
  private static final List<String> TOPICS = List.of("a", "b", "c", "d");
  private static final int SETTLE_MS = 150_000;
  private static final int REPLAY_EVERY = 10;

  private final SimWorld world;
  private final SimNode node;
  private final SimRandomness random;
  private final MemoryLog log = new MemoryLog();
  private final FakeTopics topics = new FakeTopics();
  private final List<SimulatedMember> people = new ArrayList<>();
  private final int classicPercent;
  private GroupCoordinator coordinator;
  private int incarnation;
  private int born;
  private boolean unruly = true;
  private int moves;

  /// @param classicPercent how many of the clients speak the classic protocol
  MixedGroupSimulation(long seed, int classicPercent) {
    this.classicPercent = classicPercent;
    world = new SimWorld(seed);
    node = world.node("n");
    random = world.random().fork();
    topics.put("a", 5);
    topics.put("b", 3);
    start();
  }

  SimRandomness random() {
    return random;
  }

  GroupCoordinator coordinator() {
    return coordinator;
  }

  FakeTopics topics() {
    return topics;
  }

  int incarnation() {
    return incarnation;
  }

  boolean isUnruly() {
    return unruly;
  }

  /// How often something moved.
  int moves() {
    return moves;
  }

  SortedSet<String> someTopics() {
    SortedSet<String> some = new TreeSet<>();
    TOPICS.stream().filter(topic -> random.chance(60)).forEach(some::add);
    some.add(TOPICS.get(random.nextInt(2)));
    return some;
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      step();
      check();
      if (i % REPLAY_EVERY == 0) {
        assertThat(coordinator.stored().state()).isEqualTo(log.replayed().state());
      }
    }
    settle();
    assertThat(coordinator.stored().state()).isEqualTo(log.replayed().state());
  }

  private void step() {
    int dice = random.nextInt(100);
    if (dice < 70 && !people.isEmpty()) {
      people.get(random.nextInt(people.size())).act();
    } else if (dice < 85) {
      world.runFor(random.chance(10) ? random.nextInt(9_000) : random.nextInt(300));
    } else if (dice < 90) {
      come();
    } else if (dice < 93) {
      changeTopics();
    } else {
      shake(dice);
    }
    if (random.chance(70)) {
      commit(log.committed() + random.nextInt(log.end() - log.committed() + 1));
    }
  }

  private void come() {
    people.removeIf(each -> !each.alive);
    if (people.size() < 6) {
      String name = "p" + born++;
      boolean fixed = random.chance(20);
      SimulatedMember newcomer =
          random.chance(classicPercent)
              ? new ClassicProtocolMember(this, name)
              : new ConsumerProtocolMember(this, name, fixed ? "i" + random.nextInt(2) : null);
      newcomer.topics = someTopics();
      people.add(newcomer);
    }
  }

  private void changeTopics() {
    String topic = TOPICS.get(random.nextInt(TOPICS.size()));
    if (random.chance(30)) {
      topics.remove(topic);
    } else {
      int had = topics.partitions(List.of(topic)).size();
      topics.put(topic, had + 1 + random.nextInt(4));
    }
  }

  private void shake(int dice) {
    switch (dice) {
      case 93 -> {
        node.kill();
        log.crash(random.nextInt(log.end() - log.committed() + 1));
        start();
      }
      case 94 -> {
        coordinator.lost(new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "lost"));
        log.crash(random.nextInt(log.end() - log.committed() + 1));
        coordinator.load(refusal -> assertThat(refusal).isNull());
      }
      case 95 -> log.refuse();
      default -> log.accept();
    }
  }

  private void start() {
    incarnation++;
    people.forEach(SimulatedMember::cutOff);
    coordinator =
        TestCoordinators.create(node, node.loop("loop"), TestSettings.GROUPS, topics, log);
    coordinator.load(refusal -> assertThat(refusal).isNull());
  }

  private void commit(int offset) {
    log.commit(offset);
    coordinator.committed(offset);
  }

  /// No two members read the same partition.
  void check() {
    if (!coordinator.isOpen()) {
      return;
    }
    Map<PartitionId, SimulatedMember> readers = new TreeMap<>();
    for (SimulatedMember each : people) {
      if (each.alive && isMember(each)) {
        for (PartitionId partition : each.reads) {
          SimulatedMember other = readers.put(partition, each);
          assertThat(other).as("%s reads %s too: %s", each, partition, stored()).isNull();
        }
      }
    }
  }

  private ConsumerGroup stored() {
    return coordinator.stored().consumer(GROUP);
  }

  private boolean isMember(SimulatedMember each) {
    ClassicGroup classic = coordinator.stored().group(GROUP);
    return stored().members().containsKey(each.memberId())
        || (classic != null && classic.member(each.memberId()) != null);
  }

  private void settle() {
    unruly = false;
    log.accept();
    for (int ms = 0; ms < SETTLE_MS; ms += 100) {
      world.runFor(100);
      while (log.committed() < log.end()) {
        commit(log.end());
      }
      for (SimulatedMember each : List.copyOf(people)) {
        if (each.alive) {
          each.goOn();
        }
      }
      check();
    }
    checkEnd();
  }

  private void checkEnd() {
    SortedSet<String> wanted = new TreeSet<>();
    SortedSet<PartitionId> read = new TreeSet<>();
    for (SimulatedMember each : people) {
      if (each.alive && isMember(each)) {
        wanted.addAll(each.topics);
        read.addAll(each.reads);
        moves += each.reads.size();
        if (!stored().isNothing()) {
          assertThat(each.reads)
              .as("%s in %s", each, stored())
              .isEqualTo(stored().target(each.memberId()));
        }
      }
    }
    assertThat(read).as("%s in %s", people, stored()).isEqualTo(topics.partitions(wanted));
    if (!stored().isNothing() && !stored().members().isEmpty()) {
      assertThat(stored().state()).isEqualTo(GroupState.STABLE);
    }
  }
}
