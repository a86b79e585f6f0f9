package barnabas.sockets;

import barnabas.world.Certificate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/// Reads and writes a connection's bytes on its socket, in plaintext or encrypted. Owned by the
/// connection's loop. No method blocks.
public interface Transport {

  /// Reads available data. It leaves `target` unfilled only if the selector or [#hasUnread] will
  /// report any remaining data.
  ///
  /// @return the number of bytes, or -1 at the end of the stream
  int read(ByteBuffer target) throws IOException;

  /// Whether [#read] has buffered data, which the selector cannot report.
  boolean hasUnread();

  /// Accepts bytes from the first `count` parts, and returns their number.
  long write(ByteBuffer[] parts, int count) throws IOException;

  /// Bytes that wait here because the socket was full.
  int unsentBytes();

  /// Sends as many of the unsent bytes as the socket accepts.
  void flush() throws IOException;

  /// The socket, if files may be sent to it as they are.
  @Nullable WritableByteChannel fileTarget();

  /// See [barnabas.world.Connection#peerCertificate].
  @Nullable Certificate peerCertificate();

  /// The connection leaves its loop, where this is called.
  default void leavesLoop() {}

  /// The connection continues on the loop of `socket`, where this is called.
  default void movedTo(NewSocket socket) {}

  /// Releases its buffers. The socket is closed next.
  void end();
}
