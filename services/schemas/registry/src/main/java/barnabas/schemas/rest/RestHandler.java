package barnabas.schemas.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.host.http.HttpUser;
import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.Exchange;
import barnabas.http.HttpError;
import barnabas.http.Permit;
import barnabas.http.Router;
import barnabas.http.jetty.JettyExchange;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.Limits;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.store.Json;
import barnabas.schemas.store.RegistryError;
import barnabas.schemas.store.RegistryRefusal;
import barnabas.world.Meter;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns HTTP requests into calls of the [Routes], and their results and refusals into responses.
/// It blocks its virtual thread.
public final class RestHandler implements Endpoint<JettyExchange>, SchemaAccess {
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

  private final Routes routes;
  private final Admission<HttpUser> admission;
  private final Meter meter;
  private final Semaphore bodyBytes = new Semaphore(ALL_BODIES_BYTES_MAX);
  private final Semaphore parsing = new Semaphore(PARSING_MAX, true);
  private final Semaphore unreadBytes = new Semaphore(UNREAD_BYTES_MAX);

  public RestHandler(Routes routes, Admission<HttpUser> admission, Meter meter) {
    this.routes = routes;
    this.admission = admission;
    this.meter = meter;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // NO_CONTENT is a sentinel.
  public void serve(JettyExchange exchange) throws IOException, InterruptedException {
    Object result = resultOf(exchange);
    if (result == Routes.NO_CONTENT) {
      begin(exchange, 204);
      exchange.send(204, new byte[0]);
    } else if (result instanceof Iterator<?>) {
      try (var _ = Permit.take(unreadBytes, LIST_BYTES)) {
        begin(exchange, 200);
        Json.write(result, exchange.output());
      }
    } else {
      // Only the counted bytes stay on the heap while a slow client reads.
      result =
          result instanceof Routes.Text(String text) ? text.getBytes(UTF_8) : Json.bytes(result);
      send(exchange, (byte[]) result);
    }
  }

  @Override
  public byte[] errorBody(JettyExchange exchange, HttpError error) {
    begin(exchange, error.status());
    int code =
        error instanceof RegistryRefusal refusal
            ? refusal.error().code()
            : switch (error.status()) {
              case 401 -> RegistryError.UNAUTHENTICATED.code();
              case 403 -> RegistryError.FORBIDDEN.code();
              default -> error.status();
            };
    String message = code == 405 ? "HTTP 405 Method Not Allowed" : error.getMessage();
    return Json.bytes(Json.object().put("error_code", code).put("message", message));
  }

  @Override
  public JsonNode call(
      HttpUser user,
      String method,
      List<String> path,
      Map<String, String> query,
      @Nullable ObjectNode body)
      throws InterruptedException {
    Map<String, List<String>> values = new HashMap<>();
    query.forEach((name, value) -> values.put(name, List.of(value)));
    Object result =
        apply(
            routes.match(method, path),
            user,
            values,
            body != null,
            () -> body == null ? Json.object() : body);
    try {
      return Json.parse(Json.bytes(Map.of("result", result))).path("result");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public ParsedSchema schema(HttpUser user, SchemaId id, String subject, boolean latest) {
    return routes.schemas().parsed(new Caller(user), id, subject, latest);
  }

  /// @param parses whether it may parse a schema
  private Object apply(
      Routes.Match match,
      HttpUser user,
      Map<String, List<String>> query,
      boolean parses,
      Supplier<ObjectNode> body)
      throws InterruptedException {
    try (var _ = Permit.take(parsing, parses ? 1 : 0)) {
      var call = new Call(new Caller(user), match.context(), match.variables(), query, body.get());
      return match.action().apply(call);
    } catch (InvalidSchemaException e) {
      throw RegistryError.INVALID_SCHEMA.refusal(
          "Invalid schema: %s", String.valueOf(e.getMessage()));
    }
  }

  private Object resultOf(JettyExchange exchange) throws IOException, InterruptedException {
    admission.refuseWebPages(exchange, JSON_TYPES.toArray(String[]::new));
    HttpUser user =
        admission.authenticate(
            exchange,
            "schema registry",
            "The schema registry needs the name and password of a user of the broker.");
    List<String> segments = Router.segments(exchange.path());
    Map<String, List<String>> query = exchange.query();
    Routes.Match match = routes.match(exchange.method(), segments);
    boolean hasBody = !segments.isEmpty() && exchange.method().matches("POST|PUT");
    byte[] body = hasBody ? readBody(exchange.body(BODY_BYTES_MAX)) : new byte[0];
    boolean parses = hasBody || query.containsKey("format");
    try {
      return apply(match, user, query, parses, () -> hasBody ? parse(body) : Json.object());
    } finally {
      bodyBytes.release(body.length);
    }
  }

  /// Takes a permit of [#bodyBytes] for each byte as it arrives, so that a slow client holds only
  /// what it has sent.
  private byte[] readBody(InputStream in) throws IOException, InterruptedException {
    var body = new ByteArrayOutputStream();
    byte[] piece = new byte[8 << 10];
    boolean whole = false;
    try {
      for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
        Permit.take(bodyBytes, count);
        body.write(piece, 0, count);
      }
      whole = true;
      return body.toByteArray();
    } finally {
      bodyBytes.release(whole ? 0 : body.size());
    }
  }

  private void send(Exchange exchange, byte[] body) throws IOException {
    int permits = body.length > SMALL_RESPONSE_BYTES ? Math.min(body.length, UNREAD_BYTES_MAX) : 0;
    // A wait would hold the bytes that are not counted.
    if (!unreadBytes.tryAcquire(permits)) {
      throw RegistryError.UNAVAILABLE.refusal("Too many large requests are in progress.");
    }
    try (var _ = new Permit(unreadBytes, permits)) {
      begin(exchange, 200);
      exchange.send(200, body);
    }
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

  /// Counts a response, and sets its headers.
  private void begin(Exchange exchange, int status) {
    meter.counter("schema_registry_responses", "status", Integer.toString(status)).add(1);
    String accepted = String.valueOf(exchange.header("Accept")).toLowerCase(Locale.ROOT);
    exchange.setHeader(
        "Content-Type", JSON_TYPES.stream().filter(accepted::contains).findFirst().orElse(V1_JSON));
    exchange.setHeader("X-Content-Type-Options", "nosniff");
  }
}
