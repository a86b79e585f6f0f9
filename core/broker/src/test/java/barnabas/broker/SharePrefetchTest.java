package barnabas.broker;

import static barnabas.broker.ShareCaller.ACCEPT;
import static barnabas.broker.ShareCaller.RELEASE;
import static barnabas.broker.ShareCaller.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.BatchBuilder;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.record.DueTime;
import barnabas.sim.ports.DiskFaults;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Scheduled records whose batches are not cached when they are due.
class SharePrefetchTest extends ShareFixture {
  @Test
  void aSlowReadDoesNotDelayADueRecord() {
    long firstMs = node.machine.wallMs() + 60_000;
    for (int i = 0; i < 5; i++) {
      var due = List.of(DueTime.header(firstMs + (4 - i) * 300));
      produce(new BatchBuilder().append(firstMs - 60_000, null, ByteBuffer.allocate(40_000), due));
    }
    member().fetch(9, 100);
    restart();
    ShareCaller worker = member();
    assertThat(worker.fetch(9, 100)).isEmpty();
    node.machine
        .medium("data")
        .faults(DiskFaults.always(new DiskFaults.Slow(100_000_000), DiskFaults.Kind.READ));
    while (node.machine.wallMs() < firstMs - 1_000) {
      assertThat(worker.fetch(9, 500)).isEmpty();
    }

    for (int i = 0; i < 5; i++) {
      assertThat(worker.fetch(9, 2_000)).containsExactly(4 - i + "x1");
      assertThat(node.machine.wallMs() - (firstMs + i * 300)).isBetween(0L, 50L);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "GZIP"})
  void recordsOfOneBatchWithScatteredTimesComeInTheOrderOfTheirTimes(Compression codec) {
    long firstMs = node.machine.wallMs() + 60_000;
    var batch = new BatchBuilder().compression(CompressionChoice.of(codec));
    for (int offset = 0; offset < 100; offset++) {
      long dueMs = firstMs + offset * 37 % 100 * 1_000;
      batch.append(firstMs - 60_000, null, bytes("" + offset), List.of(DueTime.header(dueMs)));
    }
    produce(batch);
    member().fetch(9, 100);
    restart();
    node.world.runFor(firstMs - 500 - node.machine.wallMs());
    ShareCaller worker = member();

    for (int second = 0; second < 100; second++) {
      int offset = second * 73 % 100;
      assertThat(worker.fetch(9, 5_000)).containsExactly(offset + "x1");
      assertThat(worker.records.getFirst().value()).isEqualTo(bytes("" + offset));
      worker.must(ACCEPT, offset, offset);
    }
  }

  @Test
  void recordsThatAPartialReadLacksAreNotLost() {
    long firstMs = node.machine.wallMs() + 60_000;
    var batch = new BatchBuilder();
    for (long dueMs : new long[] {firstMs + 15_000, firstMs}) {
      batch.append(firstMs - 60_000, null, bytes("v"), List.of(DueTime.header(dueMs)));
    }
    produce(batch);
    member().fetch(9, 100);
    restart();
    node.world.runFor(firstMs - 5_000 - node.machine.wallMs());
    ShareCaller worker = member();
    assertThat(worker.fetch(99, 6_000)).containsExactly("1x1");

    // The record at offset 0 is copied while the other is acquired.
    for (int second = 0; second < 16; second++) {
      node.world.runFor(1_000);
      worker.must(RENEW, 1, 1);
    }
    worker.must(RELEASE, 1, 1);

    assertThat(worker.fetch(99)).containsExactly("0x1");
    assertThat(worker.fetch(99)).containsExactly("1x2");
  }
}
