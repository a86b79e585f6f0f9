package barnabas.broker.session;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// A frame or request header that violates the protocol or a limit. The connection is closed.
public final class MalformedFrameException extends RuntimeException {

  /// A handshake, and the first byte of the version.
  private static final int TLS = 0x1603;

  public MalformedFrameException(String message) {
    super(message);
  }

  /// For a frame that the process has too little direct memory for.
  static MalformedFrameException ofMemory(int length, OutOfMemoryError cause) {
    var refusal =
        new MalformedFrameException(
            "the request has %d bytes, more than is free of -XX:MaxDirectMemorySize"
                .formatted(length));
    refusal.initCause(cause);
    return refusal;
  }

  /// For a length that no frame may have: the first bytes of another protocol, often.
  static MalformedFrameException ofLength(int length, int min, int max) {
    if (length >>> 16 == TLS) {
      return new MalformedFrameException(
          "it speaks TLS, which is not served on this listener; the client needs"
              + " security.protocol=PLAINTEXT or SASL_PLAINTEXT");
    }
    byte[] first = ByteBuffer.allocate(Integer.BYTES).putInt(length).array();
    String letters = new String(first, StandardCharsets.ISO_8859_1);
    return new MalformedFrameException(
        letters.matches("GET |POST|HEAD|PUT |OPTI")
            ? "it speaks HTTP, but this is a Kafka listener"
            : "the request has %d bytes, but must have %d to %d".formatted(length, min, max));
  }
}
