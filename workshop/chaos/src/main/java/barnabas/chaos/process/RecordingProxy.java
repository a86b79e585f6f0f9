package barnabas.chaos.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// A recording proxy between clients and brokers. It forwards all bytes, and reports each request
/// and response to the [HistoryRecorder] before the receiver gets its last byte. Owned by the
/// running test scenario.
public final class RecordingProxy implements AutoCloseable {
  /// The id of clients whose requests the checkers ignore.
  public static final String UNCHECKED_CLIENT_ID = "unheard";

  private final HistoryRecorder witness;
  private final List<ServerSocket> servers = new ArrayList<>();
  private final MessageNormalizer dialect = new MessageNormalizer();
  private final AtomicLong connections = new AtomicLong();
  private final Map<Long, ProxiedConnection> open = new ConcurrentHashMap<>();

  public RecordingProxy(HistoryRecorder witness) {
    this.witness = witness;
  }

  /// Stands in for one more broker.
  ///
  /// @return the address that this broker has to advertise
  public String tap(InetSocketAddress broker) throws IOException {
    ServerSocket server = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    servers.add(server);
    Thread.ofPlatform().daemon().name("wiretap").start(() -> accept(server, broker));
    return address(server);
  }

  /// The addresses of all brokers, for clients.
  public String bootstrap() {
    return servers.stream().map(RecordingProxy::address).collect(Collectors.joining(","));
  }

  private static String address(ServerSocket server) {
    return "127.0.0.1:" + server.getLocalPort();
  }

  private void accept(ServerSocket server, InetSocketAddress broker) {
    while (!server.isClosed()) {
      try {
        Socket client = server.accept();
        Thread.ofVirtual().start(() -> connect(client, broker));
      } catch (IOException e) {
        if (!server.isClosed()) {
          witness.log("the proxy can't accept: " + e);
        }
      }
    }
  }

  private void connect(Socket client, InetSocketAddress address) {
    long number = connections.incrementAndGet();
    try (client;
        Socket broker = new Socket(address.getAddress(), address.getPort())) {
      client.setTcpNoDelay(true);
      broker.setTcpNoDelay(true);
      ProxiedConnection connection =
          new ProxiedConnection(number, client, broker, witness, dialect);
      open.put(number, connection);
      connection.pass();
    } catch (IOException refused) {
      // The broker is away: the client sees its connection end, and tries again.
    } finally {
      open.remove(number);
    }
  }

  /// Resets every connection, as a network does that forgets them.
  public void reset() {
    open.values().forEach(ProxiedConnection::reset);
  }

  /// Discards all further responses on the connections that are open now.
  public void dropResponses() {
    open.values().forEach(ProxiedConnection::dropResponses);
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket server : servers) {
      server.close();
    }
    reset();
  }
}
