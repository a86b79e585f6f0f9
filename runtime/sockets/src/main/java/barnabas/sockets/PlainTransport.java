package barnabas.sockets;

import barnabas.world.Certificate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/// The unencrypted [Transport]. It buffers nothing.
record PlainTransport(SocketChannel channel) implements Transport {

  @Override
  public int read(ByteBuffer target) throws IOException {
    return channel.read(target);
  }

  @Override
  public boolean hasUnread() {
    return false;
  }

  @Override
  public long write(ByteBuffer[] parts, int count) throws IOException {
    return count == 1 ? channel.write(parts[0]) : channel.write(parts, 0, count);
  }

  @Override
  public int unsentBytes() {
    return 0;
  }

  @Override
  public void flush() {}

  @Override
  public WritableByteChannel fileTarget() {
    return channel;
  }

  @Override
  public @Nullable Certificate peerCertificate() {
    return null;
  }

  @Override
  public void end() {}
}
