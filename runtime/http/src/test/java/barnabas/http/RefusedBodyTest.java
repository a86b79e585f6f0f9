package barnabas.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.http.jdk.JdkServer;
import barnabas.http.jetty.JettyServer;
import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A client gets the status of a refusal, whether or not it first sends its whole body.
class RefusedBodyTest {
  /// More than the socket buffers hold.
  private static final String BODY = "x".repeat(16 << 20);

  private static final String LENGTH = "Content-Length: " + BODY.length();

  private static HttpServer jdk;
  private static JettyServer jetty;

  enum Server {
    JDK,
    JETTY
  }

  @BeforeAll
  static void start() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    jdk = JdkServer.listen(address, null, false);
    JdkServer.serve(jdk, new SmallBodies<>());
    Duration minute = Duration.ofMinutes(1);
    var settings = new JettyServer.Settings("test", 4, minute, minute, false);
    jetty =
        JettyServer.start(
            ServerSocketChannel.open().bind(address), settings, null, new SmallBodies<>());
  }

  @AfterAll
  static void stop() {
    jdk.stop(0);
    jetty.close();
  }

  @ParameterizedTest
  @EnumSource
  void aBodyOfDeclaredLengthGetsItsStatus(Server server) throws IOException {
    assertThat(post(server, "/", LENGTH, BODY)).startsWith("HTTP/1.1 413");
  }

  @ParameterizedTest
  @EnumSource
  void aChunkedBodyGetsItsStatus(Server server) throws IOException {
    String chunks = "%x\r\n%s\r\n0\r\n\r\n".formatted(BODY.length(), BODY);

    assertThat(post(server, "/", "Transfer-Encoding: chunked", chunks)).startsWith("HTTP/1.1 413");
  }

  @ParameterizedTest
  @EnumSource
  void aFailedLoginGetsItsStatusAfterOrBeforeTheBody(Server server) throws IOException {
    assertThat(post(server, "/secured", LENGTH, BODY)).startsWith("HTTP/1.1 401");
    assertThat(post(server, "/secured", LENGTH, "")).startsWith("HTTP/1.1 401");
  }

  @Test
  void tooManyShortHeadersAreRefused() throws IOException {
    assertThat(post(Server.JETTY, "/", "a:b\r\n".repeat(198) + "a:b", "")).contains(" 200 ");
    assertThat(post(Server.JETTY, "/", "a:b\r\n".repeat(199) + "a:b", "")).contains(" 431 ");
  }

  private static String post(Server server, String path, String header, String body)
      throws IOException {
    int port = server == Server.JDK ? jdk.getAddress().getPort() : jetty.port();
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String head = "POST %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n\r\n".formatted(path, header);
      socket.getOutputStream().write((head + body).getBytes(UTF_8));
      return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }
  }

  private static final class SmallBodies<E extends Exchange> implements Endpoint<E> {
    @Override
    public void serve(E exchange) throws IOException {
      if (exchange.path().equals("/secured")
          && exchange.attemptLogin(() -> exchange.header("Authorization")) == null) {
        throw new HttpError(401, "Unknown user.");
      }
      exchange.send(200, exchange.body(100).readAllBytes());
    }

    @Override
    public byte[] errorBody(E exchange, HttpError error) {
      return error.toString().getBytes(UTF_8);
    }
  }
}
