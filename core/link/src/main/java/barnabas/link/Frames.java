package barnabas.link;

import barnabas.wire.MalformedMessageException;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/// Encodes length-prefixed frames and handshake messages.
final class Frames {
  /// Takes the place of a Kafka request's API key in a handshake. No API key is negative.
  static final short MAGIC = (short) 0xBA4B;

  private Frames() {}

  static List<Payload> of(Consumer<Writer> message) {
    Writer out = new Writer();
    int start = out.beginFrame();
    message.accept(out);
    out.endFrame(start);
    return out.payloads();
  }

  static List<Payload> ofHandshake(Handshake step) {
    return of(
        out -> {
          out.int16(MAGIC);
          step.write(out);
        });
  }

  /// @param message without its length
  static Handshake readHandshake(ByteBuffer message) {
    Reader in = new Reader(message);
    if (in.int16() != MAGIC) {
      throw noHandshake();
    }
    return Handshake.read(in);
  }

  static MalformedMessageException noHandshake() {
    return new MalformedMessageException("the peer did not send a Barnabas node handshake");
  }
}
