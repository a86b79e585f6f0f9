package barnabas.sql.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.http.jetty.JettyServer;
import barnabas.sql.engine.Result;
import barnabas.sql.type.SqlRefusal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(180)
class RestServerTest {
  private static final int ATTEMPTS_MAX = 20;
  private static final String PULL = "{\"ksql\":\"SELECT;\",\"sql\":\"SELECT;\"}";
  private static final String PUSH = "{\"ksql\":\"SELECT EMIT LIMIT 2;\",\"sql\":\"SELECT EMIT;\"}";
  private static final String CREATE = "{\"ksql\":\"CREATE;\"}";
  private static final Result PROBLEM =
      new Result.Problem(Result.Problem.Kind.UNREADABLE, "t", 0, 7, "no JSON");

  private final ScriptedSql sql = new ScriptedSql();
  private final HttpClient client = HttpClient.newHttpClient();
  private Version version = Version.HTTP_1_1;
  private JettyServer server = open(Duration.ofHours(1));

  RestServerTest() throws IOException {}

  @AfterEach
  void close() {
    client.shutdownNow();
    server.close();
  }

  @Test
  void aPullQueryIsAnsweredInOnePiece() throws Exception {
    HttpResponse<String> answer = pullWithHeader("Content-Length", "/query", row(1), row(2));

    assertThat(answer.headers().firstValue("Content-Length")).isPresent();
    assertThat(answer.body())
        .isEqualTo(
            """
            [{"header":{"queryId":"q","schema":"`ID` INTEGER KEY"}},
            {"row":{"columns":[1]}},
            {"row":{"columns":[2]}}]
            """);
    assertThat(answer.headers().firstValue("Barnabas-Warning")).isEmpty();
    assertThat(sql.closed).succeedsWithin(Duration.ofSeconds(60));
  }

  @Test
  void creatingWhatExistsWarnsAndKeepsTheStatus() throws Exception {
    post("/ksql", CREATE);

    String answer = post("/ksql", "{\"ksql\":\"CREATE IF NOT EXISTS;\"}").body();

    assertThat(answer).contains("warning_entity", "Cannot add stream");
    assertThat(get("/status/stream/S/create").body()).contains("Stream created");
  }

  @Test
  void anEntityHasTheWarningsOfItsStatement() throws Exception {
    assertThat(post("/ksql", "{\"ksql\":\"CREATE doubtful;\"}").body())
        .contains("currentStatus", "\"warnings\":[{\"message\":\"Take care.\"}]");
    assertThat(post("/ksql", "{\"ksql\":\"INSERT doubtful;\"}").body())
        .contains("warning_entity", "\"message\":\"Take care.\"");
  }

  @Test
  void aPropertyIsValidIfSetTakesIt() throws Exception {
    assertThat(get("/is_valid_property/max.poll.records").body()).startsWith("true");
    assertThat(get("/is_valid_property/ksql.service.id").statusCode()).isEqualTo(400);
  }

  @Test
  void aPushQueryHasTombstonesAndAFinalMessage() throws Exception {
    sql.gives(row(1), new Result.Row(List.of(1), true));

    assertThat(post("/query", PUSH).body())
        .endsWith(
            """
            {"row":{"columns":[1],"tombstone":true}},
            {"finalMessage":"Limit Reached"}]
            """);
  }

  @Test
  void onlyThePullQueryOfAStreamHasAFinalMessageAndNoKey() throws Exception {
    sql.gives(row(1));
    sql.gives(row(1));
    sql.gives(row(1));

    assertThat(post("/query", "{\"ksql\":\"SELECT * FROM events;\"}").body())
        .endsWith("{\"finalMessage\":\"Query Completed\"}]\n")
        .doesNotContain("KEY");
    assertThat(post("/query", "{\"ksql\":\"SELECT * FROM events LIMIT 1;\"}").body())
        .endsWith("{\"finalMessage\":\"Limit Reached\"}]\n");
    assertThat(post("/query", PULL).body()).contains("KEY").doesNotContain("finalMessage");
  }

  @Test
  void skippedRecordsAreReportedWithoutBeingAskedFor() throws Exception {
    String warning = "Records with problems: 1 unreadable.";

    var array = pullWithHeader("Barnabas-Warning", "/query", row(1), PROBLEM);
    var lines = pullWithHeader("Barnabas-Warning", "/query-stream", row(1), PROBLEM);

    assertThat(array.headers().firstValue("Barnabas-Warning")).hasValue(warning);
    assertThat(array.body())
        .endsWith(
            "{\"finalMessage\":\"Query Completed\",\"barnabasWarning\":\"%s Last: unreadable: t partition 0 offset 7: no JSON\"}]\n"
                .formatted(warning));
    assertThat(lines.headers().firstValue("Barnabas-Warning"))
        .get()
        .asString()
        .contains("unreadable");
    assertThat(lines.body()).endsWith("\n[1]\n");
  }

