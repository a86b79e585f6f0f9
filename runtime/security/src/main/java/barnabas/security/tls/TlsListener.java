package barnabas.security.tls;

import static java.util.Objects.requireNonNull;

import barnabas.sockets.NewSocket;
import barnabas.sockets.SocketOpener;
import barnabas.world.ConnectionHandler;
import barnabas.world.Loop;
import barnabas.world.Meter;
import barnabas.world.Network;
import java.nio.channels.SelectionKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// The server side of a listener's TLS handshakes. Shared by its loops.
final class TlsListener implements SocketOpener {
  /// The files are also checked at this interval, so that problems are logged even without new
  /// connections.
  private static final long REFRESH_MS = 60_000;

  private final TlsContext context;
  private final HandshakePool pool;
  private final ThrottledWarnings warnings = new ThrottledWarnings();
  private final Meter.Counter handshakes;
  private final Meter.Counter failures;
  private volatile boolean closed;

  TlsListener(TlsContext context, Meter meter) {
    this.context = context;
    this.pool = HandshakePool.named(context.name());
    this.handshakes = meter.counter("tls_handshakes", "listener", context.name());
    this.failures = meter.counter("tls_handshake_failures", "listener", context.name());
  }

  @Override
  public void begin(NewSocket socket, Network.Acceptor acceptor) {
    new Handshake(socket, pool, new ServerEnd(socket, acceptor)).begin(SelectionKey.OP_READ);
  }

  /// Called on `owner` once the port is open; gives the listener that its user sees.
  Network.Listener listening(Loop owner, Network.Listener port) {
    refreshLater(owner);
    return new Network.Listener() {
      @Override
      public Network.Address address() {
        return port.address();
      }

      @Override
      public void close() {
        closed = true;
        port.close();
      }
    };
  }

  private void refreshLater(Loop owner) {
    if (!closed) {
      owner.after(REFRESH_MS, () -> pool.threads().execute(() -> refresh(owner)));
    }
  }

  private void refresh(Loop owner) {
    context.refreshed();
    owner.post(() -> refreshLater(owner));
  }

  private final class ServerEnd implements Handshake.End {
    private final NewSocket socket;
    private final Network.Acceptor acceptor;
    private @Nullable SSLEngine engine;
    private List<X509Certificate> authorities = List.of();

    ServerEnd(NewSocket socket, Network.Acceptor acceptor) {
      this.socket = socket;
      this.acceptor = acceptor;
    }

    @Override
    public SSLEngine newEngine() {
      Engines engines = context.refreshed();
      authorities = engines.authorities();
      engine = engines.server();
      return engine;
    }

    @Override
    public void done(TlsTransport transport) {
      if (closed) {
        socket.close("the listener is closed");
        return;
      }
      handshakes.add(1);
      if (transport.peerCertificate() != null) {
        transport.require(
            new ClientTrust(context, requireNonNull(engine).getSession(), authorities));
      }
      transport.open(acceptor.accepted(socket.loop()));
    }

    @Override
    public void refused(String reason) {
      failures.add(1);
      warnings.report(
          socket.remote() + " on " + context.name() + ": " + ConnectionHandler.TLS_FAILED + reason);
      acceptor.handshakeFailed(socket.loop(), socket.remote(), reason);
    }

    @Override
    public void aborted(String reason) {
      refused(reason);
    }

    /// A peer that leaves without sending a byte has only checked that the port is open.
    @Override
    public void unanswered() {}
  }
}
