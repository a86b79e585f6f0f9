package barnabas.tools.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.http.RestClient;
import barnabas.tools.connection.RestEndpoint;
import barnabas.tools.output.Json;
import barnabas.tools.output.JsonValue;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Client for the REST API of one Connect worker.
final class ConnectRest {
  private static final int ANSWER_MS_MAX = 110_000;
  private static final int ATTEMPTS_MAX = 120;
  private static final long PAUSE_MS = 250;
  private static final String BAD_SETTING = "org.apache.kafka.common.config.ConfigException: ";

  private final RestEndpoint endpoint;
  private final Supplier<RestClient> http;
  private final BlockingAdmin admin;

  private record Response(int status, JsonValue body) {
    String message() {
      return body.at("message").text();
    }

    /// Whether the error is transient and nothing was changed, so that a retry is safe. Connect
    /// answers 409 both during a rebalance and for a name that is taken. Only the message tells the
    /// two cases apart.
    boolean isRetriable(String method) {
      return status == HttpURLConnection.HTTP_UNAVAILABLE
          || (status == HttpURLConnection.HTTP_BAD_GATEWAY && method.equals("GET"))
          || (status == HttpURLConnection.HTTP_CONFLICT && !message().contains("already exists"));
    }
  }

  ConnectRest(String url, BlockingAdmin admin, Map<String, String> client) {
    this.endpoint = new RestEndpoint(url, admin.mechanism(), client);
    this.http = () -> endpoint.client(Map.of("Accept", "application/json"));
    this.admin = admin;
  }

  /// The path of a connector.
  static String path(String connector) {
    return "/connectors/" + RestClient.segment(connector);
  }

  JsonValue get(String path) {
    return send("GET", path, null);
  }

  /// Retries during a rebalance or a restart of the worker.
  ///
  /// @throws ToolFailure with Connect's error message
  JsonValue send(String method, String path, @Nullable Map<String, ?> body) {
    Response answer = once(method, path, body);
    for (int attempt = 1; answer.isRetriable(method) && attempt < ATTEMPTS_MAX; attempt++) {
      admin.pause(PAUSE_MS);
      answer = once(method, path, body);
    }
    if (answer.status() < HttpURLConnection.HTTP_MULT_CHOICE) {
      return answer.body();
    }
    throw new ToolFailure(
        switch (answer.status()) {
          case HttpURLConnection.HTTP_UNAUTHORIZED -> endpoint.unauthorized();
          case HttpURLConnection.HTTP_NOT_FOUND ->
              answer.message() + "; './barnabas connect list' shows the connectors";
          default -> errorMessage(answer.status(), answer.message());
        });
  }

  /// An unresolvable config reference is a user error, although Connect answers it with 500.
  static String errorMessage(int status, String message) {
    return message.startsWith(BAD_SETTING)
        ? message.substring(BAD_SETTING.length())
        : message + " (HTTP " + status + ")" + advice(message);
  }

  private static String advice(String message) {
    return message.matches("(?s).*(NoClassDefFound|NoSuchMethod|NoSuchField)Error.*")
        ? "; the plugin lacks a library, which --with adds, or it was built for another Kafka Connect"
        : "";
  }

  private Response once(String method, String path, @Nullable Map<String, ?> body) {
    try {
      RestClient.Response response =
          http.get()
              .send(
                  method, endpoint.url() + path, body == null ? "" : Json.of(body), ANSWER_MS_MAX);
      try (InputStream in = response.body()) {
        String text = new String(in.readAllBytes(), UTF_8);
        boolean json = response.contentType().contains("json");
        return new Response(
            response.status(), json ? JsonValue.of(text) : new JsonValue(Map.of("message", text)));
      }
    } catch (ConnectException e) {
      throw new ToolFailure(
          "%s can't be reached (%s); the broker's connect.listener says where it listens"
              .formatted(endpoint.url(), e.getMessage()));
    } catch (IOException e) {
      throw new ToolFailure(endpoint.url() + " did not answer: " + e);
    }
  }
}
