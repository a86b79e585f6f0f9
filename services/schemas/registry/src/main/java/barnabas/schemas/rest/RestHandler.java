package barnabas.schemas.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.Limits;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.store.Json;
import barnabas.schemas.store.RegistryError;
import barnabas.schemas.store.RegistryRefusal;
import barnabas.http.HttpRules;
import barnabas.world.Meter;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.eclipse.jetty.util.UrlEncoded;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns HTTP requests into calls of the [Routes], and their results and refusals into responses.
/// It blocks its virtual thread.
public final class RestHandler extends Handler.Abstract {
  private static final Logger LOG = LoggerFactory.getLogger(RestHandler.class);

  private static final String V1_JSON = "application/vnd.schemaregistry.v1+json";
  private static final List<String> JSON_TYPES =
      List.of(V1_JSON, "application/vnd.schemaregistry+json", "application/json");

  private static final int BODY_BYTES_MAX = 2 << 20;

  /// Of all requests in progress, whose parsed schemas take many times as much.
  private static final int ALL_BODIES_BYTES_MAX = 2 * BODY_BYTES_MAX;

  /// The requests that parse schemas at one time. Each may take [Limits#HEAP_BYTES_MAX].
  private static final int PARSING_MAX = 2;

  /// Of the responses that clients have not read yet. Smaller ones don't count.
  private static final int UNREAD_BYTES_MAX = Math.clamp(Limits.HEAP_BYTES_MAX, 0, 1 << 30);

  private static final int SMALL_RESPONSE_BYTES = 8 << 10;

  /// A list is streamed, and counts as this much.
  private static final int LIST_BYTES = UNREAD_BYTES_MAX / 8;

  private static final long WAIT_MS = 5_000;

  private final Routes routes;
  private final HttpRules rules;
  private final @Nullable Authenticator authenticator;
  private final Meter meter;
  private final Semaphore bodyBytes = new Semaphore(ALL_BODIES_BYTES_MAX);
  private final Semaphore parsing = new Semaphore(PARSING_MAX, true);
  private final Semaphore unreadBytes = new Semaphore(UNREAD_BYTES_MAX);

