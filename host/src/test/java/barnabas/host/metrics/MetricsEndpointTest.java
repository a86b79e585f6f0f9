package barnabas.host.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.measure.ClusterMetrics;
import barnabas.broker.measure.LagReport;
import barnabas.broker.measure.MetricsQuery;
import barnabas.broker.measure.NodeMetrics;
import barnabas.broker.measure.ShardMetrics;
import barnabas.broker.measure.TopicMetrics;
import barnabas.broker.measure.TransactionReport;
import barnabas.host.http.HttpGuard;
import barnabas.host.os.HostMeter;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests arbitrary input to the metrics endpoint, on real sockets. No input costs the node more
/// than one metrics collection per second, and Prometheus-style requests are answered.
class MetricsEndpointTest {
  private final AtomicInteger asked = new AtomicInteger();
  private final List<MetricsQuery> queries = new CopyOnWriteArrayList<>();
  private final List<ShardMetrics> shards = new CopyOnWriteArrayList<>();
  @AutoClose private MetricsEndpoint endpoint;

  @BeforeEach
  void start() throws IOException {
    startOn("127.0.0.1");
  }

  private void startOn(String address) throws IOException {
    NodeMetrics nothing =
        new NodeMetrics(
            1,
            false,
            0,
            ClusterMetrics.NONE,
            shards,
            new LagReport(List.of(), Map.of(), 0, 0, 0, 0),
            TransactionReport.NONE);
    endpoint =
        MetricsEndpoint.start(
            new InetSocketAddress(address, 0),
            HttpGuard.OPEN,
            new MetricsEndpoint.Subject(
                (query, answer) -> {
                  queries.add(query);
                  asked.incrementAndGet();
                  answer.accept(nothing);
                },
                obstacle -> obstacle.accept("recovering"),
                Set.of("kafka-1")),
            new HostMeter(),
            3_600_000_000_000L);
  }

  @Test
  void everybodyGetsTheSamePageWhileItIsFresh() throws IOException {
    for (int i = 0; i < 20; i++) {
      assertThat(answer("GET /metrics HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200");
    }

    assertThat(asked).hasValue(1);
  }

  @Test
  void allPartitionsAreCollectedOnlyWhenAskedFor() {
    for (String query : List.of("", "?partitions=all", "?a=b", "?a=b&partitions=all")) {
      assertThat(answer("GET /metrics" + query + " HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200");
    }

    assertThat(queries).map(MetricsQuery::allPartitions).containsExactly(false, true);
    assertThat(answer("GET /metrics?partitions=1 HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 400");
  }

  @Test
  void aPageIsStreamed() {
    assertThat(answer("GET /metrics HTTP/1.1\r\nAccept: application/openmetrics-text\r\n\r\n"))
        .contains("Transfer-encoding: chunked")
        .containsOnlyOnce("# EOF")
        .endsWith("0\r\n\r\n");
  }

  @Test
  void aPageThatFailsMidwayHasNoLastChunk() {
    var withoutCounts = new TopicMetrics("t", false, 0, 0, 0, 0, 0, null, null);
    var totals = new ShardMetrics.Totals(0, 0, 0, 0, 0, 0, 0, 0);
    shards.add(
        new ShardMetrics(
            "loop-0",
            new TreeMap<>(),
            0,
            0,
            List.of(),
            totals,
            List.of(withoutCounts),
            List.of(),
            Map.of(),
            Map.of()));

    for (String encoding : List.of("identity", "gzip")) {
      assertThat(answer("GET /metrics HTTP/1.1\r\nAccept-Encoding: " + encoding + "\r\n\r\n"))
          .doesNotEndWith("\r\n0\r\n\r\n");
    }
    assertThat(answer("HEAD /metrics HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200");
  }

  @Test
  void aForeignHostGetsProbesButNoMetrics() {
    String foreign = " HTTP/1.0\r\nHost: page.example:9404\r\n\r\n";

    assertThat(answer("GET /metrics" + foreign)).startsWith("HTTP/1.1 403");
    assertThat(answer("GET /health" + foreign)).startsWith("HTTP/1.1 200");
    assertThat(answer("GET /ready" + foreign)).startsWith("HTTP/1.1 503").endsWith("recovering\n");
  }

  @Test
  void anEndpointOnAllAddressesTakesAProgramsHostAlsoThroughLoopback() throws IOException {
    endpoint.close();
    startOn("0.0.0.0");
    String request = "GET /metrics HTTP/1.0\r\nHost: kafka.svc:9404\r\n";

    assertThat(answer(request + "\r\n")).startsWith("HTTP/1.1 200");
    assertThat(answer(request + "Origin: null\r\n\r\n")).startsWith("HTTP/1.1 403");
  }

  @Test
  void onlyReadingIsServed() throws IOException {
    assertThat(answer("GET / HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 404");
    assertThat(answer("GET /metrics/../../etc/passwd HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 404");
    assertThat(answer("DELETE /metrics HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 405");
    assertThat(answer("POST /metrics HTTP/1.0\r\nContent-Length: 3\r\n\r\nabc"))
        .startsWith("HTTP/1.1 405");
    assertThat(answer("HEAD /metrics HTTP/1.0\r\n\r\n"))
        .startsWith("HTTP/1.1 200")
        .doesNotContain("# HELP");
    assertThat(asked.get()).isLessThanOrEqualTo(1);
  }

  @Test
  void whatIsNoHttpIsRefusedOrClosed() throws IOException {
    String longHeader = "GET /metrics HTTP/1.1\r\nA: " + "x".repeat(200_000) + "\r\n\r\n";
    String manyHeaders = "GET /metrics HTTP/1.1\r\n" + "A: b\r\n".repeat(5_000) + "\r\n";
    for (String request :
        List.of("\0\0\0\u0012\0\u0012\0\4", "nonsense\r\n\r\n", longHeader, manyHeaders)) {
      assertThat(answer(request)).doesNotContain("# HELP");
    }

    assertThat(answer("GET /metrics HTTP/1.0\r\n\r\n")).contains("# HELP");
  }

  @Test
  void theManyWhoSayNothingAreBoundedAndDoNotKeepTheOthersOutForEver() throws IOException {
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 200; i++) {
        Socket socket = new Socket("127.0.0.1", endpoint.port());
        silent.add(socket);
        socket.getOutputStream().write("GET /metr".getBytes(StandardCharsets.US_ASCII));
      }
    } finally {
      for (Socket each : silent) {
        each.close();
      }
    }

    String answer = "";
    for (int i = 0; i < 1_000 && !answer.contains("# HELP"); i++) {
      answer = answer("GET /metrics HTTP/1.0\r\n\r\n");
    }
    assertThat(answer).contains("# HELP");
  }

  @Test
  void aPageIsZippedForWhoeverCanReadThat() throws IOException {
    try (Socket socket = new Socket("127.0.0.1", endpoint.port())) {
      String request = "GET /metrics HTTP/1.0\r\nAccept-Encoding: gzip\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      InputStream in = socket.getInputStream();
      StringBuilder head = new StringBuilder();
      while (!head.toString().endsWith("\r\n\r\n")) {
        head.append((char) in.read());
      }

      assertThat(head.toString()).contains("Content-encoding: gzip");
      assertThat(new String(new GZIPInputStream(in).readAllBytes(), StandardCharsets.UTF_8))
          .contains("barnabas_topics");
    }
  }

  /// What comes back until the connection is closed; nothing if it is closed roughly.
  private String answer(String request) {
    try (Socket socket = new Socket("127.0.0.1", endpoint.port())) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException _) {
      return "";
    }
  }
}
