package barnabas.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimRandomness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Proves that the [Invariants] hold after every step of one to five voters and some observers, and
/// that they agree again afterwards. Messages are lost, doubled, held back and reordered; syncs are
/// late; nodes crash, resign and have full disks. In even seeds voters are added and removed, in
/// odd ones disks are emptied or put back from older copies, one at a time.
@Tag("slow")
class CoreStormTest {
  private static final int SEEDS = Integer.getInteger("barnabas.seeds", 150);
  private static final long FIRST_SEED = Long.getLong("quorum.coreStorm", 1);
  private static final int STEPS = 4_000;

  @Test
  void allLogsAgreeAfterEveryStep() {
    long terms = 0;
    long commits = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      Storm storm = new Storm(seed);
      try {
        storm.run();
      } catch (RuntimeException | AssertionError failed) {
        throw new AssertionError(
            "seed " + seed + ": " + storm.stage.up().stream().map(TraceFormat::of).toList(),
            failed);
      }
      terms += storm.stage.invariants.termsLed();
      commits += storm.stage.invariants.committedCount();
    }
    assertThat(terms).isGreaterThan(4L * SEEDS);
    assertThat(commits).isGreaterThan(20L * SEEDS);
  }

  private static final class Storm {
    private final SimRandomness random;
    private final RaftCluster stage;
    private final boolean losesDisks;
    private final int harmPercent;
    private final Map<NodeKey, Recovered> copies = new TreeMap<>();
    private final List<RaftCluster.Letter> held = new ArrayList<>();
    private final Set<Integer> apart = new TreeSet<>();
    private final List<Raft> resigned = new ArrayList<>();
    private int slowDisk;
    private int message;

    Storm(long seed) {
      random = new SimRandomness(seed);
      losesDisks = seed % 2 == 1;
      harmPercent = 1 + random.nextInt(6);
      int voters = losesDisks ? 3 + random.nextInt(3) : 1 + random.nextInt(5);
      stage = new RaftCluster(voters, voters + random.nextInt(3), 1 + random.nextInt(60), random);
      stage.narrator = SEEDS == 1 ? System.out::println : null;
    }

    void run() {
      for (int step = 0; step < STEPS; step++) {
        Machine machine = any();
        if (!machine.isUp()) {
          if (random.chance(10)) {
            stage.start(machine);
          }
        } else if (random.chance(harmPercent)) {
          harm(machine);
        } else if (!stage.letters.isEmpty() && random.chance(70)) {
          carry();
        } else {
          work(machine);
        }
      }
      calm();
    }

    private void carry() {
      RaftCluster.Letter letter =
          stage.letters.remove(random.chance(80) ? 0 : random.nextInt(stage.letters.size()));
      if (random.chance(3)) {
        held.add(letter);
      }
      if (apart.contains(letter.from().id) == apart.contains(letter.to().id) && random.chance(97)) {
        stage.deliver(letter);
      }
    }

    private void work(Machine machine) {
      if (machine.writing != null && random.chance(machine.id == slowDisk ? 3 : 60)) {
        stage.sync(machine);
      } else if (machine.raft.acceptsProposals() && random.chance(50)) {
        lead(machine);
      } else if (random.chance(8)) {
        stage.snapshot(machine);
      } else {
        stage.step(machine, Raft::tick);
      }
    }

    private void lead(Machine leader) {
      switch (random.nextInt(losesDisks ? 5 : 8)) {
        case 0, 1 -> stage.read(leader);
        case 5, 6 -> stage.step(leader, raft -> raft.addVoter(Machine.voter(any().key)));
        case 7 -> stage.step(leader, raft -> raft.removeVoter(any().key));
        default -> stage.step(leader, raft -> raft.propose(Machine.bytes("w" + message++)));
      }
    }

    private void harm(Machine machine) {
      switch (random.nextInt(13)) {
        case 0, 1 -> crash(machine);
        case 2, 3 -> apart.add(machine.id);
        case 4, 5 -> apart.clear();
        case 6 -> slowDisk = machine.id;
        case 7 -> machine.full = random.chance(20);
        case 8 -> copies.put(machine.key, machine.disk);
        case 9 -> loseDisk(machine);
        case 10 -> {
          if (machine.raft.leads()) {
            resigned.add(machine.raft);
            stage.step(machine, Raft::resign);
          }
        }
        case 11 -> stage.up().forEach(each -> stage.step(each, raft -> raft.died(machine.id)));
        default -> {
          stage.letters.addAll(held);
          held.clear();
        }
      }
    }

    private void crash(Machine machine) {
      if (machine.writing != null && random.chance(50)) {
        machine.sync();
      }
      held.removeIf(letter -> letter.from() == machine || letter.to() == machine);
      stage.crash(machine, random.chance(50));
    }

    private void loseDisk(Machine machine) {
      if (losesDisks && stage.machines.values().stream().allMatch(this::knowsOfNoLoss)) {
        crash(machine);
        if (copies.containsKey(machine.key)) {
          machine.restore(copies.get(machine.key));
        } else {
          machine.wipe(stage.founders);
        }
      }
    }

    private boolean knowsOfNoLoss(Machine machine) {
      VoterSet stored = new RaftLog(machine.disk.snapshot(), machine.disk.entries()).voters();
      return !machine.disk.ballot().outdated()
          && stage.founders.nodeIds().stream()
              .allMatch(id -> stored.votes(stage.machines.get(id).key));
    }

    /// Ends all faults. Nodes that have resigned start again, the others go on as they are.
    private void calm() {
      for (Machine machine : stage.machines.values()) {
        machine.full = false;
        if (machine.isUp() && resigned.contains(machine.raft)) {
          crash(machine);
        }
        if (!machine.isUp()) {
          stage.start(machine);
        }
      }
      for (int tick = 0; tick < 60; tick++) {
        stage.up().forEach(each -> stage.step(each, Raft::tick));
        stage.run(stage.up(), () -> false);
      }
      Machine leader =
          stage.up().stream().filter(each -> each.raft.acceptsProposals()).findAny().orElseThrow();
      stage.step(leader, raft -> raft.propose(Machine.bytes("end")));
      stage.run(stage.up(), () -> false);
      for (Machine machine : stage.up()) {
        assertThat(machine.state).endsWith("end").isEqualTo(leader.state);
        assertThat(machine.raft.storedIndex()).isEqualTo(leader.raft.lastIndex());
        assertThat(!losesDisks || knowsOfNoLoss(machine)).isTrue();
      }
    }

    private Machine any() {
      return stage.machines.get(1 + random.nextInt(stage.machines.size()));
    }
  }
}
