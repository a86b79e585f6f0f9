package barnabas.host.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.text.ToolFailure;
import barnabas.host.http.HttpUser;
import barnabas.host.node.CatalogProvider;
import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.HttpError;
import barnabas.http.Permit;
import barnabas.http.Router;
import barnabas.http.jetty.JettyExchange;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.process.Causes;
import barnabas.tables.catalog.CatalogLog;
import barnabas.tables.catalog.Inspection;
import barnabas.tables.catalog.MetadataChecksum;
import barnabas.tables.catalog.TableNames;
import barnabas.tables.catalog.Warehouse;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The reading routes of Iceberg's REST catalog, and the tables' status. A user sees the tables of
/// the topics that it may read. Thread-safe.
public final class RestCatalog implements Endpoint<JettyExchange> {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int REQUESTS_MAX = 16;
  private static final int CHANGE_BYTES_MAX = 1 << 20;
  private static final int PIECE_BYTES = 256 << 10;
  private static final String NAMESPACE = "namespaces/{namespace}";
  private static final String TABLE = NAMESPACE + "/tables/{table}";
  private static final String TOKENS = CatalogProvider.PATH + "/v1/oauth/tokens";

  private final Admission<HttpUser> admission;
  private final CatalogReader reader;
  private final RunningInspector inspector;
  private final Router<Route> router = new Router<>("There is no such path.");
  private final Semaphore requests = new Semaphore(REQUESTS_MAX, true);

  private record Call(JettyExchange exchange, HttpUser user, String namespace, String table) {
    boolean isHead() {
      return exchange.method().equals("HEAD");
    }

    void send(Object body) throws IOException {
      exchange.send(isHead() ? 204 : 200, isHead() ? new byte[0] : JSON.writeValueAsBytes(body));
    }
  }

  private interface Route {
    void serve(Call call) throws IOException, InterruptedException;
  }

  public RestCatalog(
      Admission<HttpUser> admission, CatalogReader reader, RunningInspector inspector) {
    this.admission = admission;
    this.reader = reader;
    this.inspector = inspector;
    List<String> endpoints =
        Stream.of(
                "GET namespaces",
                "GET " + NAMESPACE,
                "HEAD " + NAMESPACE,
                "GET " + NAMESPACE + "/tables",
                "GET " + TABLE,
                "HEAD " + TABLE)
            .map(each -> each.replace(" ", " /v1/{prefix}/"))
            .toList();
    router.add("GET status", call -> call.send(reader.report(call.user)));
    router.add("GET topics/{table}/rows", call -> inspect(call, Inspection.Kind.ROWS));
    router.add("GET topics/{table}/errors", call -> inspect(call, Inspection.Kind.ERRORS));
    router.add("POST topics/{table}/preview", call -> inspect(call, Inspection.Kind.PREVIEW));
    router.add(
        "GET v1/config",
        call ->
            call.send(
                Map.of(
                    "defaults",
                    reader.storageHints(),
                    "overrides",
                    Map.of(),
                    "endpoints",
                    endpoints)));
    router.add("GET v1/namespaces", this::listNamespaces);
    router.add(
        "GET v1/" + NAMESPACE,
        call ->
            call.send(
                Map.of("namespace", List.of(existing(call.namespace)), "properties", Map.of())));
    router.add("GET v1/" + NAMESPACE + "/tables", this::listTables);
    router.add("GET v1/" + TABLE, this::loadTable);
    // Older clients post these although the list of endpoints lacks the route.
    router.add("POST v1/" + TABLE + "/metrics", call -> call.exchange.send(204, new byte[0]));
  }

  public CatalogReader reader() {
    return reader;
  }

  public RunningInspector inspector() {
    return inspector;
  }

  @Override
  public void serve(JettyExchange exchange) throws InterruptedException {
    exchange.setHeader("Content-Type", "application/json");
    exchange.setHeader("Cache-Control", "no-store");
    admission.refuseWebPages(exchange, "application/json");
    if (exchange.path().equals(TOKENS)) {
      throw new HttpError(
          400,
          "This catalog issues no tokens. Remove the property 'credential'. If the broker has users, log in as one with HTTP Basic: auth.type=basic in PyIceberg, rest.auth.type=basic in Spark.");
    }
    HttpUser user = admission.authenticate(exchange, "Barnabas", "Log in as a user of the broker.");
    if (!exchange.method().matches("GET|HEAD")
        && !exchange.path().matches(".*/(metrics|preview)")) {
      throw new HttpError(403, "This catalog is read-only.");
    }
    Router.Match<Route> match =
        router.match(
            exchange.method(),
            Router.segments(exchange.path().substring(CatalogProvider.PATH.length())));
    try (var _ = Permit.take(requests, 1)) {
      match
          .target()
          .serve(
              new Call(
                  exchange,
                  user,
                  match.variables().getOrDefault("namespace", ""),
                  match.variables().getOrDefault("table", "")));
    } catch (IOException | ToolFailure | UnsupportedOperationException e) {
      throw new HttpError(503, "The catalog is not available: " + Causes.of(e));
    }
  }

