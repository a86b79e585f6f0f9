package barnabas.sql.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.security.tls.TlsContext;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// A connection's socket, and the framing of incoming messages. Owned by the connection's thread.
final class PostgresConnection implements AutoCloseable {
  private static final int BUFFER_BYTES = 16 << 10;

  /// The received, unread bytes are between its position and its limit.
  private final ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES).limit(0);

  private Socket socket;
  private Replies replies;
  private @Nullable TlsContext tls;

  PostgresConnection(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setKeepAlive(true);
    this.socket = socket;
    this.replies = replies(socket);
  }

  static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // It is of no more use either way.
    }
  }

  Replies replies() {
    return replies;
  }

  Socket socket() {
    return socket;
  }

  void flush() throws IOException {
    requireTrust();
    replies.flush();
  }

  /// Agrees to an SSLRequest.
  void secure(TlsContext context) throws IOException {
    // Else these bytes would count as if they had been encrypted: CVE-2021-23214.
    if (in.hasRemaining()) {
      throw new PostgresError(
          PostgresError.PROTOCOL, "Unencrypted data was received after the request for TLS.");
    }
    replies.letter('S');
    var secured =
        (SSLSocket) context.sslContext().getSocketFactory().createSocket(socket, null, true);
    secured.setSSLParameters(context.serverParameters());
    secured.setHandshakeApplicationProtocolSelector(
        (_, offered) -> offered.contains("postgresql") ? "postgresql" : "");
    secured.startHandshake();
    socket = secured;
    tls = context;
    replies = replies(secured);
  }

  /// The letter in front of a message.
  char type() throws IOException {
    return (char) (read(1).get() & 0xff);
  }

  /// Reads a length, and that many bytes.
  Body body(int bytesMax) throws IOException {
    int length = read(Integer.BYTES).getInt();
    if (length < Integer.BYTES || length > bytesMax) {
      throw new PostgresError(
          PostgresError.PROTOCOL,
          "A message has %d bytes. At most %d are allowed.".formatted(length, bytesMax));
    }
    return new Body(read(length - Integer.BYTES));
  }

  /// Checks for end of stream after the messages that the client has pipelined, such as a Sync.
  ///
  /// @throws IOException if the client has disconnected
  void requireClient() throws IOException {
    socket.setSoTimeout(1);
    try {
      if (in.remaining() < in.capacity()) {
        receive();
      }
    } catch (SocketTimeoutException _) {
      // It is there, and waits.
    }
    socket.setSoTimeout(0);
  }

  @Override
  public void close() {
    close(socket);
  }

  private static Replies replies(Socket socket) throws IOException {
    return new Replies(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
  }

  private ByteBuffer read(int count) throws IOException {
    var bytes = ByteBuffer.allocate(count);
    while (bytes.hasRemaining()) {
      if (!in.hasRemaining()) {
        receive();
      }
      int part = Math.min(in.remaining(), bytes.remaining());
      bytes.put(in.slice(in.position(), part));
      in.position(in.position() + part);
    }
    return bytes.flip();
  }

  private void receive() throws IOException {
    in.compact().flip();
    int count = socket.getInputStream().read(in.array(), in.limit(), in.capacity() - in.limit());
    if (count < 0) {
      throw new EOFException("the client has disconnected");
    }
    requireTrust();
    in.limit(in.limit() + count);
  }

  private void requireTrust() throws IOException {
    if (tls != null && socket instanceof SSLSocket secured) {
      tls.requireTrust(secured.getSession());
    }
  }

  /// The fields of a message. Reading beyond them throws a [BufferUnderflowException].
  record Body(ByteBuffer rest) {
    char letter() {
      return (char) (rest.get() & 0xff);
    }

    /// An unsigned 16-bit integer.
    int count() {
      return rest.getChar();
    }

    int integer() {
      return rest.getInt();
    }

    ByteBuffer bytes(int count) {
      if (count < 0 || count > rest.remaining()) {
        throw new BufferUnderflowException();
      }
      ByteBuffer bytes = rest.slice(rest.position(), count);
      rest.position(rest.position() + count);
      return bytes;
    }

    /// Up to a zero byte.
    String string() {
      int start = rest.position();
      int count = 0;
      while (rest.get() != 0) {
        count++;
      }
      return text(rest.slice(start, count));
    }

    static String text(ByteBuffer bytes) {
      try {
        return UTF_8.newDecoder().decode(bytes).toString();
      } catch (CharacterCodingException _) {
        throw new PostgresError("22021", "A string is not valid UTF-8.");
      }
    }
  }
}
