package barnabas.sql.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;

/// A PostgreSQL client that sends single messages, and shows each response as its type letter and
/// relevant fields.
final class Frontend implements AutoCloseable {
  private static final int TIMEOUT_MS = 60_000;

  private Socket socket;
  Login.Key key = new Login.Key(0, 0);

  Frontend(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(TIMEOUT_MS);
  }

  /// The answers up to ReadyForQuery.
  List<String> start(int version) throws IOException {
    send('\0', version, "user", "ann", "database", "shop", "");
    return until('Z');
  }

  /// @param type 0 for the messages before the login, which have none
  /// @param fields strings get a zero byte behind them, and arrays their length in front
  void send(char type, Object... fields) throws IOException {
    var out = ByteBuffer.allocate(16 << 10).put((byte) type).putInt(0);
    for (Object field : fields) {
      switch (field) {
        case String text -> out.put(text.getBytes(UTF_8)).put((byte) 0);
        case Character letter -> out.put((byte) letter.charValue());
        case Short count -> out.putShort(count);
        case byte[] bytes -> out.putInt(bytes.length).put(bytes);
        default -> out.putInt((Integer) field);
      }
    }
    out.putInt(1, out.position() - 1);
    int first = type == 0 ? 1 : 0;
    socket.getOutputStream().write(out.array(), first, out.position() - first);
  }

  List<String> query(String script) throws IOException {
    send('Q', script);
    return until('Z');
  }

  List<String> sync() throws IOException {
    send('S');
    return until('Z');
  }

  int letter() throws IOException {
    return socket.getInputStream().read();
  }

  void secure(SSLContext context) throws IOException {
    socket = context.getSocketFactory().createSocket(socket, "localhost", socket.getPort(), true);
  }

  /// Reads up to a message of this type, or to the end. Settings and keys are left out.
  List<String> until(char last) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    List<String> answers = new ArrayList<>();
    for (int type = in.read(); type >= 0; type = in.read()) {
      var body =
          new PostgresConnection.Body(ByteBuffer.wrap(in.readNBytes(in.readInt() - Integer.BYTES)));
      if (type == 'K') {
        key = new Login.Key(body.integer(), body.integer());
      } else if (type != 'S') {
        answers.add(((char) type + " " + shown((char) type, body)).strip());
      }
      if (type == last) {
        break;
      }
    }
    return answers;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  private static String shown(char type, PostgresConnection.Body body) {
    List<String> parts = new ArrayList<>();
    for (int left = "TDt".indexOf(type) < 0 ? 0 : body.count(); left > 0; left--) {
      if (type == 'T') {
        parts.add(body.string());
        body.bytes(18);
      } else {
        int number = body.integer();
        parts.add(
            type == 't' || number < 0
                ? "" + number
                : PostgresConnection.Body.text(body.bytes(number)));
      }
    }
    return switch (type) {
      case 'C' -> body.string();
      case 'Z' -> "" + body.letter();
      case 'R', 'v' -> "" + body.integer();
      case 'E', 'N' -> List.of(body.string(), body.string(), body.string()).getLast().substring(1);
      default -> String.join("|", parts);
    };
  }
}
