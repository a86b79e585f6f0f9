package barnabas.tools.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.text.ToolFailure;
import barnabas.auth.ClientMechanism;
import barnabas.http.RestClient;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.RestEndpoint;
import barnabas.tools.connection.WrongPort;
import barnabas.tools.output.Json;
import barnabas.tools.output.JsonValue;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// Client for the SQL server's REST API. Thread-safe; interrupting a virtual thread ends its
/// request.
final class SqlRest {
  private static final int INFO_MS_MAX = 10_000;
  private static final int ERROR_BYTES_MAX = 4 << 20;

  private final RestEndpoint endpoint;
  private final Supplier<RestClient> http;
  private final String postgres;
  private volatile boolean hasAnswered;

  /// @param postgres where the same server speaks PostgreSQL's protocol; empty if that is unknown
  SqlRest(
      String url, String postgres, @Nullable ClientMechanism login, Map<String, String> client) {
    this.endpoint = new RestEndpoint(RestEndpoint.checkedUrl("--url", url), login, client);
    this.http =
        () ->
            endpoint.client(
                Map.of("Accept", "*/*", "Barnabas-Problems", "true", "Barnabas-Shell", "true"));
    this.postgres = postgres;
  }

  String url() {
    return endpoint.url();
  }

  String postgres() {
    return postgres;
  }

  /// The server's response to `/info`.
  JsonValue info() {
    try (BufferedReader in = answer(http.get().send("GET", url() + "/info", "", INFO_MS_MAX))) {
      return JsonValue.of(in.readAllAsString()).at("KsqlServerInfo");
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /// The lines of the response, as they arrive.
  ///
  /// @throws ToolFailure with the server's error message
  BufferedReader post(String path, Map<String, ?> body) throws IOException {
    return answer(http.get().send("POST", url() + path, Json.of(body), 0));
  }

  ToolFailure failure(IOException problem) {
    String url = url();
    String mistake = hasAnswered ? null : WrongPort.explain(url, problem);
    if (mistake != null) {
      return new ToolFailure(mistake);
    }
    return new ToolFailure(
        switch (problem) {
          case SSLHandshakeException _ ->
              "TLS with %s failed (%s); %s sets the trust store"
                  .formatted(url, problem.getMessage(), ConnectionOptions.CONFIG);
          case ConnectException _, UnknownHostException _ ->
              "%s can't be reached (%s); './barnabas sql --status' says where the SQL server runs"
                  .formatted(url, problem.getMessage());
          default -> "the connection to %s broke (%s)".formatted(url, problem.getMessage());
        });
  }

  private BufferedReader answer(RestClient.Response response) throws IOException {
    int status = response.status();
    hasAnswered = true;
    boolean ours = response.contentType().matches(".*(json|ksql).*");
    if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
      throw new ToolFailure(endpoint.unauthorized());
    } else if (status == HttpURLConnection.HTTP_OK && (ours || response.length() == 0)) {
      return new BufferedReader(new InputStreamReader(response.body(), UTF_8));
    }
    try (InputStream in = response.body()) {
      String text = !ours ? "" : new String(in.readNBytes(ERROR_BYTES_MAX), UTF_8);
      String message = JsonValue.of(text).at("message").text();
      throw new ToolFailure(
          message.isEmpty()
              ? "%s does not answer as a SQL server (HTTP %d)".formatted(url(), status)
              : message);
    }
  }
}
