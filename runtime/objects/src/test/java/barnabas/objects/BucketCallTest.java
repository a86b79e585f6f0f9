package barnabas.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BucketCallTest {
  @Test
  void aTimeoutInterruptsOnlyTheOperationWhichThenCannotReachTheBuffer() throws Exception {
    // A timeout may pass before the operation has begun.
    int timeoutMs = 200;
    while (!isInterruptedAfter(timeoutMs)) {
      timeoutMs *= 2;
      assertThat(timeoutMs).isLessThan(120_000);
    }
  }

  private boolean isInterruptedAfter(int timeoutMs) throws Exception {
    var call = new BucketCall();
    ByteBuffer buffer = ByteBuffer.allocate(8);
    Bucket.Target target = call.share(() -> {}, buffer::put);
    var stream = new CompletableFuture<OutputStream>();
    var closed = new CountDownLatch(1);
    IoCall.Action hang =
        () -> {
          stream.complete(target.open());
          try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            silent.accept().close();
          } finally {
            closed.countDown();
          }
        };

    assertThatThrownBy(() -> call.run("a", timeoutMs, getClass().getClassLoader(), hang))
        .hasMessage("a: no answer for " + timeoutMs + " ms");
    if (!stream.isDone()) {
      return false;
    }

    assertThat(closed.await(1, TimeUnit.MINUTES)).isTrue();
    stream.join().write(1);
    assertThatThrownBy(stream.join()::flush).hasMessage("the call has ended");
    assertThat(buffer.position()).isZero();
    return true;
  }
}
