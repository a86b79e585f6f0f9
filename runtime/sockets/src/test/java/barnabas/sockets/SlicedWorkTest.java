package barnabas.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.world.Meter;
import barnabas.world.SlicedWork;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests slices on a real loop, since time does not pass within a simulated iteration.
class SlicedWorkTest {
  private static final int ITEMS = 100;

  @Test
  void aSliceEndsAtItsLimitOfItems() throws Exception {
    assertThat(itemsBeforeAMessage(10, 0)).isEqualTo(10);
  }

  @Test
  void aSliceOfSlowItemsEndsEarlier() throws Exception {
    assertThat(itemsBeforeAMessage(ITEMS, 1_000_000)).isEqualTo(16);
  }

  /// Runs a job, and returns how many of its items preceded a message that was already waiting.
  private static int itemsBeforeAMessage(int itemsPerSlice, long nanosPerItem) throws Exception {
    var clock = new AtomicLong();
    var done = new CompletableFuture<List<Integer>>();
    var before = new CompletableFuture<Integer>();
    HostLoop loop =
        HostLoop.selecting(
            "loop-0", Meter.NONE, clock::get, (_, cause) -> done.completeExceptionally(cause));
    List<Integer> seen = new ArrayList<>();

    loop.post(
        () -> {
          loop.post(() -> before.complete(seen.size()));
          var work = new SlicedWork(loop, itemsPerSlice);
          work.add(
              IntStream.range(0, ITEMS).iterator(),
              item -> {
                seen.add(item);
                clock.addAndGet(nanosPerItem);
              });
          work.add(() -> done.complete(seen));
          work.start();
        });

    assertThat(done.get(60, TimeUnit.SECONDS)).hasSize(ITEMS).isSorted();
    loop.stop();
    return before.get();
  }
}
