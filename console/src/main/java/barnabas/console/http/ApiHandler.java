package barnabas.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.text.ToolFailure;
import barnabas.console.user.ApiError;
import barnabas.console.user.Clients;
import barnabas.console.user.Logins;
import barnabas.console.user.User;
import barnabas.host.node.ConsoleProvider;
import barnabas.http.Admission;
import barnabas.http.HttpError;
import barnabas.http.Permit;
import barnabas.http.Router;
import barnabas.http.jetty.JettyExchange;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.concurrent.Semaphore;

/// Turns HTTP requests into calls of the [Routes], and their results and errors into responses. It
/// blocks its virtual thread.
public final class ApiHandler {
  /// Below the console's root.
  public static final String PATH = "/api/v1";

  public static final String ROOT = ConsoleProvider.PATH + PATH;

  private static final int BODY_BYTES_MAX = 4 << 20;

  /// A larger body needs authentication, and only one is in memory at a time.
  private static final int SMALL_BODY_BYTES_MAX = 32 << 10;

  /// Authenticated requests that are being computed or sent. Others wait for a while.
  private static final int REQUESTS_MAX = 16;

  /// Exports and push queries, which may last for hours.
  private static final int DOWNLOADS_MAX = 16;

  private final Router<Route<?, ?>> router =
      new Router<>("There is no such path. " + ROOT + "/openapi.json lists them.");
  private final Logins logins;
  private final Clients clients;
  private final boolean readOnly;
  private final Semaphore requests = new Semaphore(REQUESTS_MAX, true);
  private final Semaphore largeBodies = new Semaphore(1, true);
  private final Semaphore downloads = new Semaphore(DOWNLOADS_MAX);

  /// The body of each response with a status from 400.
  public record Failure(int status, String message) {}

  public ApiHandler(Routes routes, Logins logins, Clients clients, boolean readOnly) {
    routes.all().forEach(route -> router.add(route.method() + " " + route.path(), route));
    this.logins = logins;
    this.clients = clients;
    this.readOnly = readOnly;
  }

  /// @param path below [#PATH]
  public void serve(String path, JettyExchange exchange) throws IOException, InterruptedException {
    exchange.setHeader("Cache-Control", "no-store");
    Router.Match<Route<?, ?>> match = router.match(exchange.method(), Router.segments(path));
    var call =
        new Call(exchange, match.variables(), () -> new User(logins.identify(exchange), clients));
    try {
      run(match.target(), call, exchange);
    } catch (ToolFailure failure) {
      throw ApiError.of(failure);
    } catch (IllegalStateException e) {
      // A stopping broker closes the clients, so a request that waits for one gets this exception.
      throw clients.isClosed() ? ApiError.unavailable("The broker is stopping.") : e;
    }
  }

  public static byte[] errorBody(JettyExchange exchange, HttpError error) {
    exchange.setHeader("Content-Disposition", null);
    exchange.setHeader("Content-Type", "application/json");
    // A browser would show a login dialog of its own.
    if (error.status() == 401
        && !String.valueOf(exchange.header("User-Agent")).startsWith("Mozilla/")) {
      exchange.setHeader(
          "WWW-Authenticate", Admission.challenge("Barnabas") + ", Bearer realm=\"Barnabas\"");
    }
    var failure = new Failure(error.status(), String.valueOf(error.getMessage()));
    return Binding.JSON.valueToTree(failure).toString().getBytes(UTF_8);
  }

  private <I, O> void run(Route<I, O> route, Call call, JettyExchange exchange)
      throws IOException, InterruptedException {
    boolean open = route.kind() == Route.Kind.OPEN;
    if (!open) {
      call.user();
    }
    if (readOnly && route.kind() == Route.Kind.CHANGES) {
      throw ApiError.forbidden("This console is read-only (console.mode).");
    }
    Semaphore limit = route.output() == Route.Download.class ? downloads : requests;
    try (var _ = Permit.take(limit, open ? 0 : 1)) {
      O result =
          route.hasBody()
              ? runWithBody(route, call)
              : route.action().run(call, Binding.bind(query(exchange), route.input()));
      send(result, exchange);
    } finally {
      call.releaseMemory();
    }
  }

  private <I, O> O runWithBody(Route<I, O> route, Call call)
      throws IOException, InterruptedException {
    InputStream in =
        call.request()
            .body(route.kind() == Route.Kind.OPEN ? SMALL_BODY_BYTES_MAX : BODY_BYTES_MAX);
    byte[] start = in.readNBytes(SMALL_BODY_BYTES_MAX + 1);
    try (var _ = Permit.take(largeBodies, start.length > SMALL_BODY_BYTES_MAX ? 1 : 0)) {
      byte[] body = new SequenceInputStream(new ByteArrayInputStream(start), in).readAllBytes();
      return route.action().run(call, Binding.bind(Binding.parse(body), route.input()));
    }
  }

  private static void send(Object result, JettyExchange exchange)
      throws IOException, InterruptedException {
    // Not closed after a failure, since that would complete the response.
    OutputStream out = exchange.output();
    if (result instanceof Route.Download download) {
      exchange.setHeader("Content-Type", download.contentType());
      // Otherwise nginx holds back the rows of a push query.
      exchange.setHeader("X-Accel-Buffering", "no");
      if (download.fileName() != null) {
        exchange.setHeader(
            "Content-Disposition", "attachment; filename=\"" + download.fileName() + "\"");
      }
      download.body().writeTo(out);
    } else {
      exchange.setHeader("Content-Type", "application/json");
      Binding.STREAMING.writeValue(out, result);
    }
    out.close();
  }

  private static JsonNode query(JettyExchange exchange) {
    ObjectNode json = Binding.JSON.createObjectNode();
    exchange.query().forEach((name, values) -> json.put(name, values.getFirst()));
    return json;
  }
}
