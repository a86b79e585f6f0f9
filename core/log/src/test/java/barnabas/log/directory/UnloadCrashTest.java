package barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.PartitionLog;
import barnabas.log.file.LogId;
import barnabas.log.readiness.Need;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.DiskFaults.Fault;
import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.ports.SimTuning;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests that small logs keep their acknowledged records while they are stored, unloaded, loaded,
/// given a folder and deleted, through kills, power cuts, failed syncs and lack of resources.
class UnloadCrashTest {
  private static final int SEEDS = Integer.getInteger("barnabas.unload.seeds", 60);
  private static final int LIVES = 6;
  private static final int LOGS = 4;
  private static final int ACTIONS_MAX = 150;

  @Test
  void acknowledgedRecordsSurvive() {
    for (int seed = 0; seed < SEEDS; seed++) {
      try {
        new Run(seed).run();
      } catch (AssertionError | RuntimeException failed) {
        throw new AssertionError("seed " + seed, failed);
      }
    }
  }

  /// The required and the possible records of a log.
  private static final class Model {
    private final LogId id;
    private final List<String> records = new ArrayList<>();
    private long acknowledged;
    private long startAcknowledged;
    private boolean deleting;
    private boolean deleted;
    private PartitionLog log;

    Model(int partition) {
      id = new LogId(LogWorld.LOG.topicId(), partition);
    }

    void noteAcknowledged() {
      acknowledged = Math.max(acknowledged, log.safeOffset());
    }
  }

  private static final class Run {
    private final LogWorld w;
    private final SimRandomness random;
    private final List<Model> models = IntStream.range(0, LOGS).mapToObj(Model::new).toList();
    private int values;

    Run(long seed) {
      w = new LogWorld(seed, SimTuning.ROUGH);
      w.unload = new UnloadSettings(5 + seed % 20, 0);
      w.checkpointMs = 20 + seed % 7 * 100;
      random = w.world.random();
    }

    void run() {
      for (int life = 0; life < LIVES; life++) {
        start();
        live(life);
      }
      start();
    }

    private void start() {
      w.medium().faults(DiskFaults.NONE);
      w.start();
      w.crowd();
      for (Model model : models) {
        boolean found = w.directory.logs().contains(model.id);
        assertThat(found && model.deleted).as("%s returns", model.id).isFalse();
        if (found) {
          w.open(model.id);
        } else {
          assertThat(model.deleting || model.acknowledged == 0).as("%s is lost", model.id).isTrue();
          model.records.clear();
          model.acknowledged = 0;
          model.startAcknowledged = 0;
          w.create(model.id);
        }
        model.log = w.log;
        check(model);
      }
    }

    private void check(Model model) {
      int start = (int) w.log.startOffset();
      int end = (int) w.log.endOffset();
      // A deletion that was not completed may have dropped records.
      assertThat((long) end)
          .isBetween(model.deleting ? 0 : model.acknowledged, (long) model.records.size());
      assertThat((long) start).isGreaterThanOrEqualTo(model.startAcknowledged);
      model.records.subList(end, model.records.size()).clear();
      model.acknowledged = end;
      model.deleting = false;
      model.deleted = false;
      assertThat(w.records(start, 1 << 20)).isEqualTo(model.records.subList(start, end));
    }

    private void live(int epoch) {
      int run = w.node.processRuns();
      if (random.chance(50)) {
        w.medium().faults(this::fault);
      }
      if (random.chance(70)) {
        w.node.cutPowerAfter(1 + random.upTo(250));
      } else {
        w.node.killAfter(1 + random.upTo(250));
      }
      for (int i = 0; i < ACTIONS_MAX && w.node.processRuns() == run; i++) {
        Model model = models.get(random.nextInt(LOGS));
        w.loop().post(() -> act(model, epoch));
        w.world.runUntil(() -> w.node.processRuns() != run, random.chance(70) ? 2 : 80);
      }
      if (w.node.processRuns() == run) {
        w.node.killAfter(Long.MAX_VALUE);
        w.node.kill();
      }
      models.forEach(Model::noteAcknowledged);
      w.node.powerOn();
    }

    private Fault fault(DiskFaults.Operation operation) {
      if (operation.kind() == Kind.SYNC && random.chance(4)) {
        return Fault.broken();
      }
      boolean opens = operation.kind() == Kind.OPEN || operation.kind() == Kind.LIST;
      return opens && random.chance(5) ? new DiskFaults.Fails("Too many open files") : Fault.NONE;
    }

    private void act(Model model, int epoch) {
      int choice = random.nextInt(100);
      if (model.log.isClosed()) {
        return;
      }
      if (choice < 3) {
        model.deleting = true;
        w.registry.delete(model.id, Outcome.of(_ -> model.deleted = true, _ -> {}));
      } else if (choice < 6) {
        model.log.deleteRecordsBefore(
            random.upTo(model.log.safeOffset()),
            Outcome.of(start -> model.startAcknowledged = start, _ -> {}));
      } else {
        append(model, epoch, LogWorld.value(values++, random.nextInt(choice < 90 ? 300 : 3_000)));
      }
      models.forEach(each -> each.log.noteCommitted(each.log.safeOffset()));
    }

    private void append(Model model, int epoch, String value) {
      PartitionLog log = model.log;
      long offset = log.endOffset();
      ByteBuffer batch = LogWorld.batch(offset, epoch, w.node.wallMs(), value).bytes();
      if (!log.isReady(new Need.Append(batch))) {
        log.whenReady(
            new Need.Append(batch),
            failure -> {
              if (failure == null) {
                append(model, epoch, value);
              }
            });
      } else if (log.acceptsAppends()) {
        model.records.subList((int) offset, model.records.size()).clear();
        model.records.add(offset + "=" + value);
        log.append(batch);
      }
    }
  }
}
