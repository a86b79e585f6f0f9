package barnabas.broker;

import static barnabas.broker.TwoDisks.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that one complete log remains, whichever fault interrupts a directory move. Faults hit the
/// folder operations; with `-Dmoves.seed=N` they hit all operations, with random timing.
final class InterruptedDirectoryMoveTest {
  private static final long SEED = Long.getLong("moves.seed", 0);

  enum Blow {
    POWER_CUT,
    KILL,
    BROKEN_DISK,
    FULL_DISK
  }

  @ParameterizedTest
  @EnumSource
  void oneWholeLogIsLeft(Blow blow) {
    int step = 0;
    while (new Story(blow, step).play()) {
      step++;
    }

    assertThat(step).isGreaterThan(5);
  }

  private static final class Story {
    private final Blow blow;
    private final int step;
    private final Nodes nodes;
    private final TwoDisks disks;
    private final SimNode machine;
    private final List<String> written = new ArrayList<>();
    private int operations;

    Story(Blow blow, int step) {
      this.blow = blow;
      this.step = step;
      this.nodes =
          new Nodes(new SimWorld(SEED + step, SEED == 0 ? SimTuning.CALM : SimTuning.ROUGH), 1);
      this.disks = TwoDisks.of(nodes, 1);
      this.machine = nodes.machine(1);
    }

    /// @return whether the move had that many steps
    boolean play() {
      nodes.createTopic(TOPIC, 1);
      assertThat(produce()).isTrue();

      move();
      if (blow == Blow.KILL || blow == Blow.POWER_CUT) {
        machine.kill();
        restart();
      }
      assertThat(produce() || blow == Blow.BROKEN_DISK).as("serves after step %d", step).isTrue();
      machine.cutPower();
      restart();

      assertThat(disks.values(0)).as("after step %d", step).isEqualTo(written);
      disks.awaitOnlyIn(disks.home());
      return operations > step;
    }

    private void move() {
      String target = disks.other();
      TwoDisks.PATHS.forEach(path -> disks.disk(path).faults(this::strike));
      nodes.caller(1).send(TwoDisks.request(TOPIC, target, 0), 2);
      nodes.world.runFor(1_000);
      TwoDisks.PATHS.forEach(path -> disks.disk(path).faults(DiskFaults.NONE));
    }

    private DiskFaults.Fault strike(DiskFaults.Operation operation) {
      if (!counts(operation) || operations++ != step) {
        return DiskFaults.Fault.NONE;
      }
      return switch (blow) {
        case BROKEN_DISK -> DiskFaults.Fault.broken();
        case FULL_DISK -> DiskFaults.Fault.full();
        case KILL -> {
          machine.killAfter(0);
          yield DiskFaults.Fault.NONE;
        }
        case POWER_CUT -> {
          machine.cutPowerAfter(0);
          yield DiskFaults.Fault.NONE;
        }
      };
    }

    private static boolean counts(DiskFaults.Operation operation) {
      return SEED != 0 || operation.path().isEmpty() || operation.kind() == DiskFaults.Kind.RENAME;
    }

    private void restart() {
      machine.powerOn();
      nodes.start(1);
      nodes.world.runFor(500);
    }

    private boolean produce() {
      String value = "record " + written.size();
      return nodes.produce(TOPIC, 0, value) == ErrorCode.NONE && written.add(value);
    }
  }
}
