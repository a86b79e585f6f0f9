package barnabas.link;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Receives the events of a [Link]. Called on the link's loop.
public interface LinkHandler {
  /// The handshake is done, and messages may be sent.
  default void opened(Link link) {}

  /// A message has arrived. The handler may keep the bytes. If it throws
  /// `MalformedMessageException`, the link is closed.
  void received(Link link, ByteBuffer message);

  /// Memory for the next message, with exactly `bytes` remaining from position 0. It comes back in
  /// [#received], unless the link closes first. With null, the link uses the heap.
  default @Nullable ByteBuffer memory(int bytes) {
    return null;
  }

  /// The link is gone, or never opened. Called once for each link, also from within [Link#close].
  default void closed(Link link, String reason) {}
}
