package barnabas.coordinator.state;

import java.nio.ByteBuffer;

/// A way of assigning partitions that a member supports.
///
/// @param name such as `range`
/// @param metadata what the member tells the assigner of that kind; never moved
public record ClassicProtocol(String name, ByteBuffer metadata) {

  /// A copy that does not use the request's buffer.
  public ClassicProtocol kept() {
    return new ClassicProtocol(name, copy(metadata));
  }

  public static ByteBuffer copy(ByteBuffer bytes) {
    ByteBuffer own = ByteBuffer.allocate(bytes.remaining());
    own.put(bytes.duplicate()).flip();
    return own.asReadOnlyBuffer();
  }
}
