package barnabas.host.metrics;

import barnabas.broker.HttpAccess.RequiredPermission;
import barnabas.broker.HttpAccess.Verdict;
import barnabas.broker.measure.MetricsQuery;
import barnabas.broker.measure.NodeMetrics;
import barnabas.broker.shard.TelemetrySink;
import barnabas.host.http.HttpGuard;
import barnabas.host.http.HttpServers;
import barnabas.host.os.HostMeter;
import barnabas.http.HttpRules;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.SoftReference;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP endpoint that serves `/metrics` in the Prometheus or OpenMetrics format, and the
/// unauthenticated probes `/health` and `/ready`. The state that its virtual threads share is
/// guarded by this object.
///
/// Frequent scrapes are cheap: the node is polled at most once a second for each kind of page, all
/// clients get the same values, and connections are few and closed when slow. A page's text is
/// streamed, and never in memory as a whole.
public final class MetricsEndpoint implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetricsEndpoint.class);

  private static final long READING_TIMEOUT_MS = 10_000;
  private static final long PAGE_NANOS = 1_000_000_000;

  /// Pages being built or sent concurrently; each holds its values until it is sent.
  private static final int ANSWERS_MAX = 4;

  private static final long TURN_TIMEOUT_MS = 5_000;

  private final HttpServer server;
  private final @Nullable HttpGuard guard;
  private final BiConsumer<MetricsQuery, Consumer<NodeMetrics>> node;
  private final Consumer<Consumer<String>> readiness;
  private final HttpRules rules;
  private final HostMeter meter;
  private final long pageNanos;
  private final ClientMetrics clients = new ClientMetrics();
  private final Semaphore turns = new Semaphore(ANSWERS_MAX);
  private final ExpositionFormats formats = ExpositionFormats.init();
  private @Nullable PrometheusRegistry jvm;
  private MetricsQuery nextQuery = MetricsQuery.FIRST;

  /// The fresh pages, by whether all partitions were asked for. A full heap drops them.
  private final Map<Boolean, SoftReference<Page>> pages = new HashMap<>();

  private MetricsEndpoint(
      HttpServer server,
      @Nullable HttpGuard guard,
      Subject subject,
      HostMeter meter,
      long pageNanos) {
    this.server = server;
    this.guard = guard;
    this.node = subject.snapshot();
    this.readiness = subject.readiness();
    this.rules = HttpServers.rules(server, subject.hosts());
    this.meter = meter;
    this.pageNanos = pageNanos;
  }

  /// The node that the endpoint reports on.
  ///
  /// @param snapshot collects its metrics
  /// @param readiness gives the reason why it is not ready; empty if it is
  /// @param hosts its own host names
  public record Subject(
      BiConsumer<MetricsQuery, Consumer<NodeMetrics>> snapshot,
      Consumer<Consumer<String>> readiness,
      Set<String> hosts) {}

  /// Starts serving metrics.
  ///
  /// @param guard null for plain HTTP without authentication
  public static MetricsEndpoint start(
      InetSocketAddress address, @Nullable HttpGuard guard, Subject node, HostMeter meter)
      throws IOException {
    return start(address, guard, node, meter, PAGE_NANOS);
  }

  /// @param pageNanos for how long a page is good
  static MetricsEndpoint start(
      InetSocketAddress address,
      @Nullable HttpGuard guard,
      Subject node,
      HostMeter meter,
      long pageNanos)
      throws IOException {
    HttpServer server = HttpServers.listen(address, guard);
    var endpoint = new MetricsEndpoint(server, guard, node, meter, pageNanos);
    HttpServers.serve(server, endpoint::handle);
    return endpoint;
  }

  /// The receiver of the metrics that clients push.
  public TelemetrySink telemetrySink() {
    return clients;
  }

  /// Where it listens.
  public int port() {
    return server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }

  /// An exchange that fails is not closed, since that would send the last chunk of a page that is
  /// cut short. The server drops the connection of a handler that throws.
  private void handle(HttpExchange exchange) throws IOException {
    try {
      route(exchange);
    } catch (RuntimeException bug) {
      LOG.error("failed to serve metrics", bug);
      throw bug;
    }
    exchange.close();
  }

  private void route(HttpExchange exchange) throws IOException {
    String method = exchange.getRequestMethod();
    boolean reads = method.equals("GET") || method.equals("HEAD");
    String path = exchange.getRequestURI().getPath();
    if (!reads) {
      exchange.getResponseHeaders().set("Allow", "GET, HEAD");
      say(exchange, 405, "only GET\n");
    } else if ("/health".equals(path) || "/ready".equals(path)) {
      answerProbe(exchange, path.equals("/ready"));
    } else if (guard == null && !rules.admitsScrape(exchange.getRequestHeaders()::getFirst)) {
      say(exchange, 403, "unknown Host; ask by address, as localhost or by an advertised name\n");
    } else if ("/metrics".equals(path)) {
      answerIfAllowed(exchange);
    } else {
      say(exchange, 404, "metrics are at /metrics\n");
    }
  }

  private static void say(HttpExchange exchange, int status, String message) throws IOException {
    byte[] body = message.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
    HttpServers.send(exchange, status, body);
  }

  /// A node is healthy if its quorum's loop runs, which no disk and no other node can block.
  private void answerProbe(HttpExchange exchange, boolean needsReady) throws IOException {
    String obstacle;
    try {
      obstacle = await(readiness);
    } catch (TimeoutException _) {
      say(exchange, 503, "the node did not answer in time\n");
      return;
    }
    if (needsReady && !obstacle.isEmpty()) {
      say(exchange, 503, obstacle + "\n");
    } else {
      say(exchange, 200, "ok\n");
    }
  }

  private void answerIfAllowed(HttpExchange exchange) throws IOException {
    switch (guard == null
        ? Verdict.ALLOWED
        : guard.judge(exchange, RequiredPermission.METRICS).verdict()) {
      case ALLOWED -> answerInTurn(exchange);
      case UNKNOWN -> {
        HttpServers.askForLogin(exchange, "metrics");
        say(exchange, 401, "metrics need a user's name and password\n");
      }
      case FORBIDDEN ->
          say(exchange, 403, "metrics require the DESCRIBE permission on the cluster\n");
      case UNAVAILABLE ->
          say(exchange, 503, "authentication and authorization are temporarily unavailable\n");
    }
  }

  private void answerInTurn(HttpExchange exchange) throws IOException {
    try {
      if (!turns.tryAcquire(TURN_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
        say(exchange, 503, "too many concurrent requests for metrics\n");
        return;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return;
    }
    try {
      answer(exchange);
    } finally {
      turns.release();
    }
  }

  private void answer(HttpExchange exchange) throws IOException {
    String query = exchange.getRequestURI().getQuery();
    List<String> selections =
        Stream.of(query == null ? new String[0] : query.split("&", -1))
            .filter(parameter -> parameter.startsWith("partitions="))
            .toList();
    if (!selections.stream().allMatch("partitions=all"::equals)) {
      say(exchange, 400, "the only value of the parameter partitions is all\n");
      return;
    }
    Page page;
    try {
      page = page(!selections.isEmpty());
    } catch (TimeoutException _) {
      say(exchange, 503, "the broker did not answer in time\n");
      return;
    }
    send(exchange, page);
  }

  private void send(HttpExchange exchange, Page page) throws IOException {
    Headers asked = exchange.getRequestHeaders();
    // The library would also choose protobuf.
    boolean openMetrics =
        formats.getOpenMetricsTextFormatWriter().accepts(asked.getFirst("Accept"));
    ExpositionFormatWriter writer =
        openMetrics
            ? formats.getOpenMetricsTextFormatWriter()
            : formats.getPrometheusTextFormatWriter();
    String encodings = asked.getFirst("Accept-Encoding");
    boolean zipped = encodings != null && encodings.contains("gzip");
    exchange.getResponseHeaders().set("Content-Type", writer.getContentType());
    if (zipped) {
      exchange.getResponseHeaders().set("Content-Encoding", "gzip");
    }
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(200, -1);
      return;
    }
    exchange.sendResponseHeaders(200, 0);
    if (zipped) {
      try (var gzip = new FastGzip(exchange.getResponseBody())) {
        page.write(gzip, writer, openMetrics);
        gzip.finish();
      }
    } else {
      page.write(exchange.getResponseBody(), writer, openMetrics);
    }
  }

  /// The page's values, collected again if the cached ones are too old. Concurrent callers wait.
  private synchronized Page page(boolean allPartitions) throws TimeoutException {
    pages
        .values()
        .removeIf(
            each ->
                !(each.get() instanceof Page page)
                    || System.nanoTime() - page.madeNanos() >= pageNanos);
    SoftReference<Page> cached = pages.get(allPartitions);
    if (cached != null && cached.get() instanceof Page known) {
      return known;
    }
    MetricsQuery query = nextQuery.withAllPartitions(allPartitions);
    NodeMetrics metrics = await(done -> node.accept(query, done));
    nextQuery = query.after(metrics);
    List<MetricSnapshot> others = new ArrayList<>(MetricsPage.of(metrics, meter, clients));
    jvm().scrape().forEach(others::add);
    Page made = new Page(new LogSeries(metrics), new MetricSnapshots(others), System.nanoTime());
    pages.put(allPartitions, new SoftReference<>(made));
    return made;
  }

  private static <T> T await(Consumer<Consumer<T>> question) throws TimeoutException {
    var reading = new CompletableFuture<T>();
    question.accept(reading::complete);
    try {
      return reading.get(READING_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TimeoutException("interrupted");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private PrometheusRegistry jvm() {
    PrometheusRegistry registry = jvm;
    if (registry == null) {
      registry = new PrometheusRegistry();
      JvmMetrics.builder().register(registry);
      jvm = registry;
    }
    return registry;
  }

  private record Page(LogSeries logs, MetricSnapshots others, long madeNanos) {
    void write(OutputStream out, ExpositionFormatWriter writer, boolean openMetrics)
        throws IOException {
      logs.write(new SeriesWriter(out, openMetrics));
      // The library is last, since it ends a page of OpenMetrics.
      writer.write(out, others, EscapingScheme.UNDERSCORE_ESCAPING);
    }
  }

  /// A gzip stream at the fastest level, since each scrape compresses for itself.
  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, 8 << 10);
      def.setLevel(Deflater.BEST_SPEED);
    }

    /// Frees the compressor, but ends neither the gzip stream nor the response.
    @Override
    public void close() {
      def.end();
    }
  }
}
