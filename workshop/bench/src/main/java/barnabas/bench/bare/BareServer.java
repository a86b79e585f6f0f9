package barnabas.bench.bare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;

/// Serves producers on one thread: hands each produce request to a [BareStore], and responds once
/// it is durable. Verifies checksums and assigns offsets, but parses no record and serves no
/// consumer.
public final class BareServer {
  private static final int REQUEST_BYTES_MAX = 2 << 20;

  private final Selector selector;
  private final BareProtocol protocol;
  private final BareStore store;
  private final ArrayDeque<Response> unsent = new ArrayDeque<>();

  private BareServer(Selector selector, BareProtocol protocol, BareStore store) {
    this.selector = selector;
    this.protocol = protocol;
    this.store = store;
  }

  /// @param args the port, a folder, the bytes to retain, and whether segments are written through
  ///   the page cache
  public static void main(String[] args) throws IOException, InterruptedException {
    int port = Integer.parseInt(args[0]);
    Path folder = Files.createDirectories(Path.of(args[1]));
    try (var selector = Selector.open();
        var listener = ServerSocketChannel.open()) {
      var segments = new BareSegments(folder, Long.parseLong(args[2]), args[3].equals("true"));
      var store = BareStore.start(folder, segments, selector::wakeup);
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
      new BareServer(selector, new BareProtocol(port), store).serve(listener);
    }
  }

  /// Ends the process after a failure on a background thread, so that the row fails.
  static void halt(Exception cause) {
    System.err.println("bare server: " + cause);
    Runtime.getRuntime().halt(1);
  }

  private void serve(ServerSocketChannel listener) throws IOException, InterruptedException {
    while (listener.isOpen()) {
      selector.select();
      for (SelectionKey key : selector.selectedKeys()) {
        if (key.isAcceptable()) {
          listener
              .accept()
              .setOption(StandardSocketOptions.TCP_NODELAY, true)
              .configureBlocking(false)
              .register(
                  selector, SelectionKey.OP_READ, ByteBuffer.allocateDirect(REQUEST_BYTES_MAX));
        } else {
          read((SocketChannel) key.channel(), (ByteBuffer) key.attachment());
        }
      }
      selector.selectedKeys().clear();
      long durable = store.commit();
      while (!unsent.isEmpty() && unsent.getFirst().position <= durable) {
        unsent.removeFirst().send();
      }
    }
  }

  private void read(SocketChannel client, ByteBuffer input)
      throws IOException, InterruptedException {
    try {
      if (client.read(input) < 0) {
        client.close();
      }
    } catch (SocketException _) {
      client.close(); // A load generator ends without reading its last responses.
    }
    int start = 0;
    while (input.position() - start >= Integer.BYTES
        && input.position() - start - Integer.BYTES >= input.getInt(start)) {
      ByteBuffer request = input.slice(start + Integer.BYTES, input.getInt(start));
      start += Integer.BYTES + request.remaining();
      BareProtocol.Handled handled = protocol.handle(request.duplicate());
      long position = handled.batchBytes() > 0 ? store.append(request, handled.batchBytes()) : 0;
      unsent.add(new Response(client, handled.response(), position));
    }
    if (start > 0) {
      input.flip().position(start).compact();
    }
  }

  /// A response that is due when the store is durable up to a position.
  private record Response(SocketChannel client, ByteBuffer bytes, long position) {
    void send() throws IOException {
      try {
        while (bytes.hasRemaining()) {
          client.write(bytes);
        }
      } catch (IOException _) {
        client.close(); // The load generator has ended.
      }
    }
  }
}
