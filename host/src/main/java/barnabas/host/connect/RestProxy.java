package barnabas.host.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.broker.Node;
import barnabas.connect.AuditSubject;
import barnabas.connect.SecretAccess;
import barnabas.host.config.ListenerSetting;
import barnabas.host.http.HttpGuard;
import barnabas.host.http.HttpUser;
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
import barnabas.process.Parent;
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

/// A reverse proxy for Connect's REST API. It authenticates and authorizes requests, then forwards
/// them to the worker. The API thus uses the broker's certificates, users, ACLs and audit log, and
/// keeps its port while the worker restarts. Shared by its virtual threads.
final class RestProxy implements Endpoint<JdkExchange>, AutoCloseable {
  private static final String API = "Connect";

  /// Connect stores a connector's settings in one record, which is no larger.
  private static final int BODY_BYTES_MAX = 1 << 20;

  private static final int REQUESTS_MAX = 16;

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
  private final HttpGuard guard;
  private final Network.Address advertised;
  private final Admission<HttpUser> admission;
  private final String token = UUID.randomUUID().toString();
  private final Semaphore turns = new Semaphore(REQUESTS_MAX);
  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .executor(Thread::startVirtualThread)
          .build();
  private volatile int workerPort;

  private RestProxy(HttpServer server, HttpGuard guard, ListenerSetting listener) {
    this.server = server;
    this.guard = guard;
    this.advertised =
        new Network.Address(listener.advertised().host(), server.getAddress().getPort());
    Set<String> own = new HashSet<>(listener.hostNames());
    own.add(advertised.host());
    this.admission = new Admission<>(new HttpRules(own, server.getAddress())::admitsHost, guard);
  }

  static RestProxy open(ListenerSetting listener, Node node) throws IOException {
    HttpServer server;
    try {
      // A worker signs its own requests, and may have no certificate.
      server = JdkServer.listen(HostNetwork.socketAddress(listener.bind()), listener.tls(), true);
    } catch (IOException e) {
      throw new IOException("connect.listener " + listener.bind() + ": " + e.getMessage(), e);
    }
    var front = new RestProxy(server, HttpGuard.of(listener, node), listener);
    JdkServer.serve(server, front);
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

  @Override
  public void serve(JdkExchange exchange) throws IOException, InterruptedException {
    admission.refuseWebPages(exchange, "application/json");
    var action = new RestAction(exchange.method(), exchange.path());
    boolean signed = exchange.header("X-Connect-Authorization") != null;
    Operation need = RestRules.need(exchange.method(), exchange.path(), signed);
    HttpUser user = need == null ? null : authorize(exchange, need);
    try (var _ = Permit.take(turns, 1)) {
      boolean showsSecrets =
          user != null && user.permissions().allow(Operation.ALTER_CONFIGS, Resource.CLUSTER);
      passOn(exchange.jdk(), exchange.body(BODY_BYTES_MAX).readAllBytes(), action, showsSecrets);
    } catch (HttpError refusal) {
      // Sent here, so that the audit log has its status.
      exchange.send(refusal.status(), errorBody(exchange, refusal));
    } finally {
      if (user != null && need == Operation.ALTER_CONFIGS) {
        user.changed(API, action.withOutcome(exchange.jdk().getResponseCode()));
      }
    }
  }

  /// In the form of Connect's own errors. No message has a character that needs an escape.
  @Override
  public byte[] errorBody(JdkExchange exchange, HttpError error) {
    exchange.setHeader("Content-Type", "application/json");
    return ("{\"error_code\":" + error.status() + ",\"message\":\"" + error.getMessage() + "\"}")
        .getBytes(UTF_8);
  }

  private HttpUser authorize(Exchange exchange, Operation need) {
    String message = "Kafka Connect needs the name and password of a user of the broker";
    String certificate =
        ", and a client certificate; workers forward requests with the one in connect.client.config";
    HttpUser user =
        admission.authenticate(
            exchange, "connect", guard.needsCertificate() ? message + certificate : message);
    if (!user.allows(API, need, Resource.CLUSTER)) {
      throw new HttpError(403, "this needs " + need + " on the cluster");
    }
    return user;
  }

  private void passOn(HttpExchange exchange, byte[] body, RestAction action, boolean showsSecrets)
      throws IOException, InterruptedException {
    int port = workerPort;
    if (port == 0) {
      exchange.getResponseHeaders().set("Retry-After", "1");
      throw new HttpError(503, "the worker is not running; see the broker's log");
    }
    String worker = "http://127.0.0.1:" + port;
    HttpResponse<InputStream> response;
    try {
      response =
          client.send(
              request(exchange, worker, body, showsSecrets),
              HttpResponse.BodyHandlers.ofInputStream());
    } catch (IllegalArgumentException _) {
      throw new HttpError(400, "the method, the path or a header is malformed");
    } catch (IOException _) {
      throw new HttpError(502, "the worker did not answer; the request may have been carried out");
    }
    action.answeredWith(response.headers());
    answer(exchange, response, worker);
  }

  private HttpRequest request(
      HttpExchange exchange, String worker, byte[] body, boolean showsSecrets) {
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
    return request
        .setHeader(Parent.TOKEN, token)
        .setHeader(SecretAccess.HEADER, "" + showsSecrets)
        .build();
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
    return guard.tls() != null ? "https://" : "http://";
  }

  private static boolean isPassed(String header) {
    return !NOT_PASSED.contains(header.toLowerCase(Locale.ROOT));
  }
}
