package barnabas.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// An HTTP request and its response, with blocking I/O.
public interface Exchange extends HttpRules.Headers {
  String method();

  /// As it was sent, with its escape sequences.
  String path();

  InetSocketAddress peer();

  /// Null without TLS.
  @Nullable SSLSession tlsSession();

  /// The request's body. A read beyond the limit throws an [HttpError] with status 413.
  InputStream body(long bytesMax);

  /// Sets a header of the response.
  void setHeader(String name, String value);

  /// Whether the response's status has been sent.
  boolean isBegun();

  /// Sends the whole response.
  void send(int status, byte[] body) throws IOException;

  /// As on the Kafka listeners, a failed authentication is the last on its connection.
  ///
  /// @param login returns null if it fails
  default <U> @Nullable U attemptLogin(Supplier<@Nullable U> login) {
    U user = login.get();
    if (user == null) {
      setHeader("Connection", "close");
    }
    return user;
  }
}
