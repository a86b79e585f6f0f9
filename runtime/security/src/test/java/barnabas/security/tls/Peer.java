package barnabas.security.tls;

import barnabas.wire.Payload;
import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/// One end of a connection, which records what it receives.
final class Peer implements ConnectionHandler {
  final CompletableFuture<Connection> opened = new CompletableFuture<>();
  final CompletableFuture<String> closed = new CompletableFuture<>();
  final CompletableFuture<Long> queuedWhenDrained = new CompletableFuture<>();
  private final Loop loop;
  private final Random sizes = new Random(1);
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 18);

  Peer(Loop loop) {
    this.loop = loop;
  }

  @Override
  public void opened(Connection connection) {
    opened.complete(connection);
  }

  /// From one byte to many records.
  @Override
  public ByteBuffer readBuffer() {
    return buffer.clear().limit(1 + sizes.nextInt(1 << sizes.nextInt(19)));
  }

  /// Sends it back, and often pauses in the middle of a record.
  @Override
  public void received(int count) {
    Connection connection = opened.join();
    connection.send(
        List.of(Payload.of(ByteBuffer.allocateDirect(count).put(buffer.flip()).flip())));
    if (sizes.nextBoolean()) {
      connection.pauseReading();
      loop.post(connection::resumeReading);
    }
  }

  @Override
  public void drained() {
    queuedWhenDrained.complete(opened.join().queuedBytes());
  }

  @Override
  public void closed(String reason) {
    closed.complete(reason);
  }
}
