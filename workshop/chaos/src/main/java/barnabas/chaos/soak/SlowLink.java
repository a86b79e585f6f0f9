package barnabas.chaos.soak;

import barnabas.chaos.process.Pause;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// Forwards connections between ports of the loopback address, with the round trip and the
/// bandwidth of a link between regions. Shared by all threads.
final class SlowLink {
  private static final int ONE_WAY_MS = 40;

  /// With the delay, these allow a connection 3 MB/s.
  private static final int CHUNK_BYTES = 16 << 10;

  private static final int CHUNKS_UNDER_WAY_MAX = 8;

  private final Report report;
  private volatile long silentUntilMs = Rounds.nowMs();

  /// @param bytes empty for the end of the stream
  @SuppressWarnings("ArrayRecordComponent")
  private record Chunk(long dueMs, byte[] bytes) {}

  SlowLink(Report report) {
    this.report = report;
  }

  void forward(int port, int targetPort) throws IOException {
    var server = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    Thread.ofPlatform().daemon().name("slow-link").start(() -> accept(server, targetPort));
  }

  /// Nothing arrives for this time, as if all packets were lost.
  void silence(long durationMs) {
    silentUntilMs = Rounds.nowMs() + durationMs;
  }

  private void accept(ServerSocket server, int targetPort) {
    try {
      while (true) {
        Socket client = server.accept();
        Thread.ofVirtual().start(() -> connect(client, targetPort));
      }
    } catch (IOException e) {
      report.fail("the link accepts no connections: " + e);
    }
  }

  private void connect(Socket client, int targetPort) {
    try (client;
        var target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
      client.setTcpNoDelay(true);
      target.setTcpNoDelay(true);
      Thread.ofVirtual().start(() -> pass(client, target));
      pass(target, client);
    } catch (IOException _) {
      // The node is down. The client sees its connection end, and tries again.
    }
  }

  /// Closes both sockets at the end.
  private void pass(Socket from, Socket to) {
    BlockingQueue<Chunk> underWay = new ArrayBlockingQueue<>(CHUNKS_UNDER_WAY_MAX);
    Thread reader = Thread.ofVirtual().start(() -> read(from, underWay));
    try (from;
        to) {
      for (Chunk chunk = underWay.take(); chunk.bytes.length > 0; chunk = underWay.take()) {
        Pause.ms(Math.max(0, Math.max(chunk.dueMs, silentUntilMs) - Rounds.nowMs()));
        to.getOutputStream().write(chunk.bytes);
      }
    } catch (IOException | InterruptedException _) {
      // The other direction has ended the connection.
    } finally {
      reader.interrupt();
    }
  }

  private static void read(Socket from, BlockingQueue<Chunk> underWay) {
    var buffer = new byte[CHUNK_BYTES];
    try {
      for (int count = 1; count > 0; ) {
        count = readOrEnd(from, buffer);
        underWay.put(new Chunk(Rounds.nowMs() + ONE_WAY_MS, Arrays.copyOf(buffer, count)));
      }
    } catch (InterruptedException _) {
      // Nobody takes further chunks.
    }
  }

  /// @return 0 if the connection has ended or was reset
  private static int readOrEnd(Socket from, byte[] buffer) {
    try {
      return Math.max(0, from.getInputStream().read(buffer));
    } catch (IOException _) {
      return 0;
    }
  }
}
