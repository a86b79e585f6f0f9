package barnabas.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Node;
import barnabas.harness.Ports;
import barnabas.http.Credentials;
import barnabas.security.tls.TlsContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The rules that hold on all five HTTP endpoints of a broker with TLS, passwords and ACLs.
@Tag("slow")
class HttpContractTest {
  private static final String CLOSE = "Connection: close";
  private static final Map<String, Integer> PORTS =
      Stream.of("METRICS", "CONNECT", "SQL", "REGISTRY")
          .collect(Collectors.toMap(name -> name, _ -> Ports.free()));

  @AutoClose private static Node broker;
  private static SSLSocketFactory sockets;
  private static String admin;

  enum Api {
    METRICS("METRICS", "/metrics", "", "metrics need"),
    CONNECT("CONNECT", "/connectors", "/connectors", "\"error_code\":401,"),
    SQL("SQL", "/info", "/ksql", "\"error_code\":40100,"),
    REGISTRY("REGISTRY", "/subjects", "/subjects/s/versions", "\"error_code\":40101,"),
    CONSOLE("REGISTRY", "/console/api/v1/topics", "/console/api/v1/topics", "\"status\":401,");

    final String listener;
    final String getPath;
    final String postPath;
    final String unauthorized;

    Api(String listener, String getPath, String postPath, String unauthorized) {
      this.listener = listener;
      this.getPath = getPath;
      this.postPath = postPath;
      this.unauthorized = unauthorized;
    }
  }

  @BeforeAll
  static void start() throws IOException {
    Path folder = Checkout.newFolder("http").resolve("secure");
    int port = Ports.free();
    new Cli(List.of())
        .run(
            "secure --no-start --host 127.0.0.1 --bind 127.0.0.1 --port " + port,
            "--dir",
            folder.toString());
    Path settings = folder.resolve("server.properties");
    Files.write(
        settings,
        List.of(
            "metrics.listener=https://127.0.0.1:" + PORTS.get("METRICS"),
            "connect.enable=true",
            "connect.client.config=" + folder.resolve("admin.properties"),
            "connect.listener=https://127.0.0.1:" + PORTS.get("CONNECT"),
            "sql.node=1",
            "sql.listener=https://127.0.0.1:" + PORTS.get("SQL"),
            "sql.postgres.listener=127.0.0.1:" + Ports.free(),
            "schema.registry.listener=https://127.0.0.1:" + PORTS.get("REGISTRY")),
        StandardOpenOption.APPEND);
    broker =
        Node.serve(
            List.of(Checkout.LAUNCHER.toAbsolutePath().toString(), "start", settings.toString()),
            port);
    var trust = Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", folder + "/ca.pem");
    sockets = TlsContext.forClient("test", trust).sslContext().getSocketFactory();
    admin = login("admin", Files.readString(folder.resolve("admin.password")).strip());
    for (Api api : Api.values()) {
      Scenarios.await(
          api.name(),
          Scenarios.RECOVERY_S,
          () ->
              Ports.listens(PORTS.get(api.listener))
                  && send(api, get(api, admin, CLOSE)).startsWith("HTTP/1.1 200"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void missingCredentialsAreAskedForOnTheSameConnection(Api api) {
    assertThat(send(api, get(api) + get(api, admin, CLOSE)))
        .startsWith("HTTP/1.1 401")
        .containsIgnoringCase("WWW-Authenticate: Basic realm=")
        .contains(api.unauthorized, "HTTP/1.1 200");
  }

  @ParameterizedTest
  @EnumSource
  void aWrongPasswordIsAuditedAndClosesTheConnection(Api api) throws Exception {
    String user = "unknown-to-" + api;

    String responses = send(api, get(api, login(user, "wrong")) + get(api, admin, CLOSE));

    assertThat(responses).startsWith("HTTP/1.1 401").containsOnlyOnce("HTTP/1.1");
    Scenarios.await(
        "the audit line",
        () ->
            broker
                .output()
                .lines()
                .anyMatch(
                    line -> line.contains(user) && line.contains("listener=\"" + api.listener)));
  }

  @ParameterizedTest
  @EnumSource
  void malformedCredentialsCloseTheConnection(Api api) {
    assertThat(send(api, get(api, "Authorization: Basic !") + get(api, admin, CLOSE)))
        .startsWith("HTTP/1.1 401")
        .containsOnlyOnce("HTTP/1.1");
  }

  @ParameterizedTest
  @EnumSource
  void anUnknownPathAndAWrongMethodAreToldApart(Api api) {
    assertThat(send(api, head("GET " + api.getPath + "-unknown", admin, CLOSE)))
        .startsWith("HTTP/1.1 404");
    String response = send(api, head("DELETE " + api.getPath, admin, CLOSE));
    assertThat(response).startsWith("HTTP/1.1 405");
    // Kafka Connect's worker writes its own response.
    if (api != Api.CONNECT) {
      assertThat(response).containsPattern("(?i)\r\nAllow: .*GET");
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EXCLUDE, names = "METRICS")
  void aPostFromAWebPageIsRefused(Api api) {
    assertThat(send(api, head("POST " + api.postPath, admin, CLOSE, "Origin: null")))
        .startsWith("HTTP/1.1 403");
  }

  @ParameterizedTest
  @CsvSource({"CONNECT, 1", "SQL, 1", "REGISTRY, 2", "CONSOLE, 4"})
  void aBodyBeyondTheLimitIsRefused(Api api, int mebibytesMax) {
    assertThat(send(api, post(api.postPath, " ".repeat((mebibytesMax << 20) + 1))))
        .startsWith("HTTP/1.1 413");
    assertThat(send(api, post(api.postPath, " ".repeat(16 << 20)))).startsWith("HTTP/1.1 413");
  }

  @Test
  void theConsoleCallsSqlAndConnectWithItsUsersPassword() {
    String root = "/console/api/v1/";

    assertThat(send(Api.CONSOLE, head("GET " + root + "connectors", admin, CLOSE)))
        .startsWith("HTTP/1.1 200");
    assertThat(send(Api.CONSOLE, post(root + "sql/query", "{\"sql\":\"SELECT * FROM absent;\"}")))
        .startsWith("HTTP/1.1 400")
        .contains("ABSENT");
  }

  private static String login(String user, String password) {
    return "Authorization: " + Credentials.basic(user, password);
  }

  private static String get(Api api, String... headers) {
    return head("GET " + api.getPath, headers);
  }

  private static String post(String path, String body) {
    return head("POST " + path, admin, CLOSE, "Content-Length: " + body.length()) + body;
  }

  private static String head(String request, String... headers) {
    return Stream.concat(Stream.of(request + " HTTP/1.1", "Host: localhost"), Stream.of(headers))
        .collect(Collectors.joining("\r\n", "", "\r\n\r\n"));
  }

  /// All that the server sends until it closes the connection.
  private static String send(Api api, String requests) {
    try (Socket socket = sockets.createSocket("127.0.0.1", PORTS.get(api.listener))) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(requests.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
