package barnabas.bench;

import barnabas.harness.Certificates;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/// A certificate for the brokers, and a client context that trusts it. Both ends use their default
/// versions and cipher suites.
record Tls(Path keyStore, SSLContext client) {
  private static final int TIMEOUT_MS = 60_000;

  /// A client with no session to resume.
  static Tls trusting(Path keyStore) throws IOException {
    try {
      var trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(
          KeyStore.getInstance(keyStore.toFile(), Certificates.STORE_PASSWORD.toCharArray()));
      var client = SSLContext.getInstance("TLS");
      client.init(null, trust.getTrustManagers(), null);
      return new Tls(keyStore, client);
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  /// A broker's settings with a further listener for TLS.
  List<String> addListener(List<String> settings, int plainPort) {
    var all = new ArrayList<String>();
    for (String setting : settings) {
      all.add(
          switch (setting.substring(0, setting.indexOf('='))) {
            case "listeners", "advertised.listeners" ->
                setting + ",SSL://127.0.0.1:" + port(plainPort);
            case "listener.security.protocol.map" -> setting + ",SSL:SSL";
            default -> setting;
          });
    }
    all.add("ssl.keystore.type=PKCS12");
    all.add("ssl.keystore.location=" + keyStore);
    all.add("ssl.keystore.password=" + Certificates.STORE_PASSWORD);
    all.add("max.connections.per.ip=" + 2 * HandshakesRow.CROWD);
    all.add("socket.listen.backlog.size=1024");
    return all;
  }

  /// Connects a socket to the listener beside the plain one. The channel blocks.
  ByteChannel connect(Socket socket, InetSocketAddress plain) throws IOException {
    int port = port(plain.getPort());
    socket.connect(new InetSocketAddress(plain.getAddress(), port), TIMEOUT_MS);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MS);
    var secured =
        (SSLSocket)
            client.getSocketFactory().createSocket(socket, plain.getHostString(), port, true);
    secured.startHandshake();
    return new Streams(socket, secured.getInputStream(), secured.getOutputStream());
  }

  private static int port(int plainPort) {
    return plainPort + Options.PORTS_OF_LONE_BROKER - 1;
  }

  /// Stream adapters for a channel. The JDK's own would split writes into TLS records of 8 KiB.
  private static final class Streams implements ByteChannel {
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final byte[] piece = new byte[16_000];

    Streams(Socket socket, InputStream in, OutputStream out) {
      this.socket = socket;
      this.in = in;
      this.out = out;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      int count = in.read(piece, 0, Math.min(piece.length, target.remaining()));
      target.put(piece, 0, Math.max(0, count));
      return count;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
      int total = source.remaining();
      while (source.hasRemaining()) {
        int count = Math.min(piece.length, source.remaining());
        source.get(piece, 0, count);
        out.write(piece, 0, count);
      }
      return total;
    }

    @Override
    public boolean isOpen() {
      return !socket.isClosed();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
