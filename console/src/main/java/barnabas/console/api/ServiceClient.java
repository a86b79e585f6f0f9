package barnabas.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.Secret;
import barnabas.client.NodeAdmin;
import barnabas.client.Reply;
import barnabas.client.Topology;
import barnabas.console.http.Binding;
import barnabas.console.user.ApiError;
import barnabas.console.user.User;
import barnabas.security.tls.TlsContext;
import barnabas.wire.DescribeNodeResponse;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Calls the REST APIs of SQL and Kafka Connect with a user's own credentials. Thread-safe.
public final class ServiceClient implements AutoCloseable {
  /// Connect gives up after 90 s.
  private static final Duration ANSWER_TIME_MAX = Duration.ofSeconds(100);

  private static final Duration CONNECT_TIME_MAX = Duration.ofSeconds(5);
  private static final int ANSWER_BYTES_MAX = 4 << 20;

  private final @Nullable TlsContext tls;

  /// Null until it is needed, since it has a thread.
  private @Nullable HttpClient client;

  /// @param tls the node's, with the certificates that it trusts
  public ServiceClient(@Nullable TlsContext tls) {
    this.tls = tls;
  }

  /// One broker's description of its services.
  static DescribeNodeResponse describe(
      User user,
      Topology.Broker broker,
      BiConsumer<NodeAdmin, Reply<DescribeNodeResponse>> question) {
    return user.admin().probe(broker.id(), broker.address(), question);
  }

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
    return URLEncoder.encode(name, UTF_8).replace("+", "%20");
  }

  /// @param body null for none
  JsonNode call(User user, String method, String url, @Nullable Object body)
      throws IOException, InterruptedException {
    try (InputStream in = open(user, method, url, body)) {
      return read(in);
    }
  }

  /// The body of a successful response.
  InputStream open(User user, String method, String url, @Nullable Object body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url))
            .timeout(ANSWER_TIME_MAX)
            .header("Content-Type", "application/json")
            .header("Barnabas-Problems", "true")
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofByteArray(Binding.JSON.writeValueAsBytes(body)));
    Secret authorization = user.identity().authorization();
    if (authorization != null) {
      request.header("Authorization", authorization.reveal());
    } else if (user.caller().access() != null) {
      // The service would take the node's certificate for the user's.
      throw ApiError.forbidden(
          "SQL and Connect need a login with a password or a token, not only a certificate.");
    }
    HttpResponse<InputStream> response;
    try {
      response = client().send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    } catch (IOException e) {
      throw new ApiError(502, URI.create(url).getAuthority() + " does not answer: " + e);
    }
    if (response.statusCode() < 300) {
      return response.body();
    }
    try (InputStream in = response.body()) {
      // A 401 would end the user's session with the console.
      int status = response.statusCode() == 401 ? 403 : response.statusCode();
      throw new ApiError(
          status,
          read(in).path("message").asText("The service answered with status " + status + "."));
    }
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.shutdownNow();
    }
  }

  private synchronized HttpClient client() {
    if (client == null) {
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .proxy(HttpClient.Builder.NO_PROXY)
              .connectTimeout(CONNECT_TIME_MAX)
              .executor(Thread::startVirtualThread);
      client = (tls == null ? builder : builder.sslContext(tls.sslContext())).build();
    }
    return client;
  }

  private static JsonNode read(InputStream in) throws IOException {
    try {
      return Binding.JSON.readTree(in.readNBytes(ANSWER_BYTES_MAX));
    } catch (JsonProcessingException e) {
      throw new ApiError(
          502, "The service's answer is too long, or is not JSON: " + e.getOriginalMessage());
    }
  }
}
