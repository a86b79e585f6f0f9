package barnabas.compat.standby;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A TCP proxy on loopback that stands for a DNS name. Thread-safe.
final class MovingAddress implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MovingAddress.class);

  private final ServerSocket server = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
  private final List<Socket> accepted = new ArrayList<>();
  private int targetPort;

  MovingAddress() throws IOException {
    inBackground(
        () -> {
          while (true) {
            Socket client = server.accept();
            inBackground(() -> serve(client));
          }
        });
  }

  String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  /// Also ends the present connections.
  synchronized void moveTo(int port) throws IOException {
    targetPort = port;
    for (Socket each : accepted) {
      each.close();
    }
    accepted.clear();
  }

  @Override
  public void close() throws IOException {
    try (server) {
      moveTo(0);
    }
  }

  private synchronized int register(Socket client) {
    accepted.removeIf(Socket::isClosed);
    accepted.add(client);
    return targetPort;
  }

  private void serve(Socket client) throws IOException {
    try (client;
        var broker = new Socket(InetAddress.getLoopbackAddress(), register(client))) {
      inBackground(() -> forward(broker, client));
      forward(client, broker);
    }
  }

  private static void forward(Socket from, Socket to) throws IOException {
    try (to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  private static void inBackground(Task task) {
    Thread.startVirtualThread(
        () -> {
          try {
            task.run();
          } catch (IOException e) {
            LOG.debug("a socket was closed", e);
          }
        });
  }

  private interface Task {
    void run() throws IOException;
  }
}
