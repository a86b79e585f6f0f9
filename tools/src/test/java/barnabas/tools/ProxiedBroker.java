package barnabas.tools;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import barnabas.host.config.LocalNodes;
import barnabas.wire.ErrorCode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/// A broker behind a proxy that hides some of its APIs, like a hosted service, or damages or loses
/// records.
public final class ProxiedBroker implements AutoCloseable {
  private static final short FETCH = 1;
  private static final short API_VERSIONS = 18;

  /// In a flexible response, after the size, the correlation id, the error code and the count.
  private static final int FIRST_API_POSITION = 11;

  private static final int API_BYTES = 7;

  /// Of the first partition, in version 13.
  private static final int FETCH_ERROR_POSITION = 41;

  public final Broker broker;

  /// A text in which each response has one wrong bit.
  public volatile String damagedText = "";

  /// Whether the next fetch fails, as in Kafka when its remote storage does.
  public final AtomicBoolean failsFetch = new AtomicBoolean();

  /// Whether the next response with the [#damagedText] ends its connection instead.
  public final AtomicBoolean losesResponse = new AtomicBoolean();

  private final ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Set<Integer> hiddenKeys;
  private final int brokerPort;

  public ProxiedBroker(Path folder, Set<Integer> hiddenKeys) throws Exception {
    this.hiddenKeys = hiddenKeys;
    brokerPort = LocalNodes.freePort();
    broker =
        new Broker(
            folder,
            Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:" + brokerPort,
                "advertised.listeners",
                "PLAINTEXT://" + address(),
                "group.share.min.record.lock.duration.ms",
                "1000"));
    Thread.startVirtualThread(this::serve);
  }

  public String address() {
    return "127.0.0.1:" + proxy.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    proxy.close();
    broker.close();
  }

  private void serve() {
    try (Socket client = proxy.accept();
        var server = new Socket(proxy.getInetAddress(), brokerPort)) {
      Thread.startVirtualThread(this::serve);
      while (true) {
        ByteBuffer request = frame(client);
        server.getOutputStream().write(request.array());
        ByteBuffer response = frame(server);
        if (request.getShort(Integer.BYTES) == API_VERSIONS) {
          hide(response);
        } else if (request.getShort(Integer.BYTES) == FETCH && failsFetch.getAndSet(false)) {
          response.putShort(FETCH_ERROR_POSITION, ErrorCode.UNKNOWN_SERVER_ERROR.code());
        }
        int position = new String(response.array(), ISO_8859_1).indexOf(damagedText);
        if (position > 0 && losesResponse.getAndSet(false)) {
          damagedText = "";
          return;
        } else if (position > 0) {
          response.array()[position] ^= 1;
        }
        client.getOutputStream().write(response.array());
      }
    } catch (IOException closed) {
      // One side has ended the connection, or the test is over.
    }
  }

  private void hide(ByteBuffer response) {
    for (int i = 0; i < response.get(FIRST_API_POSITION - 1) - 1; i++) {
      int position = FIRST_API_POSITION + i * API_BYTES;
      if (hiddenKeys.contains((int) response.getShort(position))) {
        response.putShort(position, (short) (Short.MAX_VALUE - i));
      }
    }
  }

  private static ByteBuffer frame(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    int size = in.readInt();
    return ByteBuffer.allocate(Integer.BYTES + size).putInt(size).put(in.readNBytes(size));
  }
}
