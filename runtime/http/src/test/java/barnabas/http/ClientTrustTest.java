package barnabas.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.http.jdk.JdkServer;
import barnabas.http.jetty.JettyExchange;
import barnabas.http.jetty.JettyServer;
import barnabas.security.pki.Authority;
import barnabas.security.pki.Identity;
import barnabas.security.tls.TlsContext;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientTrustTest {
  private static final Authority ROOT = Authority.create("CN=root");
  private static final Identity NODE = ROOT.issue("CN=node", "127.0.0.1");

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOpenConnectionGetsNoAnswerOnceItsAuthorityIsNotTrusted(boolean jetty) throws Exception {
    TlsContext tls = TlsContext.forServer("port", trusting(ROOT));
    var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
    int port;
    AutoCloseable server;
    if (jetty) {
      var settings =
          new JettyServer.Settings("test", 4, Duration.ofHours(1), Duration.ofHours(1), false);
      JettyServer started =
          JettyServer.start(
              ServerSocketChannel.open().bind(address), settings, tls, new Greeting<>());
      port = started.port();
      server = started;
    } else {
      HttpServer started = JdkServer.listen(address, tls, false);
      JdkServer.serve(started, new Greeting<>());
      port = started.getAddress().getPort();
      server = () -> started.stop(0);
    }
    var request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port)).build();
    try (server;
        HttpClient client =
            HttpClient.newBuilder()
                .sslContext(TlsContext.forClient("client", trusting(ROOT)).sslContext())
                .build()) {
      assertThat(client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(200);

      tls.replace(TlsContext.forServer("port", trusting(Authority.create("CN=next"))));

      assertThatThrownBy(() -> client.send(request, HttpResponse.BodyHandlers.discarding()))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void aStreamedResponseEndsOnceItsAuthorityIsNotTrusted() throws Exception {
    TlsContext tls = TlsContext.forServer("port", trusting(ROOT));
    TlsContext next = TlsContext.forServer("port", trusting(Authority.create("CN=next")));
    var endpoint =
        new Greeting<JettyExchange>() {
          @Override
          public void serve(JettyExchange exchange) throws IOException {
            OutputStream out = exchange.output();
            out.write(1);
            out.flush();
            tls.replace(next);
            out.write(2);
            out.close();
          }
        };
    var socket =
        ServerSocketChannel.open()
            .bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
    var settings =
        new JettyServer.Settings("test", 4, Duration.ofHours(1), Duration.ofHours(1), false);
    try (JettyServer server = JettyServer.start(socket, settings, tls, endpoint);
        HttpClient client =
            HttpClient.newBuilder()
                .sslContext(TlsContext.forClient("client", trusting(ROOT)).sslContext())
                .build()) {
      var request =
          HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.port())).build();

      assertThatThrownBy(() -> client.send(request, HttpResponse.BodyHandlers.ofByteArray()))
          .isInstanceOf(IOException.class);
    }
  }

  private static Map<String, String> trusting(Authority authority) {
    return Map.of(
        "ssl.keystore.type",
        "PEM",
        "ssl.keystore.key",
        NODE.keyPem(),
        "ssl.keystore.certificate.chain",
        NODE.certificatePem(),
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.certificates",
        authority.identity().certificatePem(),
        "ssl.client.auth",
        "required");
  }

  private static class Greeting<E extends Exchange> implements Endpoint<E> {
    @Override
    public void serve(E exchange) throws IOException {
      exchange.send(200, new byte[] {1});
    }

    @Override
    public byte[] errorBody(E exchange, HttpError error) {
      return new byte[0];
    }
  }
}
