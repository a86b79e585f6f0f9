package barnabas.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sockets.ConnectionLimits;
import barnabas.sockets.HostLoop;
import barnabas.sockets.HostNetwork;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLSocket;

/// A listener with TLS that echoes, on a real loop whose clock can be put forward.
final class Rig implements Network.Acceptor, AutoCloseable {
  static final String HOST = "127.0.0.1";

  final BlockingQueue<Peer> accepted = new LinkedBlockingQueue<>();
  final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
  private final AtomicLong aheadNanos = new AtomicLong();
  private final AtomicReference<Throwable> escaped = new AtomicReference<>();
  private final HostLoop loop =
      HostLoop.selecting("tls", Meter.NONE, aheadNanos::get, (_, bug) -> escaped.set(bug));
  private final HostNetwork tcp =
      new HostNetwork(new ConnectionLimits(500, 500), 32 << 10, Meter.NONE);
  private final List<Socket> sockets = new ArrayList<>();
  int port;

  void listen(Map<String, String> settings) throws Exception {
    listen(TlsContext.forServer("SSL", settings));
  }

  void listen(TlsContext context) throws Exception {
    var bound = new CompletableFuture<Network.Listener>();
    new TlsNetwork(tcp, context, Meter.NONE)
        .listen(
            loop,
            new Network.Address(HOST, 0),
            List.of(loop),
            this,
            Outcome.of(bound::complete, bound::completeExceptionally));
    port = bound.get().address().port();
  }

  /// Our own client.
  Peer dial(String host, Map<String, String> settings) {
    var peer = new Peer(loop);
    new TlsNetwork(tcp, TlsContext.forClient("client", settings), Meter.NONE)
        .connect(loop, new Network.Address(host, port), peer);
    return peer;
  }

  Socket plain() throws IOException {
    var socket = new Socket(HOST, port);
    socket.setSoTimeout(30_000);
    socket.setTcpNoDelay(true);
    sockets.add(socket);
    return socket;
  }

  /// The JDK's client.
  SSLSocket secured(TlsContext client) throws IOException {
    return (SSLSocket)
        client.sslContext().getSocketFactory().createSocket(plain(), HOST, port, true);
  }

  SSLSocket secured() throws IOException {
    return secured(TlsContext.forClient("client", Certificates.trusting(Certificates.ROOT)));
  }

  static void assertEchoes(Socket socket) throws IOException {
    socket.getOutputStream().write(42);
    assertThat(socket.getInputStream().read()).isEqualTo(42);
  }

  /// Returns when the timers that fall due have run.
  void pass(Duration time) throws Exception {
    aheadNanos.addAndGet(time.toNanos());
    var ran = new CompletableFuture<Void>();
    loop.post(() -> loop.after(0, () -> ran.complete(null)));
    ran.get();
  }

  void passSeconds(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      pass(Duration.ofSeconds(1));
    }
  }

  void onLoop(Runnable task) {
    loop.post(task);
  }

  @Override
  public ConnectionHandler accepted(Loop own) {
    var peer = new Peer(own);
    accepted.add(peer);
    return peer;
  }

  @Override
  public void handshakeFailed(Loop own, Network.Address remote, String reason) {
    failures.add(reason);
  }

  @Override
  public void close() throws IOException {
    loop.stop();
    for (Socket socket : sockets) {
      socket.close();
    }
    assertThat(escaped.get()).isNull();
  }
}
