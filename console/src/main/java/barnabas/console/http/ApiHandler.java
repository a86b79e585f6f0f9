package barnabas.console.http;

import barnabas.admin.text.ToolFailure;
import barnabas.console.user.ApiError;
import barnabas.console.user.Clients;
import barnabas.console.user.Logins;
import barnabas.console.user.User;
import barnabas.schemas.rest.RestHandler;
import barnabas.schemas.store.RegistryRefusal;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns HTTP requests into calls of the [Routes], and their results and errors into responses. It
/// blocks its virtual thread.
public final class ApiHandler {
  public static final String ROOT = "/console/api/v1";

  private static final Logger LOG = LoggerFactory.getLogger(ApiHandler.class);
  private static final int BODY_BYTES_MAX = 4 << 20;

  /// A larger body needs authentication, and only one is in memory at a time.
  private static final int SMALL_BODY_BYTES_MAX = 32 << 10;

  /// Authenticated requests that are being computed or sent. Others wait for a while.
  private static final int REQUESTS_MAX = 16;

  /// Exports and push queries, which may last for hours.
  private static final int DOWNLOADS_MAX = 16;

  private final List<Route<?, ?>> routes;
  private final Logins logins;
  private final Clients clients;
  private final boolean readOnly;
  private final Semaphore requests = new Semaphore(REQUESTS_MAX, true);
  private final Semaphore largeBodies = new Semaphore(1, true);
  private final Semaphore downloads = new Semaphore(DOWNLOADS_MAX);

  /// The body of each response with a status from 400.
  public record Failure(int status, String message) {}

  public ApiHandler(Routes routes, Logins logins, Clients clients, boolean readOnly) {
    this.routes = routes.all();
    this.logins = logins;
    this.clients = clients;
    this.readOnly = readOnly;
  }

  public void handle(Request request, Response response, Callback callback) {
    response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
    try {
      dispatch(request, response);
      callback.succeeded();
    } catch (IOException | InterruptedException e) {
      callback.failed(e);
    } catch (RuntimeException e) {
      refuse(request, response, callback, errorOf(e));
    }
  }

  /// Aborts a response that has begun.
  public static void refuse(Request request, Response response, Callback callback, ApiError error) {
    if (response.isCommitted()) {
      callback.failed(error);
      return;
    }
    if (!request.consumeAvailable()) {
      response.getHeaders().put(HttpHeader.CONNECTION, "close");
    }
    response.setStatus(error.status());
    response.getHeaders().remove(HttpHeader.CONTENT_DISPOSITION);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
    // A browser would show a login dialog of its own.
    if (error.status() == 401
        && !String.valueOf(request.getHeaders().get(HttpHeader.USER_AGENT))
            .startsWith("Mozilla/")) {
      response
          .getHeaders()
          .put(
              HttpHeader.WWW_AUTHENTICATE,
              "Basic realm=\"Barnabas\", charset=\"UTF-8\", Bearer realm=\"Barnabas\"");
    }
    var failure = new Failure(error.status(), String.valueOf(error.getMessage()));
    Content.Sink.write(response, true, Binding.JSON.valueToTree(failure).toString(), callback);
  }

  private static ApiError errorOf(RuntimeException e) {
    return switch (e) {
      case ApiError error -> error;
      case ToolFailure failure -> ApiError.of(failure);
      case RegistryRefusal refusal ->
          new ApiError(refusal.error().status(), String.valueOf(refusal.getMessage()));
      default -> {
        LOG.error("failed to serve a request to the console", e);
        yield new ApiError(500, "Internal error, see the broker's log.");
      }
    };
  }

  private void dispatch(Request request, Response response)
      throws IOException, InterruptedException {
    List<String> segments;
    try {
      segments = RestHandler.segments(request.getHttpURI().getPath().substring(ROOT.length()));
    } catch (IllegalArgumentException _) {
      throw ApiError.invalid("The path has a malformed escape sequence.");
    }
    boolean otherMethod = false;
    for (Route<?, ?> route : routes) {
      Map<String, String> variables = route.variablesIn(segments);
      if (variables != null && route.method().equals(request.getMethod())) {
        serve(
            route,
            new Call(request, variables, () -> new User(logins.identify(request), clients)),
            response);
        return;
      }
      otherMethod |= variables != null;
    }
    throw otherMethod
        ? new ApiError(405, "This path does not take " + request.getMethod() + ".")
        : ApiError.missing("There is no such path. " + ROOT + "/openapi.json lists them.");
  }

  private <I, O> void serve(Route<I, O> route, Call call, Response response)
      throws IOException, InterruptedException {
    boolean open = route.kind() == Route.Kind.OPEN;
    if (!open) {
      call.user();
    }
    if (readOnly && route.kind() == Route.Kind.CHANGES) {
      throw ApiError.forbidden("This console is read-only (console.mode).");
    }
    Semaphore limit = route.output() == Route.Download.class ? downloads : requests;
    Request request = call.request();
    try (var _ = Permit.take(limit, open ? 0 : 1)) {
      O result =
          route.hasBody()
              ? runWithBody(route, call)
              : route.action().run(call, Binding.bind(query(request), route.input()));
      send(result, request, response);
    } finally {
      call.releaseMemory();
    }
  }

  private <I, O> O runWithBody(Route<I, O> route, Call call)
      throws IOException, InterruptedException {
    InputStream in = Content.Source.asInputStream(call.request());
    byte[] start = in.readNBytes(SMALL_BODY_BYTES_MAX + 1);
    boolean large = start.length > SMALL_BODY_BYTES_MAX;
    int bytesMax = route.kind() == Route.Kind.OPEN ? SMALL_BODY_BYTES_MAX : BODY_BYTES_MAX;
    try (var _ = Permit.take(largeBodies, large && bytesMax > SMALL_BODY_BYTES_MAX ? 1 : 0)) {
      byte[] body =
          new SequenceInputStream(new ByteArrayInputStream(start), in).readNBytes(bytesMax + 1);
      if (body.length > bytesMax) {
        throw new ApiError(413, "The request has more than " + bytesMax + " bytes.");
      }
      return route.action().run(call, Binding.bind(Binding.parse(body), route.input()));
    }
  }

  private static void send(Object result, Request request, Response response)
      throws IOException, InterruptedException {
    // Not closed after a failure, since that would complete the response.
    OutputStream out = Response.asBufferedOutputStream(request, response);
    if (result instanceof Route.Download download) {
      response.getHeaders().put(HttpHeader.CONTENT_TYPE, download.contentType());
      if (download.fileName() != null) {
        response
            .getHeaders()
            .put(
                HttpHeader.CONTENT_DISPOSITION,
                "attachment; filename=\"" + download.fileName() + "\"");
      }
      download.body().writeTo(out);
    } else {
      response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
      Binding.STREAMING.writeValue(out, result);
    }
    out.close();
  }

  private static JsonNode query(Request request) {
    ObjectNode json = Binding.JSON.createObjectNode();
    try {
      RestHandler.query(request).forEach(field -> json.put(field.getName(), field.getValue()));
    } catch (IllegalArgumentException _) {
      throw ApiError.invalid("The query has a malformed escape sequence.");
    }
    return json;
  }
}