  @Override
  public byte[] errorBody(JettyExchange exchange, HttpError error) {
    if (exchange.path().equals(TOKENS)) {
      // Clients expect an error of RFC 6749 here.
      return JSON.createObjectNode()
          .put("error", "unsupported_grant_type")
          .put("error_description", error.getMessage())
          .toString()
          .getBytes(UTF_8);
    }
    String type =
        switch (error.status()) {
          case 401 -> "NotAuthorizedException";
          case 403 -> "ForbiddenException";
          case 404 ->
              exchange.path().contains("/tables/")
                  ? "NoSuchTableException"
                  : "NoSuchNamespaceException";
          case 503 -> "ServiceUnavailableException";
          default -> "RESTException";
        };
    return JSON.valueToTree(
            Map.of(
                "error",
                Map.of(
                    "message",
                    String.valueOf(error.getMessage()),
                    "type",
                    type,
                    "code",
                    error.status())))
        .toString()
        .getBytes(UTF_8);
  }

  /// In these routes, a table has its topic's name.
  private void inspect(Call call, Inspection.Kind kind) throws IOException, InterruptedException {
    String limit =
        call.exchange
            .query()
            .getOrDefault("limit", List.of("" + Inspection.ROWS_DEFAULT))
            .getFirst();
    Inspection.TableChange change = null;
    if (kind == Inspection.Kind.PREVIEW) {
      try {
        change = JSON.readValue(call.exchange.body(CHANGE_BYTES_MAX), Inspection.TableChange.class);
      } catch (JacksonException e) {
        throw new HttpError(400, "The body needs the fields configs, inference and rewrites.");
      }
    }
    int rowsMax = limit.matches("\\d{1,9}") ? Integer.parseInt(limit) : -1;
    call.exchange.send(
        200, inspector.ask(call.user, kind, call.table, rowsMax, change).getBytes(UTF_8));
  }

  private void listNamespaces(Call call) throws IOException {
    String parent = call.exchange.query().getOrDefault("parent", List.of("")).getFirst();
    if (!parent.isEmpty()) {
      existing(parent);
    }
    call.send(
        Map.of(
            "namespaces",
            parent.isEmpty() ? namespaces().stream().map(List::of).toList() : List.of()));
  }

  private void listTables(Call call) throws IOException {
    String prefix = existing(call.namespace) + ".";
    call.send(
        Map.of(
            "identifiers",
            reader.log().tables().stream()
                .filter(
                    each ->
                        each.name().startsWith(prefix)
                            && TableNames.stageOf(each.name()).isEmpty()
                            && call.user
                                .permissions()
                                .allow(Operation.READ, Resource.topic(each.topic())))
                .map(
                    each ->
                        Map.of(
                            "namespace",
                            List.of(call.namespace),
                            "name",
                            each.name().substring(prefix.length())))
                .toList()));
  }

  /// Copies the metadata file in pieces, since it can have megabytes.
  private void loadTable(Call call) throws IOException {
    CatalogLog.Entry entry = reader.log().entry(call.namespace + "." + call.table);
    if (entry.location().isEmpty()
        || !call.user.allows("IcebergCatalog", Operation.READ, Resource.topic(entry.topic()))) {
      throw new HttpError(404, "There is no table " + entry.name() + " whose topic you may read.");
    } else if (call.isHead()) {
      call.send("");
      return;
    }
    Warehouse warehouse = reader.warehouse();
    String name = warehouse.name(entry.location());
    if (!name.matches(
        "\\w+/"
            + Pattern.quote(TableNames.folderPrefix(entry.topic()))
            + "[^/]{36}/metadata/[^/]+\\.json")) {
      throw new IOException("the entry of " + entry.name() + " names another topic's file");
    }
    var checksum = new MetadataChecksum();
    byte[] piece = piece(warehouse, name, 0, checksum);
    OutputStream out = call.exchange.output();
    out.write(
        "{\"metadata-location\":%s,\"config\":%s,\"metadata\":"
            .formatted(
                JSON.writeValueAsString(entry.location()),
                JSON.writeValueAsString(hintsForPolars()))
            .getBytes(UTF_8));
    for (long at = PIECE_BYTES; piece.length == PIECE_BYTES; at += PIECE_BYTES) {
      out.write(piece);
      piece = piece(warehouse, name, at, checksum);
    }
    out.write(piece);
    out.write('}');
    out.close();
  }

  /// A table's config overrides the settings of Iceberg's clients, so it has none of Iceberg's
  /// properties. Polars gets it as `storage_options`, and is the only reader of this name.
  private Map<String, String> hintsForPolars() {
    return reader.storageHints().get("s3.endpoint") instanceof String endpoint
        ? Map.of("aws_endpoint_url", endpoint)
        : Map.of();
  }

  /// Fails at the last piece of a damaged file, so the client gets no complete answer.
  private static byte[] piece(Warehouse warehouse, String name, long at, MetadataChecksum checksum)
      throws IOException {
    byte[] piece = warehouse.store().get(name, at, PIECE_BYTES);
    checksum.add(piece);
    if (piece.length < PIECE_BYTES) {
      checksum.verify(name);
    }
    return piece;
  }

  private String existing(String namespace) throws IOException {
    if (!namespaces().contains(namespace)) {
      throw new HttpError(404, "There is no namespace " + namespace + ".");
    }
    return namespace;
  }

  /// With those of an earlier `iceberg.namespace`.
  private Set<String> namespaces() throws IOException {
    TableNames names = reader.names();
    Set<String> all = new TreeSet<>(List.of(names.namespace(), names.errorsNamespace()));
    reader.log().tables().forEach(each -> all.add(each.name().replaceFirst("\\..*", "")));
    return all;
  }
}