  @Test
  void anAnswerThatHasBegunReportsSkippedRecordsInATrailer() throws Exception {
    sql.gives(row(1), PROBLEM);

    try (var socket =
        new Socket(InetAddress.getLoopbackAddress(), request("/").build().uri().getPort())) {
      socket
          .getOutputStream()
          .write(
              "POST /query-stream HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                  .formatted(PUSH.length(), PUSH)
                  .getBytes(UTF_8));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .endsWith("\r\n0\r\nBarnabas-Warning: Records with problems: 1 unreadable.\r\n\r\n");
    }
  }

  @Test
  void problemsComeWithCountersIfTheyAreAskedFor() throws Exception {
    sql.gives(row(1), PROBLEM);

    List<String> lines =
        post("/query-stream", PULL, "Barnabas-Problems", "true").body().lines().toList();

    assertThat(lines).hasSize(4);
    assertThat(lines.get(2)).startsWith("{\"problem\":").contains("\"offset\":7", "no JSON");
    assertThat(lines.get(3)).startsWith("{\"tally\":{\"rows\":1,\"unreadable\":1");
  }

  @Test
  void aFailureIsAStatusBeforeTheAnswerBeginsAndItsLastItemAfterwards() throws Exception {
    sql.script.addAll(List.of(SqlRefusal.invalid("Early."), row(1), SqlRefusal.invalid("Late.")));

    assertThat(post("/query", PULL).statusCode()).isEqualTo(400);
    assertThat(post("/query", PUSH).body())
        .endsWith(
            "[1]}},\n{\"errorMessage\":{\"@type\":\"generic_error\",\"error_code\":40001,\"message\":\"Late.\"}}]\n");
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
  void aQuietQueryOutlastsIdleTimesAndEndsWithItsClient(Version wanted) throws Exception {
    server.close();
    server = open(Duration.ofMillis(100));
    version = wanted;
    HttpResponse<InputStream> answer = beginPushQuery();
    var lines = new BufferedReader(new InputStreamReader(answer.body(), UTF_8));

    assertThat(answer.version()).isEqualTo(wanted);
    assertThat(lines.readLine()).contains("\"queryId\":\"q\"");
    assertThat(sql.closed.copy().completeOnTimeout(false, 1_300, TimeUnit.MILLISECONDS).join())
        .isFalse();
    sql.script.add(row(1));
    assertThat(lines.readLine()).isEqualTo("[1]");

    lines.close();

    assertThat(sql.closed).succeedsWithin(Duration.ofSeconds(60));
  }

  @Test
  void anErrorNamesItsStatementAndWhatWasDoneBefore() throws Exception {
    HttpResponse<String> answer = post("/ksql", "{\"ksql\":\"CREATE; DROP missing; DROP;\"}");

    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body())
        .contains("40001", "\"statementText\":\"DROP missing;\"", "[{\"@type\":\"currentStatus\"");
    assertThat(sql.executed).containsExactly("CREATE");
  }

  @Test
  void aQueryAmongStatementsIsRefusedBeforeAnyRuns() throws Exception {
    assertThat(post("/ksql", "{\"ksql\":\"CREATE; SELECT;\"}").body()).contains("40002");
    assertThat(sql.executed).isEmpty();
  }

  @Test
  void eachInsertIsAcknowledgedByItsNumber() throws Exception {
    String rows = "{\"target\":\"s\"}\r\n{}\n\n{\"missing\":1}";

    List<String> acks = post("/inserts-stream", rows).body().lines().toList();

    assertThat(acks.getFirst()).isEqualTo("{\"status\":\"ok\",\"seq\":0}");
    assertThat(acks.getLast()).startsWith("{\"status\":\"error\",\"seq\":1").contains("missing");
  }

  @Test
  void bodiesThatAreWrongOrTooLongAreRefused() throws Exception {
    for (String body : List.of("", "[]", "{\"ksql\":", "{}", "{\"ksql\":\"\"}")) {
      assertThat(post("/ksql", body).statusCode()).as(body).isEqualTo(400);
    }
    assertThat(raw("localhost", "Content-Length: 2000000")).contains(" 413 ");
  }

  @Test
  void aWebPageRunsNothing() throws Exception {
    assertThat(post("/ksql", CREATE, "Origin", "null", "Content-Type", "text/plain").statusCode())
        .isEqualTo(403);
    assertThat(raw("page.example", "Content-Length: 0")).contains(" 403 ");
    assertThat(sql.executed).isEmpty();
  }

