package barnabas.host;

import barnabas.host.config.StartRefused;
import barnabas.wire.ApiKey;
import barnabas.wire.Reader;
import barnabas.wire.RequestHeader;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseHeader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Writer;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// Sends one request after the other to a real broker, on the calling thread.
final class SocketCaller implements AutoCloseable {
  private final Socket socket;
  private final String clientId;

  SocketCaller(Server server, String clientId) throws IOException {
    this(port(server), clientId);
  }

  SocketCaller(int port, String clientId) throws IOException {
    this.socket = new Socket("127.0.0.1", port);
    this.clientId = clientId;
    socket.setTcpNoDelay(true);
  }

  /// Starts a broker on a free port.
  static Server server(Path folder, Map<String, String> more) throws StartRefused {
    var settings =
        new TreeMap<>(
            Map.of("listeners", "PLAINTEXT://127.0.0.1:0", "log.dirs", folder.toString()));
    settings.putAll(more);
    return Server.start(settings, failure -> {});
  }

  static int port(Server server) {
    String address = server.listeners().getFirst();
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  ResponseMessage call(ApiKey key, short version, RequestMessage request) throws IOException {
    Writer out = new Writer();
    int begin = out.beginFrame();
    new RequestHeader(key.id(), version, 0, clientId).write(out, key.requestHeaderVersion(version));
    request.write(out, version);
    out.endFrame(begin);
    ByteBuffer bytes = out.toBuffer();
    socket
        .getOutputStream()
        .write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    var stream = new DataInputStream(socket.getInputStream());
    Reader in = new Reader(ByteBuffer.wrap(stream.readNBytes(stream.readInt())));
    ResponseHeader.read(in, key.responseHeaderVersion(version));
    return key.readResponse(in, version);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
