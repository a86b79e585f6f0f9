package barnabas.sql.flink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.engine.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ParallelRunTest {
  private static final byte[] SMALL = {};
  private static final byte[] LARGE = new byte[ParallelRun.BUFFER_BYTES_MAX / 3];

  @Test
  void packetsLeaveInTheOrderOfASerialRunAndFewAreBuffered() {
    for (int seed = 0; seed < 50; seed++) {
      var random = new Random(seed);
      int count = 1 + random.nextInt(4);
      int[] owners = random.ints(200, 0, count).toArray();
      int[] results = random.ints(owners.length, 0, 6).toArray();
      var buffered = new AtomicInteger();
      List<ParallelRun.Part> parts = new ArrayList<>();
      for (int part : IntStream.range(0, count).toArray()) {
        parts.add(
            out -> {
              for (int at = 0; at < owners.length; at++) {
                for (int i = 0; owners[at] == part && i < results[at]; i++) {
                  out.moveTo(at);
                  buffered.incrementAndGet();
                  out.accept(new Packet(10 * at + i, SMALL, LARGE));
                }
              }
            });
      }
      List<Integer> emitted = new ArrayList<>();

      ParallelRun.run(
          parts,
          packet -> {
            assertThat(buffered.getAndDecrement()).isLessThanOrEqualTo(3 * count);
            emitted.add(packet.stage());
          });

      assertThat(emitted).as("seed " + seed).isSorted().hasSize(IntStream.of(results).sum());
    }
  }

  @Test
  void aFailureIsThrownAfterThePacketsBeforeIt() {
    List<Integer> emitted = new ArrayList<>();
    ParallelRun.Part working =
        out -> {
          for (int at : new int[] {1, 3}) {
            out.moveTo(at);
            out.accept(new Packet(at, SMALL, SMALL));
          }
        };
    ParallelRun.Part failing =
        out -> {
          out.moveTo(2);
          throw new IllegalStateException("broken");
        };

    assertThatThrownBy(
            () -> ParallelRun.run(List.of(working, failing), it -> emitted.add(it.stage())))
        .hasMessage("broken");

    assertThat(emitted).containsExactly(1);
  }

  @Test
  void awaitTellsWhetherThePartsStillUseTheirState() {
    ParallelRun.Part small = out -> out.accept(new Packet(0, SMALL, SMALL));
    ParallelRun.Part large =
        out -> IntStream.range(0, 4).forEach(at -> out.accept(new Packet(at, SMALL, LARGE)));

    try (ParallelRun ended = ParallelRun.start(List.of(small, small));
        ParallelRun paused = ParallelRun.start(List.of(small, large))) {
      assertThat(ended.await()).isTrue();
      assertThat(paused.await()).isFalse();

      paused.emit(_ -> {});

      assertThat(paused.await()).isTrue();
    }
  }

  @Test
  void anInterruptEndsAllPartsBeforeTheRunThrows() {
    var ended = new AtomicBoolean();
    ParallelRun.Part endless =
        out -> {
          try {
            while (true) {
              out.accept(new Packet(0, SMALL, LARGE));
            }
          } finally {
            ended.set(true);
          }
        };
    Thread owner = Thread.currentThread();
    ParallelRun.Part interrupted = _ -> owner.interrupt();

    assertThatThrownBy(() -> ParallelRun.run(List.of(interrupted, endless), _ -> {}))
        .isInstanceOf(CancellationException.class);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(ended).isTrue();
  }
}
