package barnabas.sql.server;

import barnabas.process.BrokerLog;
import barnabas.process.Message;
import barnabas.process.Pipe;
import barnabas.sql.engine.Engine;
import barnabas.sql.engine.Job;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Runs a typical first session, so that the AOT cache contains its classes. Flink has its own
/// training run.
public final class TrainingRun {
  private static final long SECONDS_MAX = 60;
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);

  private static final List<String> STATEMENTS =
      List.of(
          "CREATE STREAM sales (id VARCHAR KEY, amount DOUBLE)"
              + " WITH (KAFKA_TOPIC='sales', VALUE_FORMAT='JSON', PARTITIONS=1);",
          "CREATE TABLE shops (id VARCHAR PRIMARY KEY, town VARCHAR)"
              + " WITH (KAFKA_TOPIC='shops', VALUE_FORMAT='JSON', PARTITIONS=1);",
          "INSERT INTO sales (id, amount) VALUES ('a', 1.5);",
          "INSERT INTO shops (id, town) VALUES ('a', 'Leeds');",
          "CREATE TABLE totals AS SELECT id, SUM(amount) AS total FROM sales"
              + " WINDOW TUMBLING (SIZE 10 MINUTES) GROUP BY id EMIT CHANGES;",
          "SHOW STREAMS; SHOW TOPICS; SHOW QUERIES; DESCRIBE sales EXTENDED;");

  private static final List<String> QUERIES =
      List.of(
          "SELECT * FROM sales WHERE amount > 1 LIMIT 10;",
          "SELECT UCASE(town) FROM shops WHERE id = 'a';",
          "SELECT id, COUNT(*) FROM sales GROUP BY id EMIT CHANGES;");

  private TrainingRun() {}

  /// Arguments: the address of a broker without data, and a folder for tables. Its exit code says
  /// whether all was accepted.
  public static void main(String[] arguments) {
    Pipe printed = (kind, fields) -> System.out.print(Message.of(kind, fields).line());
    BrokerLog.begin(printed);
    boolean accepted =
        CompletableFuture.supplyAsync(() -> rehearse(arguments[0], Path.of(arguments[1]), printed))
            .completeOnTimeout(false, SECONDS_MAX, TimeUnit.SECONDS)
            .whenComplete((_, failure) -> System.out.println(failure == null ? "done" : failure))
            .exceptionally(_ -> false)
            .join();
    System.exit(accepted ? 0 : 1);
  }

  private static boolean rehearse(String bootstrap, Path tables, Pipe printed) {
    var settings =
        new SqlServer.Settings(
            Map.of("bootstrap.servers", bootstrap), "", tables, ANY_PORT, ANY_PORT, null);
    var gate = new BrokerGate(null, new AuthCache(printed, System::nanoTime), false, false);
    try (SqlServer server = SqlServer.open(settings, gate, new NoEngine());
        HttpClient client = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
      String url = "http://127.0.0.1:" + server.restPort();
      boolean accepted = true;
      for (String statement : STATEMENTS) {
        accepted &= post(client, url + "/ksql", "ksql", statement);
      }
      for (String query : QUERIES) {
        // The push query fails, because there is no engine.
        post(client, url + "/query", "ksql", query);
        post(client, url + "/query-stream", "sql", query);
      }
      new Heartbeat(server.service(), printed).beat();
      return accepted;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean post(HttpClient client, String url, String field, String text) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"" + field + "\":\"" + text + "\"}"))
            .build();
    HttpResponse<String> response =
        client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    System.out.println(text + "\n  " + response.statusCode() + " " + response.body());
    return response.statusCode() == 200;
  }

  private record NoEngine() implements Engine {
    @Override
    public void start(Job job, Listener listener) {
      var _ =
          CompletableFuture.runAsync(
              job.persistent()
                  ? listener::running
                  : () -> listener.failed("this is a training run"));
    }

    @Override
    public CompletableFuture<Void> stop(String id) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> remove(String id) {
      return stop(id);
    }

    @Override
    public void close() {}
  }
}
