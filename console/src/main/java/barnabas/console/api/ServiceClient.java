package barnabas.console.api;

import barnabas.auth.Secret;
import barnabas.client.Topology;
import barnabas.console.http.Binding;
import barnabas.console.user.ApiError;
import barnabas.console.user.User;
import barnabas.http.RestClient;
import barnabas.security.tls.TlsContext;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Calls the REST APIs of SQL and Kafka Connect with a user's own credentials. Thread-safe.
///
/// @param tls the node's, with the certificates that it trusts
public record ServiceClient(@Nullable TlsContext tls) {
  /// Connect gives up after 90 s.
  private static final int ANSWER_MS_MAX = 100_000;

  private static final int ANSWER_BYTES_MAX = 4 << 20;

  /// The live brokers, this one first.
  static List<Topology.Broker> brokers(User user) {
    Topology topology = user.admin().ask((one, reply) -> one.describe(List.of(), reply));
    return topology.brokers().values().stream()
        .sorted(Comparator.comparing(broker -> broker.id() != user.clients().nodeId()))
        .toList();
  }

  /// Encodes a name as one segment of a path.
  static String segment(String name) {
    if (name.matches("\\.*") || name.contains("/")) {
      throw ApiError.invalid("'" + name + "' is not a valid name.");
    }
    return RestClient.segment(name);
  }

  /// @param body null for none
  JsonNode call(User user, String method, String url, @Nullable Object body)
      throws IOException, InterruptedException {
    String json = body == null ? "" : Binding.JSON.writeValueAsString(body);
    try (InputStream in =
        open(user, url, client -> client.send(method, url, json, ANSWER_MS_MAX))) {
      return read(in);
    }
  }

  /// Posts a query, whose rows may come at any time.
  InputStream stream(User user, String url, Object body) throws IOException, InterruptedException {
    String json = Binding.JSON.writeValueAsString(body);
    return open(user, url, client -> client.stream(url, json, ANSWER_MS_MAX));
  }

  /// The body of a successful response.
  private InputStream open(User user, String url, Request request)
      throws IOException, InterruptedException {
    Secret authorization = user.identity().authorization();
    if (authorization == null && user.caller().access() != null) {
      // The service would take the node's certificate for the user's.
      throw ApiError.forbidden(
          "SQL and Connect need a login with a password or a token, not only a certificate.");
    }
    RestClient.Response response;
    try {
      response =
          request.send(new RestClient(tls, authorization, Map.of("Barnabas-Problems", "true")));
    } catch (IOException e) {
      throw new ApiError(502, URI.create(url).getAuthority() + " does not answer: " + e);
    }
    if (response.status() < 300) {
      return response.body();
    }
    try (InputStream in = response.body()) {
      // A 401 would end the user's session with the console.
      int status = response.status() == 401 ? 403 : response.status();
      throw new ApiError(
          status,
          read(in)
              .path("message")
              .asText("The service answered with status " + response.status() + "."));
    }
  }

  private static JsonNode read(InputStream in) throws IOException {
    try {
      return Binding.JSON.readTree(in.readNBytes(ANSWER_BYTES_MAX));
    } catch (JsonProcessingException e) {
      throw new ApiError(
          502, "The service's answer is too long, or is not JSON: " + e.getOriginalMessage());
    }
  }

  private interface Request {
    RestClient.Response send(RestClient client) throws IOException, InterruptedException;
  }
}
