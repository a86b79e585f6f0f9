package barnabas.harness;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.SocketFactory;

/// Allocates ports on loopback for the servers that tests start, and probes them.
public final class Ports {
  private static final InetAddress HOST = InetAddress.ofLiteral("127.0.0.1");

  /// The system may offer a port again while its server is still starting.
  private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

  /// A node's own address, so that no outgoing connection takes a port of a node that is down.
  public static InetAddress hostOf(int nodeId) {
    return InetAddress.ofLiteral("127.0.1." + nodeId);
  }

  /// A free port on 127.0.0.1.
  public static int free() {
    return free(HOST);
  }

  public static int free(InetAddress host) {
    while (true) {
      try (var free = new ServerSocket(0, 1, host)) {
        if (GIVEN.add(free.getLocalPort())) {
          // Linux gives a port in TIME_WAIT only to a listener that names it.
          try (var _ = new Socket(host, free.getLocalPort())) {
            free.accept().close();
          }
          return free.getLocalPort();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  public static boolean listens(int port) {
    try (var socket = new Socket(HOST, port)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  /// Whether a listener answers ApiVersions, version 0.
  public static boolean answers(SocketFactory sockets, InetSocketAddress address, int timeoutMs) {
    ByteBuffer request = ByteBuffer.allocate(14);
    request.putInt(10).putShort((short) 18).putShort((short) 0).putInt(1).putShort((short) -1);
    try (Socket socket = sockets.createSocket()) {
      socket.connect(address, timeoutMs);
      socket.setSoTimeout(timeoutMs);
      socket.getOutputStream().write(request.array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      return in.readInt() > 4 && in.readInt() == 1 && in.readShort() == 0;
    } catch (IOException notYet) {
      return false;
    }
  }

  private Ports() {}
}
