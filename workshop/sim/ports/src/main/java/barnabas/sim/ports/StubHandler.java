package barnabas.sim.ports;

import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A connection handler for tests, which override the events that they need. Owned by its loop.
public class StubHandler implements ConnectionHandler {

  /// Null until it is open.
  public @Nullable Connection connection;

  /// The reason for the close; null until then.
  public @Nullable String closed;

  protected ByteBuffer buffer;

  /// @param buffer its capacity limits the size of a read
  public StubHandler(ByteBuffer buffer) {
    this.buffer = buffer;
  }

  public StubHandler() {
    this(ByteBuffer.allocate(1000));
  }

  @Override
  public void opened(Connection opened) {
    connection = opened;
  }

  @Override
  public ByteBuffer readBuffer() {
    return buffer.clear();
  }

  @Override
  public void received(int count) {}

  @Override
  public void drained() {}

  @Override
  public void closed(String reason) {
    closed = reason;
  }
}
