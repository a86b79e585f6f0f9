package barnabas.sim.ports;

import barnabas.wire.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// A connection handler that collects length-prefixed frames. Owned by its loop.
public abstract class FrameCollector extends StubHandler {

  /// Without their lengths.
  protected final ArrayDeque<ByteBuffer> frames = new ArrayDeque<>();

  protected FrameCollector(int initialBytes) {
    super(ByteBuffer.allocate(initialBytes));
  }

  @Override
  public ByteBuffer readBuffer() {
    if (!buffer.hasRemaining()) {
      buffer = ByteBuffer.allocate(2 * buffer.capacity()).put(buffer.flip());
    }
    return buffer;
  }

  @Override
  public void received(int count) {
    buffer.flip();
    while (buffer.remaining() >= Frame.LENGTH_BYTES
        && buffer.remaining() - Frame.LENGTH_BYTES >= buffer.getInt(buffer.position())) {
      byte[] frame = new byte[buffer.getInt()];
      buffer.get(frame);
      frames.add(ByteBuffer.wrap(frame));
    }
    buffer.compact();
  }
}