  @Test
  void aLoginIsAskedForAndChecked() throws Exception {
    sql.password = "se:cret";

    assertThat(post("/ksql", CREATE).headers().firstValue("WWW-Authenticate")).isPresent();
    assertThat(loggedIn("alice:wrong")).isEqualTo(401);
    assertThat(loggedIn("alice")).isEqualTo(401);
    assertThat(sql.executed).isEmpty();
    assertThat(loggedIn("alice:se:cret")).isEqualTo(200);
    assertThat(loggedIn("alice:se:cret ")).isEqualTo(200);
  }

  @Test
  void aWrongPasswordEndsItsConnection() throws IOException {
    sql.password = "secret";
    String guess = "GET /info HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic YTpi\r\n\r\n";

    try (var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), server.port())) {
      socket.getOutputStream().write(guess.repeat(3).getBytes(UTF_8));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .containsOnlyOnce("HTTP/1.1 401");
    }
  }

  @Test
  void dotSegmentsAndPathParametersAreResolved() throws Exception {
    assertThat(get("/v1/.././info").statusCode()).isEqualTo(200);
    assertThat(get("/info;session=1").statusCode()).isEqualTo(200);
    assertThat(get("/is_valid_property/a%2541%60%3B+").body()).contains("a%41`;+");
  }

  @Test
  void aWrongPasswordEndsAConnectionOfHttp2() throws Exception {
    sql.password = "secret";
    version = Version.HTTP_2;
    assertThat(get("/healthcheck").version()).isEqualTo(Version.HTTP_2);

    assertThat(loggedIn("alice:first")).isEqualTo(401);
    while (sql.peers.size() < 2) {
      try {
        assertThat(loggedIn("alice:second")).isEqualTo(401);
      } catch (IOException _) {
        // The client has sent it before it has read the GOAWAY.
      }
    }

    assertThat(sql.peers).doesNotHaveDuplicates();
  }

  @Test
  void aWrongPasswordClosesTheSocketOfAClientThatIgnoresGoaway() throws Exception {
    sql.password = "secret";
    // The preface, SETTINGS, and HEADERS with HPACK's literals.
    String headers = "\202\206\4\5/info\1\11localhost\17\10\12Basic YTpi";
    String request =
        "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0\0\0"
            + (char) headers.length()
            + "\1\5\0\0\0\1";

    try (var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), server.port())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write((request + headers).getBytes(StandardCharsets.ISO_8859_1));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8)).contains("40100");
    }
  }

  @Test
  void aClientOfHttp2ThatIsStillSendingReadsItsRefusal() throws Exception {
    sql.password = "secret";
    version = Version.HTTP_2;
    assertThat(get("/healthcheck").version()).isEqualTo(Version.HTTP_2);
    String larger = CREATE + " ".repeat(SqlExchange.BODY_BYTES_MAX - CREATE.length());

    for (int i = 0; i < 20; i++) {
      assertThat(post("/ksql", larger).statusCode()).isEqualTo(401);
    }
    assertThat(post("/ksql", larger, "Authorization", "Basic YTpi").statusCode()).isEqualTo(401);
  }

  /// A pull query that lasts longer than its rows are buffered has sent its headers before its end,
  /// so that query is repeated.
  private HttpResponse<String> pullWithHeader(String header, String path, Object... results)
      throws Exception {
    for (int attempt = 1; ; attempt++) {
      sql.gives(results);
      HttpResponse<String> answer = post(path, PULL);
      if (answer.headers().firstValue(header).isPresent() || attempt == ATTEMPTS_MAX) {
        return answer;
      }
    }
  }

  /// A short idle timeout may close the connection before the request, which is then repeated.
  private HttpResponse<InputStream> beginPushQuery() throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        client.send(request("/info").build(), BodyHandlers.discarding());
        return client.send(
            request("/query-stream").POST(BodyPublishers.ofString(PUSH)).build(),
            BodyHandlers.ofInputStream());
      } catch (IOException e) {
        if (attempt == ATTEMPTS_MAX || !sql.executed.isEmpty()) {
          throw e;
        }
      }
    }
  }

  private int loggedIn(String pair) throws Exception {
    String basic = "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
    return post("/ksql", CREATE, "Authorization", basic).statusCode();
  }

  private JettyServer open(Duration idleMax) throws IOException {
    var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
    return RestServer.open(address, sql, sql, idleMax);
  }

  private HttpResponse<String> get(String path) throws Exception {
    return client.send(request(path).build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> post(String path, String body, String... headers) throws Exception {
    HttpRequest.Builder request = request(path).POST(BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
        .version(version);
  }

  /// The status line for headers that the JDK's client would not send.
  private String raw(String host, String header) throws IOException {
    try (var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), server.port())) {
      String head = "POST /ksql HTTP/1.1\r\nHost: %s\r\n%s\r\n\r\n".formatted(host, header);
      socket.getOutputStream().write(head.getBytes(UTF_8));
      return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }
  }

  private static Result row(int id) {
    return new Result.Row(List.of(id), false);
  }
}
