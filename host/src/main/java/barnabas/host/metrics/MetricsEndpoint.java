package barnabas.host.metrics;

import barnabas.broker.measure.MetricsQuery;
import barnabas.broker.measure.NodeMetrics;
import barnabas.broker.shard.TelemetrySink;
import barnabas.host.http.HttpGuard;
import barnabas.host.http.HttpUser;
import barnabas.host.os.HostMeter;
import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.Exchange;
import barnabas.http.HttpError;
import barnabas.http.HttpRules;
import barnabas.http.Permit;
import barnabas.http.jdk.JdkExchange;
import barnabas.http.jdk.JdkServer;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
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

/// The HTTP endpoint that serves `/metrics` in the Prometheus or OpenMetrics format, and the
/// unauthenticated probes `/health` and `/ready`. The state that its virtual threads share is
/// guarded by this object.
///
/// Frequent scrapes are cheap: the node is polled at most once a second for each kind of page, all
/// clients get the same values, and connections are few and closed when slow. A page's text is
/// streamed, and never in memory as a whole.
public final class MetricsEndpoint implements Endpoint<JdkExchange>, AutoCloseable {

  private static final long READING_TIMEOUT_MS = 10_000;
  private static final long PAGE_NANOS = 1_000_000_000;

  /// Pages being built or sent concurrently; each holds its values until it is sent.
  private static final int ANSWERS_MAX = 4;

  private final HttpServer server;
  private final Admission<HttpUser> admission;
  private final BiConsumer<MetricsQuery, Consumer<NodeMetrics>> node;
  private final Consumer<Consumer<String>> readiness;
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
      HttpServer server, HttpGuard guard, Subject subject, HostMeter meter, long pageNanos) {
    this.server = server;
    this.node = subject.snapshot();
    this.readiness = subject.readiness();
    var rules = new HttpRules(subject.hosts(), server.getAddress());
    this.admission = new Admission<>(rules::admitsScrape, guard);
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
  public static MetricsEndpoint start(
      InetSocketAddress address, HttpGuard guard, Subject node, HostMeter meter)
      throws IOException {
    return start(address, guard, node, meter, PAGE_NANOS);
  }

  /// @param pageNanos for how long a page is good
  static MetricsEndpoint start(
      InetSocketAddress address, HttpGuard guard, Subject node, HostMeter meter, long pageNanos)
      throws IOException {
    HttpServer server = JdkServer.listen(address, guard.tls(), false);
    var endpoint = new MetricsEndpoint(server, guard, node, meter, pageNanos);
    JdkServer.serve(server, endpoint);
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

  @Override
  public void serve(JdkExchange exchange) throws IOException, InterruptedException {
    String path = exchange.path();
    if (!exchange.method().matches("GET|HEAD")) {
      exchange.setHeader("Allow", "GET, HEAD");
      throw new HttpError(405, "only GET");
    } else if (path.equals("/health") || path.equals("/ready")) {
      answerProbe(exchange, path.equals("/ready"));
      return;
    }
    admission.refuseUnknownHost(exchange);
    if (!path.equals("/metrics")) {
      throw new HttpError(404, "metrics are at /metrics");
    }
    HttpUser user =
        admission.authenticate(exchange, "metrics", "metrics need a user's name and password");
    if (!user.allows("Metrics", Operation.DESCRIBE, Resource.CLUSTER)) {
      throw new HttpError(403, "metrics require the DESCRIBE permission on the cluster");
    }
    try (var _ = Permit.take(turns, 1)) {
      answer(exchange.jdk());
    }
  }

  @Override
  public byte[] errorBody(JdkExchange exchange, HttpError error) {
    return line(exchange, String.valueOf(error.getMessage()));
  }

  private static byte[] line(Exchange exchange, String text) {
    exchange.setHeader("Content-Type", "text/plain; charset=utf-8");
    return (text + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /// A node is healthy if its quorum's loop runs, which no disk and no other node can block.
  private void answerProbe(Exchange exchange, boolean needsReady) throws IOException {
    String obstacle;
    try {
      obstacle = await(readiness);
    } catch (TimeoutException _) {
      throw new HttpError(503, "the node did not answer in time");
    }
    if (needsReady && !obstacle.isEmpty()) {
      throw new HttpError(503, obstacle);
    }
    exchange.send(200, line(exchange, "ok"));
  }

  private void answer(HttpExchange exchange) throws IOException {
    String query = exchange.getRequestURI().getQuery();
    List<String> selections =
        Stream.of(query == null ? new String[0] : query.split("&", -1))
            .filter(parameter -> parameter.startsWith("partitions="))
            .toList();
    if (!selections.stream().allMatch("partitions=all"::equals)) {
      throw new HttpError(400, "the only value of the parameter partitions is all");
    }
    Page page;
    try {
      page = page(!selections.isEmpty());
    } catch (TimeoutException _) {
      throw new HttpError(503, "the broker did not answer in time");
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
