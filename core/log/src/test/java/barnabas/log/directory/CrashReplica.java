package barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.AppendResult;
import barnabas.log.PartitionLog;
import barnabas.log.producer.ProducerSnapshot;
import barnabas.log.repair.Donor;
import barnabas.log.repair.LogRepair;
import barnabas.world.Outcome;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// The replication operations in a [CrashRig]: copying, resetting the log, and repair. The model
/// acts as the source replica.
record CrashReplica(CrashRig rig, CrashLog model) implements Donor {
  private static final int REPAIRS_MAX = 100;

  /// Appends as a follower does, whose buffer is used again as soon as it is free.
  static AppendResult copy(PartitionLog log, ByteBuffer batches) {
    int[] releases = {0};
    return log.appendCopied(
        batches,
        true,
        () -> {
          assertThat(++releases[0]).isOne();
          Arrays.fill(batches.array(), (byte) 0x55);
        });
  }

  /// Empties the log: behind its end, or by a truncation before its start.
  void restart() {
    PartitionLog log = model.open();
    if (model.truncating != null || log.isClosed()) {
      return;
    }
    boolean back = log.startOffset() > 0 && rig.random.chance(50);
    long offset =
        back ? rig.random.upTo(log.startOffset() - 1) : log.endOffset() + 1 + rig.random.nextInt(9);
    model.truncating = offset;
    model.restarting = true;
    model.truncated = true;
    rig.scenario.report(rig, model, "restart at " + offset);
    Outcome<Long> done =
        Outcome.of(
            end -> {
              assertThat(List.of(end, log.startOffset())).containsOnly(offset);
              assertThat(log.producers().isBlank()).isTrue();
              assertThat(log.epochs().entries()).isEmpty();
              model.restarted(offset, end);
            },
            rig::failed);
    if (back) {
      log.truncate(offset, () -> true, done);
    } else {
      log.restartAt(offset, ProducerSnapshot.NONE, () -> true, done);
    }
  }

  /// Begins a repair beside all else that goes on, if damage is known.
  void repair(Consumer<String> ended) {
    PartitionLog log = model.open();
    if (model.repairing == log || log.damages().isEmpty()) {
      return;
    }
    model.repairing = log;
    log.noteCommitted(log.safeOffset());
    rig.scenario.report(rig, model, "repair " + log.damages());
    new LogRepair(
            log,
            List.of(this),
            reason -> {
              rig.scenario.report(rig, model, "the repair ended: " + reason);
              model.repairing = null;
              ended.accept(reason);
            })
        .start();
  }

  /// Repairs all that is known. From then on the log has to be as if nothing had happened, unless
  /// it believes a damaged epoch or start.
  void repairAll() {
    if (model.epochsMayDiffer || model.startMayBeLost) {
      return;
    }
    List<String> reasons = new ArrayList<>();
    while (!model.open().damages().isEmpty()) {
      int attempts = reasons.size();
      assertThat(attempts)
          .as("seed %s: %s: %s", rig.world.seed(), model, reasons)
          .isLessThan(REPAIRS_MAX);
      rig.loop(model).post(() -> repair(reasons::add));
      rig.await(rig.node.processRuns(), () -> reasons.size() > attempts);
    }
    model.heal();
  }

  @Override
  public String name() {
    return "the model";
  }

  @Override
  public boolean isInSync() {
    return true;
  }

  @Override
  public void fetch(long offset, int maxBytes, Consumer<Answer> answer) {
    var bytes = new ByteArrayOutputStream();
    model.from(offset).stream()
        .limit(1 + rig.random.nextInt(20))
        .forEach(batch -> bytes.writeBytes(batch.bytes()));
    Answer given =
        bytes.size() == 0
            ? new Nothing("it ends")
            : new Copy(ByteBuffer.wrap(bytes.toByteArray()), 0);
    rig.loop(model).post(() -> answer.accept(given));
  }
}
