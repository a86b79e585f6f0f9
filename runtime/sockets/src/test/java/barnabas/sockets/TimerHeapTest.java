package barnabas.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimerHeapTest {

  @Test
  void timersComeInOrderWhateverIsCancelled() {
    var random = new Random(3);
    var heap = new TimerHeap();
    var expected = new ArrayList<Long>();
    var entries = new ArrayList<TimerHeap.Entry>();
    for (int i = 0; i < 5_000; i++) {
      entries.add(heap.add(random.nextInt(1_000), () -> {}));
    }
    for (TimerHeap.Entry entry : entries) {
      if (random.nextInt(3) == 0) {
        entry.cancel();
        entry.cancel();
      } else {
        expected.add(entry.deadlineNanos);
      }
    }
    expected.sort(null);

    List<Long> taken = new ArrayList<>();
    for (var entry = heap.takeDue(1_000); entry != null; entry = heap.takeDue(1_000)) {
      taken.add(entry.deadlineNanos);
      entry.cancel();
    }

    assertThat(taken).isEqualTo(expected);
    assertThat(heap.isEmpty()).isTrue();
  }
}
