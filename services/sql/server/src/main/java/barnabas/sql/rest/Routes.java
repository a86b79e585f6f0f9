package barnabas.sql.rest;

import static barnabas.sql.rest.JsonTrees.object;

import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.HttpError;
import barnabas.http.Router;
import barnabas.http.jetty.JettyExchange;
import barnabas.sql.service.Caller;
import barnabas.sql.service.Settings;
import barnabas.sql.service.Sql;
import barnabas.sql.type.SqlRefusal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.eclipse.jetty.io.EofException;

/// Routes requests to the endpoints of the REST API. Shared by all request threads.
final class Routes implements Endpoint<JettyExchange> {
  /// The release of ksqlDB whose API this is. Clients choose their features by it.
  private static final String VERSION = "0.29.0";

  private static final String SERVICE_ID = "default_";
  private static final int REQUESTS_MAX = 1_000;

  private final Admission<Caller> admission;
  private final Sql sql;
  private final Router<Action> routes = new Router<>("This path is not supported.");
  private final Semaphore turns = new Semaphore(REQUESTS_MAX);

  Routes(Admission<Caller> admission, Sql sql) {
    this.admission = admission;
    this.sql = sql;
    var statements = new Statements(sql);
    answer("GET /", _ -> info());
    answer("GET info", _ -> info());
    answer("GET status", call -> object("commandStatuses", statements.statuses(call.caller)));
    answer("GET status/{*}", call -> statements.status(call.caller, call.name));
    answer("GET v1/metadata", _ -> object("version", VERSION, "clusterId", identity()));
    answer("GET v1/metadata/id", _ -> identity());
    answer("GET clusterStatus", call -> clusterStatus(call.exchange.hostAndPort()));
    answer(
        "GET is_valid_property/{*}",
        call -> {
          Settings.check(call.name);
          return true;
        });
    routes.add(
        "POST ksql",
        call -> call.exchange.answer(statements.run(call.arguments(), call.exchange.isShell())));
    routes.add("POST query", this::query);
    routes.add("POST query-stream", this::queryStream);
    routes.add("POST inserts-stream", call -> Inserts.serve(sql, call.exchange, call.caller));
    routes.add("POST close-query", this::closeQuery);
    unsupported("ws/query", "/ws/query (WebSocket) is not supported. Use /query-stream.");
    unsupported("ksql/terminate", "/ksql/terminate is not supported. Use TERMINATE ALL and DROP.");
  }

  @Override
  public void handle(JettyExchange http) throws IOException, InterruptedException {
    try {
      Endpoint.super.handle(http);
    } catch (IOException gone) {
      // Jetty logs no such exception.
      throw new EofException(gone);
    }
  }

  @Override
  public void serve(JettyExchange http) throws IOException {
    if (!turns.tryAcquire()) {
      throw new HttpError(429, REQUESTS_MAX + " requests are already in progress.");
    }
    try {
      route(http);
    } catch (SqlRefusal refusal) {
      throw HttpRefusal.of(refusal);
    } finally {
      turns.release();
    }
  }

  @Override
  public byte[] errorBody(JettyExchange http, HttpError error) {
    return new SqlExchange(http).encode(HttpRefusal.of(error).body());
  }

  private void route(JettyExchange http) throws IOException {
    admission.refuseWebPages(http, ResponseFormat.JSON.contentType(), "application/vnd.ksql");
    var exchange = new SqlExchange(http);
    List<String> path =
        Router.segments(String.valueOf(http.request().getHttpURI().getCanonicalPath()));
    if (path.equals(List.of("healthcheck")) && http.method().matches("GET|HEAD")) {
      health(exchange);
      return;
    }
    Caller caller =
        admission.authenticate(
            http, "sql", "SQL needs the name and password of a user of the broker.");
    exchange.admitted();
    Router.Match<Action> match = routes.match(http.method(), path);
    match.target().run(new Call(exchange, caller, match.variables().getOrDefault("*", "")));
  }

  private void answer(String route, Function<Call, Object> tree) {
    routes.add(route, call -> call.exchange.answer(tree.apply(call)));
  }

  private void unsupported(String path, String message) {
    Action refusal =
        _ -> {
          throw new HttpError(501, message);
        };
    routes.add("GET " + path, refusal);
    routes.add("POST " + path, refusal);
  }

  private void query(Call call) throws IOException {
    boolean delimited = call.exchange.accepted(ResponseFormat.V1) == ResponseFormat.DELIMITED;
    ResponseFormat form = delimited ? ResponseFormat.DELIMITED : ResponseFormat.V1;
    RowStream.serve(sql, call.exchange, call.caller, "ksql", form);
  }

  private void queryStream(Call call) throws IOException {
    ResponseFormat form = call.exchange.accepted(ResponseFormat.DELIMITED);
    RowStream.serve(sql, call.exchange, call.caller, "sql", form);
  }

  private void closeQuery(Call call) throws IOException {
    String id = call.arguments().required("queryId");
    if (!sql.closeQuery(id, call.caller)) {
      throw new HttpError(400, "No query with id " + id);
    }
    call.exchange.write(new byte[0], true);
  }

  /// Unauthenticated, so it gives no reason for a failure; `/info` does.
  private void health(SqlExchange exchange) throws IOException {
    boolean healthy = sql.info().problem().isEmpty();
    Object part = object("isHealthy", healthy);
    exchange.status(healthy ? 200 : 503);
    exchange.answer(
        object(
            "isHealthy",
            healthy,
            "details",
            object("metastore", part, "kafka", part, "commandRunner", part)));
  }

  private Object info() {
    Sql.Info info = sql.info();
    var fields = object("version", VERSION, "kafkaClusterId", info.clusterId());
    fields.put("ksqlServiceId", SERVICE_ID);
    fields.put("serverStatus", info.problem().isEmpty() ? "RUNNING" : "ERROR");
    fields.put("barnabasRelease", info.release());
    fields.put("barnabasTrouble", info.problem());
    return object("KsqlServerInfo", fields);
  }

  private Object identity() {
    Object clusters = object("kafka-cluster", sql.info().clusterId(), "ksql-cluster", SERVICE_ID);
    return object("scope", object("path", List.of(), "clusters", clusters), "id", "");
  }

  private static Object clusterStatus(String self) {
    long nowMs = System.currentTimeMillis();
    var host = object("hostAlive", true, "lastStatusUpdateMs", nowMs);
    host.put("activeStandbyPerQuery", Map.of());
    host.put("hostStoreLags", object("stateStoreLags", Map.of(), "updateTimeMs", nowMs));
    return object("clusterStatus", object(self, host));
  }

  private interface Action {
    void run(Call call) throws IOException;
  }

  /// @param name the variable part of the path
  private record Call(SqlExchange exchange, Caller caller, String name) {
    Arguments arguments() throws IOException {
      return Arguments.of(exchange.body(), caller);
    }
  }
}
