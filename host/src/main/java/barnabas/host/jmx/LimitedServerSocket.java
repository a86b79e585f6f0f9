package barnabas.host.jmx;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;

/// Accepts connections whose requests have a size limit. RMI reads a string of any length before
/// the login, and no serialization filter sees that string. It has the operations that RMI uses.
final class LimitedServerSocket extends ServerSocket {
  private static final int REQUEST_BYTES_MAX = 64 << 10;

  private final ServerSocket listener;

  LimitedServerSocket(ServerSocket listener) throws IOException {
    this.listener = listener;
  }

  @Override
  public Socket accept() throws IOException {
    return new Connection(listener.accept());
  }

  @Override
  public int getLocalPort() {
    return listener.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    super.close();
    listener.close();
  }

  /// Counts the bytes since the last response. Owned by its RMI thread.
  private static final class Connection extends Socket {
    private final Socket socket;
    private int requestBytes;

    Connection(Socket socket) {
      this.socket = socket;
    }

    @Override
    public InputStream getInputStream() throws IOException {
      return new FilterInputStream(socket.getInputStream()) {
        @Override
        public int read() throws IOException {
          count(1);
          return in.read();
        }

        @Override
        public int read(byte[] target, int from, int countMax) throws IOException {
          return count(in.read(target, from, countMax));
        }
      };
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
      return new FilterOutputStream(socket.getOutputStream()) {
        @Override
        public void write(byte[] source, int from, int count) throws IOException {
          requestBytes = 0;
          out.write(source, from, count);
        }
      };
    }

    @Override
    public InetAddress getInetAddress() {
      return socket.getInetAddress();
    }

    @Override
    public void setSoTimeout(int timeoutMs) throws SocketException {
      socket.setSoTimeout(timeoutMs);
    }

    @Override
    public void setTcpNoDelay(boolean on) throws SocketException {
      socket.setTcpNoDelay(on);
    }

    @Override
    public void close() throws IOException {
      super.close();
      socket.close();
    }

    private int count(int bytes) throws IOException {
      requestBytes += bytes;
      if (requestBytes > REQUEST_BYTES_MAX) {
        close();
        throw new IOException("a JMX request has at most " + REQUEST_BYTES_MAX + " bytes");
      }
      return bytes;
    }
  }
}
