package barnabas.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Allocates ports on 127.0.0.1 for the servers that the tests start.
public final class Ports {
  private static final InetAddress HOST = InetAddress.ofLiteral("127.0.0.1");

  /// The system may offer a port again while its server is still starting.
  private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

  public static int free() {
    while (true) {
      try (var free = new ServerSocket(0, 1, HOST)) {
        if (GIVEN.add(free.getLocalPort())) {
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

  private Ports() {}
}
