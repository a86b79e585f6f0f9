package barnabas.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/// The connections of a lean client, each with its own thread and one request in flight. A
/// connection stays with one node, asks it regularly which partitions it leads, and serves those.
/// Owned by its creator.
final class LeaderConnections implements AutoCloseable {
  private static final long METADATA_NANOS = 250_000_000;

  /// As `retry.backoff.ms` of Kafka's clients.
  private static final long BACKOFF_NANOS = 100_000_000;

  /// What one connection sends, and what it does with the responses. Owned by that connection.
  interface Exchange {
    /// @param led one or more partitions
    ByteBuffer request(List<Integer> led);

    /// @param response without its length; valid until the next request
    void accept(ByteBuffer response);
  }

  private final List<Thread> threads = new ArrayList<>();
  private final ByteBuffer metadata;
  private volatile boolean retries;
  private volatile boolean closed;
  private volatile @Nullable Exception failure;

  LeaderConnections(
      List<InetSocketAddress> nodes, int each, String topic, Supplier<Exchange> exchanges) {
    metadata = Requests.metadata(topic);
    for (InetSocketAddress node : nodes) {
      for (int i = 0; i < each; i++) {
        Exchange exchange = exchanges.get();
        threads.add(
            Thread.ofPlatform().daemon().name("lean client").start(() -> run(node, exchange)));
      }
    }
  }

  /// From now on, lost connections and retriable errors are not failures.
  void expectFaults() {
    retries = true;
  }

  /// @throws IllegalStateException if a connection has failed
  void requireNoFailure() {
    Exception failed = failure;
    if (failed != null) {
      throw new IllegalStateException(failed);
    }
  }

  /// Drops the requests that are in flight.
  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(InetSocketAddress node, Exchange exchange) {
    var reader = new ResponseReader();
    while (!closed && failure == null) {
      try (SocketChannel channel = SocketChannel.open(node)) {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        while (!closed) {
          serve(channel, node.getPort(), reader, exchange);
        }
      } catch (IOException | RetriableException fault) {
        if (!retries && !closed) {
          failure = fault;
        }
        LockSupport.parkNanos(BACKOFF_NANOS);
      } catch (RuntimeException failed) {
        failure = failed;
      }
    }
  }

  private void serve(SocketChannel channel, int port, ResponseReader reader, Exchange exchange)
      throws IOException {
    List<Integer> led = Responses.ledBy(reader.call(channel, metadata), port);
    if (led.isEmpty()) {
      LockSupport.parkNanos(METADATA_NANOS);
      return;
    }
    for (long end = System.nanoTime() + METADATA_NANOS; System.nanoTime() - end < 0; ) {
      exchange.accept(reader.call(channel, exchange.request(led)));
    }
  }

  /// Reads responses into one buffer, which grows as needed.
  private static final class ResponseReader {
    private ByteBuffer buffer = ByteBuffer.allocateDirect(64 << 10);

    ByteBuffer call(SocketChannel channel, ByteBuffer request) throws IOException {
      for (ByteBuffer out = request.duplicate(); out.hasRemaining(); ) {
        channel.write(out);
      }
      int bytes = read(channel, Integer.BYTES).getInt();
      if (bytes > buffer.capacity()) {
        buffer = ByteBuffer.allocateDirect(2 * bytes);
      }
      return read(channel, bytes);
    }

    private ByteBuffer read(SocketChannel channel, int bytes) throws IOException {
      buffer.clear().limit(bytes);
      while (buffer.hasRemaining()) {
        if (channel.read(buffer) < 0) {
          throw new IOException("the broker closed the connection");
        }
      }
      return buffer.flip();
    }
  }
}
