package barnabas.host.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.broker.HttpAccess.RequiredPermission;
import barnabas.broker.Node;
import barnabas.connect.AuditSubject;
import barnabas.host.config.ListenerSetting;
import barnabas.host.http.HttpGuard;
import barnabas.host.http.HttpServers;
import barnabas.metadata.acl.Operation;
import barnabas.process.Parent;
import barnabas.http.HttpRules;
import barnabas.sockets.HostNetwork;
import barnabas.world.Network;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A reverse proxy for Connect's REST API. It authenticates and authorizes requests, then forwards
/// them to the worker. The API thus uses the broker's certificates, users, ACLs and audit log, and
/// keeps its port while the worker restarts. Shared by its virtual threads.
final class RestProxy implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestProxy.class);

  /// Connect stores a connector's settings in one record, which is no larger.
  private static final int BODY_BYTES_MAX = 1 << 20;

  private static final int REQUESTS_MAX = 16;
  private static final long TURN_MS_MAX = 5_000;

  /// Connect gives up after 90 s.
  private static final Duration ANSWER_TIME_MAX = Duration.ofSeconds(100);

  /// Headers that belong to one connection (RFC 9110, section 7.6.1), that the JDK sets, or that
  /// are for the broker.
  private static final Set<String> NOT_PASSED =
      Set.of(
          AuditSubject.HEADER,
          "connection",
          "content-length",
          "date",
          "expect",
          "host",
          "http2-settings",
          "keep-alive",
          "te",
          "transfer-encoding",
          "upgrade");

  private final HttpServer server;
  private final @Nullable HttpGuard guard;
  private final Network.Address advertised;
  private final HttpRules rules;
  private final String token = UUID.randomUUID().toString();
  private final Semaphore turns = new Semaphore(REQUESTS_MAX);
  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .executor(Thread::startVirtualThread)
          .build();
  private volatile int workerPort;

  private RestProxy(HttpServer server, @Nullable HttpGuard guard, ListenerSetting listener) {
    this.server = server;
    this.guard = guard;
    this.advertised =
        new Network.Address(listener.advertised().host(), server.getAddress().getPort());
    Set<String> own = new HashSet<>(listener.hosts().values());
    own.add(advertised.host());
    this.rules = HttpServers.rules(server, own);
  }

  static RestProxy open(ListenerSetting listener, Node node) throws IOException {
    // A worker signs its own requests, and may have no certificate.
    HttpGuard guard = HttpGuard.of(listener, node, true);
    HttpServer server;
    try {
      server = HttpServers.listen(HostNetwork.socketAddress(listener.bind()), guard);
    } catch (IOException e) {
      throw new IOException("connect.listener " + listener.bind() + ": " + e.getMessage(), e);
    }
    var front = new RestProxy(server, guard, listener);
    HttpServers.serve(server, front::handle);
    return front;
  }

  String url() {
    return scheme() + advertised;
  }

  /// The token by which the worker recognizes the broker's requests.
  String token() {
    return token;
  }

  /// @param port the worker's; 0 while there is none
  void route(int port) {
    workerPort = port;
  }

  @Override
  public void close() {
    server.stop(0);
    client.shutdownNow();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (!isFromWebPage(exchange)) {
        passOnIfAllowed(exchange);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException bug) {
      LOG.error("failed to forward a request to Kafka Connect", bug);
    }
  }

  /// Refuses a request that any web page could have made a browser send.
  private boolean isFromWebPage(HttpExchange exchange) throws IOException {
    HttpRules.Headers headers = exchange.getRequestHeaders()::getFirst;
    if (HttpRules.isCrossSitePost(exchange.getRequestMethod(), headers, "application/json")) {
      refuse(exchange, 403, "a POST from a web page needs the content type application/json");
      return true;
    }
    if (guard == null && !rules.admitsHost(headers)) {
      refuse(exchange, 403, "unknown Host; ask by address, as localhost or by an advertised name");
      return true;
    }
    return false;
  }

  private void passOnIfAllowed(HttpExchange exchange) throws IOException, InterruptedException {
    String method = exchange.getRequestMethod();
    String path = String.valueOf(exchange.getRequestURI().getRawPath());
    var action = new RestAction(method, path);
    boolean signed = exchange.getRequestHeaders().containsKey("X-Connect-Authorization");
    RequiredPermission need = RestRules.need(method, path, signed);
    if (guard == null || need == null) {
      passOnInTurn(exchange, action);
      return;
    }
    Network.Address sender = HttpGuard.sender(exchange);
    HttpGuard.Decision decision = guard.judge(exchange, need);
    switch (decision.verdict()) {
      case ALLOWED -> {
        try {
          passOnInTurn(exchange, action);
        } finally {
          if (need.operation() == Operation.ALTER_CONFIGS) {
            String line = action.withOutcome(exchange.getResponseCode());
            guard.access().administered(sender, decision.principal(), need.api(), line);
          }
        }
      }
      case UNKNOWN -> {
        HttpServers.askForLogin(exchange, "connect");
        String message = "Kafka Connect needs the name and password of a user of the broker";
        String certificate =
            ", and a client certificate; workers forward requests with the one in connect.client.config";
        refuse(exchange, 401, guard.requiresCertificate() ? message + certificate : message);
      }
      case FORBIDDEN -> refuse(exchange, 403, "this needs " + need.operation() + " on the cluster");
      case UNAVAILABLE ->
          refuse(exchange, 503, "authentication and authorization are temporarily unavailable");
    }
  }

  private void passOnInTurn(HttpExchange exchange, RestAction action)
      throws IOException, InterruptedException {
    if (!turns.tryAcquire(TURN_MS_MAX, TimeUnit.MILLISECONDS)) {
      refuse(exchange, 503, "too many concurrent requests");
      return;
    }
    try {
      byte[] body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
      if (body.length > BODY_BYTES_MAX) {
        refuse(exchange, 413, "the request body exceeds " + BODY_BYTES_MAX + " bytes");
      } else {
        passOn(exchange, body, action);
      }
    } finally {
      turns.release();
    }
  }

  private void passOn(HttpExchange exchange, byte[] body, RestAction action)
      throws IOException, InterruptedException {
    int port = workerPort;
    if (port == 0) {
      exchange.getResponseHeaders().set("Retry-After", "1");
      refuse(exchange, 503, "the worker is not running; see the broker's log");
      return;
    }
    String worker = "http://127.0.0.1:" + port;
    HttpResponse<InputStream> response;
    try {
      response =
          client.send(request(exchange, worker, body), HttpResponse.BodyHandlers.ofInputStream());
    } catch (IllegalArgumentException _) {
      refuse(exchange, 400, "the method, the path or a header is malformed");
      return;
    } catch (IOException _) {
      refuse(exchange, 502, "the worker did not answer; the request may have been carried out");
      return;
    }
    action.answeredWith(response.headers());
    answer(exchange, response, worker);
  }

  private HttpRequest request(HttpExchange exchange, String worker, byte[] body) {
    URI asked = exchange.getRequestURI();
    String path = String.valueOf(asked.getRawPath());
    if (!path.startsWith("/")) {
      throw new IllegalArgumentException("a path without a leading slash could name another host");
    }
    String query = asked.getRawQuery() == null ? "" : "?" + asked.getRawQuery();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(worker + path + query))
            .timeout(ANSWER_TIME_MAX)
            .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
    exchange
        .getRequestHeaders()
        .forEach(
            (name, values) -> {
              if (isPassed(name)) {
                values.forEach(value -> request.header(name, value));
              }
            });
    return request.setHeader(Parent.TOKEN, token).build();
  }

  private void answer(HttpExchange exchange, HttpResponse<InputStream> response, String worker)
      throws IOException {
    Headers headers = exchange.getResponseHeaders();
    response.headers().map().entrySet().stream()
        .filter(header -> isPassed(header.getKey()))
        .forEach(header -> headers.put(header.getKey(), header.getValue()));
    String location = headers.getFirst("Location");
    if (location != null) {
      String host = exchange.getRequestHeaders().getFirst("Host");
      headers.set("Location", location.replace(worker, host == null ? url() : scheme() + host));
    }
    long length = response.headers().firstValueAsLong("Content-Length").orElse(-1);
    boolean empty =
        length == 0 || response.statusCode() == 204 || exchange.getRequestMethod().equals("HEAD");
    try (InputStream body = response.body()) {
      // To the JDK's server, -1 is no body, and 0 is one of unknown length.
      exchange.sendResponseHeaders(response.statusCode(), empty ? -1 : Math.max(length, 0));
      if (!empty) {
        body.transferTo(exchange.getResponseBody());
      }
    }
  }

  private String scheme() {
    return guard != null && guard.tls() != null ? "https://" : "http://";
  }

  private static boolean isPassed(String header) {
    return !NOT_PASSED.contains(header.toLowerCase(Locale.ROOT));
  }

  /// In the form of Connect's own errors.
  private static void refuse(HttpExchange exchange, int status, String message) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    String json = "{\"error_code\":" + status + ",\"message\":\"" + message + "\"}";
    HttpServers.send(exchange, status, json.getBytes(UTF_8));
  }
}
