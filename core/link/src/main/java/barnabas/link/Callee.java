package barnabas.link;

import barnabas.wire.Reader;
import barnabas.wire.Writer;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// The server side of calls between nodes: handles the requests of a [Caller].
public interface Callee extends LinkHandler {
  /// Handles one request.
  ///
  /// @param answer to be called once, now or later, on the link's loop
  void called(Link link, Reader request, Answer answer);

  @Override
  default void received(Link link, ByteBuffer message) {
    Reader request = new Reader(message);
    int id = request.int32();
    called(
        link,
        request,
        body ->
            link.send(
                out -> {
                  out.int32(id);
                  body.accept(out);
                }));
  }

  /// Sends the response to the caller.
  interface Answer {
    void send(Consumer<Writer> body);
  }
}
