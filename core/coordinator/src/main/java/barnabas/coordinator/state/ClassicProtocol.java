package barnabas.coordinator.state;

import java.nio.ByteBuffer;

/// A protocol (assignment strategy) that a classic member supports.
///
/// @param name such as `range`
/// @param metadata the member's input to that assignor; its position never changes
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