  /// @param authenticator null without authentication
  public RestHandler(
      Routes routes, HttpRules rules, @Nullable Authenticator authenticator, Meter meter) {
    this.routes = routes;
    this.rules = rules;
    this.authenticator = authenticator;
    this.meter = meter;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // NO_CONTENT is a sentinel.
  public boolean handle(Request request, Response response, Callback callback) {
    Object result;
    try {
      result = call(request);
      result = result == Routes.NO_CONTENT ? result : admitted(result);
    } catch (RegistryRefusal refusal) {
      result = error(response, refusal.error(), refusal.getMessage());
    } catch (InvalidSchemaException e) {
      result = error(response, RegistryError.INVALID_SCHEMA, "Invalid schema: " + e.getMessage());
    } catch (IOException | InterruptedException e) {
      callback.failed(e);
      return true;
    } catch (RuntimeException bug) {
      LOG.error("failed to serve a request to the schema registry", bug);
      result =
          error(response, RegistryError.INTERNAL_ERROR, "Internal error, see the broker's log.");
    }
    int permits = permits(result);
    send(request, response, result, Callback.from(() -> unreadBytes.release(permits), callback));
    return true;
  }

  /// Answers a request that Jetty has refused.
  public boolean handleError(Request request, Response response, Callback callback) {
    int status = response.getStatus();
    ObjectNode error =
        Json.object().put("error_code", status).put("message", HttpStatus.getMessage(status));
    send(request, response, error, callback);
    return true;
  }

  /// Calls a route from within the process, with the limits of a request.
  ///
  /// @param body null for none
  /// @throws RegistryRefusal as for a request
  public JsonNode call(
      Caller caller,
      String method,
      List<String> path,
      Map<String, String> query,
      @Nullable ObjectNode body)
      throws InterruptedException {
    var fields = new Fields(true);
    query.forEach(fields::add);
    try {
      Object result =
          apply(
              routes.match(method, path),
              caller,
              fields,
              body == null ? 0 : 1,
              () -> body == null ? Json.object() : body);
      return Json.parse(Json.bytes(Map.of("result", result))).path("result");
    } catch (InvalidSchemaException e) {
      throw RegistryError.INVALID_SCHEMA.refusal(
          "Invalid schema: %s", String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The schema with an id, as `GET /schemas/ids/ID?subject=SUBJECT` finds it.
  ///
  /// @param latest whether to ask the leader if this node does not know the id
  /// @throws RegistryRefusal if there is none, or the caller may not read it
  public ParsedSchema schema(Caller caller, SchemaId id, String subject, boolean latest) {
    return routes.schemas().parsed(caller, id, subject, latest);
  }

  /// @param permits 1 if it may parse a schema
  private Object apply(
      Routes.Match match, Caller caller, Fields query, int permits, Supplier<ObjectNode> body)
      throws InterruptedException {
    acquire(parsing, permits);
    try {
      ObjectNode json = body.get();
      return match
          .action()
          .apply(new Call(caller, match.context(), match.variables(), query, json));
    } finally {
      parsing.release(permits);
    }
  }

  private Object call(Request request) throws IOException, InterruptedException {
    HttpRules.Headers headers = request.getHeaders()::get;
    if (HttpRules.isCrossSitePost(
        request.getMethod(), headers, JSON_TYPES.toArray(String[]::new))) {
      throw RegistryError.FORBIDDEN.refusal("A POST from a web page needs a JSON content type.");
    }
    if (authenticator == null && !rules.admitsHost(headers)) {
      throw RegistryError.FORBIDDEN.refusal(
          "Unknown Host; ask by address, as localhost or by an advertised name.");
    }
    Caller caller = caller(request);
    List<String> segments;
    Fields query;
    try {
      segments = segments(request.getHttpURI().getPath());
      query = query(request);
    } catch (IllegalArgumentException _) {
      throw RegistryError.BAD_REQUEST.refusal("The URL has a malformed escape sequence.");
    }
    Routes.Match match = routes.match(request.getMethod(), segments);
    boolean hasBody = !segments.isEmpty() && request.getMethod().matches("POST|PUT");
    byte[] body = hasBody ? readBody(request) : new byte[0];
    int permits = hasBody || query.get("format") != null ? 1 : 0;
    try {
      return apply(match, caller, query, permits, () -> hasBody ? parse(body) : Json.object());
    } finally {
      bodyBytes.release(body.length);
    }
  }

  private Caller caller(Request request) {
    return authenticator == null
        ? Caller.anonymous(Authenticator.sender(request))
        : authenticator.caller(request, request.getHeaders().get(HttpHeader.AUTHORIZATION), true);
  }

  /// Takes a permit of [#bodyBytes] for each byte as it arrives, so that a slow client holds only
  /// what it has sent.
  private byte[] readBody(Request request) throws IOException, InterruptedException {
    var body = new ByteArrayOutputStream();
    byte[] piece = new byte[8 << 10];
    boolean whole = false;
    try {
      var in = Content.Source.asInputStream(request);
      for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
        if (body.size() + count > BODY_BYTES_MAX) {
          throw RegistryError.BODY_TOO_LARGE.refusal(
              "The request has more than %d bytes.", BODY_BYTES_MAX);
        }
        acquire(bodyBytes, count);
        body.write(piece, 0, count);
      }
      whole = true;
      return body.toByteArray();
    } finally {
      bodyBytes.release(whole ? 0 : body.size());
    }
  }

  private static void acquire(Semaphore limit, int permits) throws InterruptedException {
    if (permits > 0 && !limit.tryAcquire(permits, WAIT_MS, TimeUnit.MILLISECONDS)) {
      throw overloaded();
    }
  }

  private static RegistryRefusal overloaded() {
    return RegistryError.UNAVAILABLE.refusal("Too many large requests are in progress.");
  }

  /// Encodes a result, and takes permits of [#unreadBytes] for it.
  private Object admitted(Object result) throws InterruptedException {
    if (result instanceof Iterator<?>) {
      acquire(unreadBytes, LIST_BYTES);
      return result;
    }
    byte[] body =
        result instanceof Routes.Text(String text) ? text.getBytes(UTF_8) : Json.bytes(result);
    // A wait would hold the bytes that are not counted.
    if (!unreadBytes.tryAcquire(permits(body))) {
      throw overloaded();
    }
    return body;
  }

  private static int permits(Object response) {
    return switch (response) {
      case Iterator<?> _ -> LIST_BYTES;
      case byte[] body when body.length > SMALL_RESPONSE_BYTES ->
          Math.min(body.length, UNREAD_BYTES_MAX);
      default -> 0;
    };
  }

  private static ObjectNode parse(byte[] body) {
    try {
      return Json.parse(body);
    } catch (IOException e) {
      String reason =
          e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
      throw RegistryError.BAD_REQUEST.refusal(
          "The request can't be read as JSON: %s", String.valueOf(reason));
    }
  }

  /// @throws IllegalArgumentException if an escape sequence is malformed
  public static Fields query(Request request) {
    var query = new Fields(true);
    String text = Objects.requireNonNullElse(request.getHttpURI().getQuery(), "");
    UrlEncoded.decodeUtf8To(text, 0, text.length(), query);
    return query;
  }

  /// A subject may contain an escaped slash, so the path is split first.
  public static List<String> segments(String rawPath) {
    return Stream.of(rawPath.split("/"))
        .filter(segment -> !segment.isEmpty())
        .map(segment -> URLDecoder.decode(segment.replace("+", "%2B"), UTF_8))
        .toList();
  }

  private static ObjectNode error(
      Response response, RegistryError error, @Nullable String message) {
    response.setStatus(error.status());
    if (error == RegistryError.UNAUTHENTICATED) {
      response
          .getHeaders()
          .put(HttpHeader.WWW_AUTHENTICATE, "Basic realm=\"schema registry\", charset=\"UTF-8\"");
    }
    return Json.object().put("error_code", error.code()).put("message", message);
  }

  @SuppressWarnings("ReferenceEquality") // NO_CONTENT is a sentinel.
  private void send(Request request, Response response, Object result, Callback callback) {
    if (result == Routes.NO_CONTENT) {
      response.setStatus(HttpStatus.NO_CONTENT_204);
    }
    int status = response.getStatus() == 0 ? HttpStatus.OK_200 : response.getStatus();
    meter.counter("schema_registry_responses", "status", Integer.toString(status)).add(1);
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, contentType(request));
    response.getHeaders().put("X-Content-Type-Options", "nosniff");
    if (result == Routes.NO_CONTENT) {
      callback.succeeded();
    } else if (result instanceof Iterator<?>) {
      try {
        Json.write(result, Response.asBufferedOutputStream(request, response));
        callback.succeeded();
      } catch (IOException | RuntimeException e) {
        callback.failed(e);
      }
    } else {
      byte[] body = result instanceof byte[] encoded ? encoded : Json.bytes(result);
      response.write(true, ByteBuffer.wrap(body), callback);
    }
  }

  private static String contentType(Request request) {
    String accepted =
        String.valueOf(request.getHeaders().get(HttpHeader.ACCEPT)).toLowerCase(Locale.ROOT);
    return JSON_TYPES.stream().filter(accepted::contains).findFirst().orElse(V1_JSON);
  }
}
