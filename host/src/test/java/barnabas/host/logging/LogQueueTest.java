package barnabas.host.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests logging to a pipe that is not read for a while.
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LogQueueTest {
  private static final long PATIENCE_MS = 60_000;

  private final CompletableFuture<Boolean> reading = new CompletableFuture<>();
  private final ByteArrayOutputStream pipe =
      new ByteArrayOutputStream() {
        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
          reading.join();
          super.write(bytes, offset, length);
        }
      };
  private final LogQueue queue =
      LogQueue.start(new PrintStream(pipe, false, UTF_8), 20, count -> count + " dropped\n");

  @Test
  void aBlockedPipeHoldsNobodyUpAndLearnsWhatItMissed() {
    for (int i = 0; i < 10; i++) {
      queue.offer("line " + i + "\n");
    }
    queue.put(new PrintStream(pipe, false, UTF_8), "banner\n");
    queue.drain(1);

    reading.complete(true);
    queue.drain(PATIENCE_MS);
    queue.offer("later\n");
    queue.drain(PATIENCE_MS);

    assertThat(pipe.toString(UTF_8)).isEqualTo("line 0\nline 1\nbanner\n8 dropped\nlater\n");
  }

  @Test
  void aLineLongerThanTheQueueIsCounted() {
    reading.complete(true);

    queue.offer("x".repeat(21));
    queue.drain(PATIENCE_MS);

    assertThat(pipe.toString(UTF_8)).isEqualTo("1 dropped\n");
  }
}
