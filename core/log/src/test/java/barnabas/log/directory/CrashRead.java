package barnabas.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.sim.ports.SimConnection;
import barnabas.wire.Payload;
import java.nio.ByteBuffer;

/// Reads from a log while it is appended to, and holds the result for a while like a slow client.
/// The bytes must then still be those of the model. Runs on the log's loop.
final class CrashRead {
  private final CrashRig rig;
  private final CrashLog model;
  private final PartitionLog log;
  private final int generation;

  CrashRead(CrashRig rig, CrashLog model) {
    this.rig = rig;
    this.model = model;
    this.log = model.open();
    this.generation = generation();
  }

  void run() {
    long span = log.writtenOffset() - log.startOffset();
    if (span > 0 && isComparable()) {
      long back = rig.random.upTo(rig.random.chance(70) ? Math.min(span - 1, 10) : span - 1);
      long offset = log.writtenOffset() - 1 - back;
      log.read(
          offset, rig.random.nextInt(40_000), Long.MAX_VALUE, true, read -> hold(offset, read));
    }
  }

  private void hold(long offset, ReadResult read) {
    if (read instanceof ReadResult.Batches(Payload payload, long next, _)) {
      rig.loop(model).after(rig.random.nextInt(30), () -> compare(offset, next, payload));
    } else if (isComparable() && !rig.failing) {
      assertThat(read).as(where(offset)).isInstanceOf(ReadResult.OutOfRange.class);
      assertThat(offset).as(where(offset)).isLessThan(log.startOffset());
    }
  }

  private void compare(long offset, long next, Payload payload) {
    if (isComparable()) {
      assertThat(next).as(where(offset)).isGreaterThan(offset);
      ByteBuffer found = SimConnection.bytesOf(payload);
      for (CrashLog.Batch batch : model.from(offset)) {
        if (batch.baseOffset() < next) {
          byte[] bytes = new byte[batch.bytes().length];
          found.get(bytes);
          assertThat(bytes).as(where(offset)).isEqualTo(batch.bytes());
        }
      }
      assertThat(found.remaining()).as(where(offset)).isZero();
    }
    payload.release();
  }

  /// A cut changes the bytes of a file slice, and the model.
  private boolean isComparable() {
    return log.acceptsAppends()
        && generation() == generation
        && !model.isHarmed()
        && !model.epochsMayDiffer;
  }

  private int generation() {
    return log.segmented().metadata().generation();
  }

  private String where(long offset) {
    return "seed %s: %s, read at %d".formatted(rig.world.seed(), model, offset);
  }
}
