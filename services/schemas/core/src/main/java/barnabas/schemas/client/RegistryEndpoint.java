package barnabas.schemas.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketException;
import java.net.URI;
import java.net.URLEncoder;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Sends requests to the first node of a registry that answers. It uses no proxy and follows no
/// redirect, so that only these URLs receive the password. Thread-safe.
///
/// @param urls without a trailing slash
/// @param tls asked for each request, since certificates are renewed; null for the JDK's default
/// @param authorization the value of the `Authorization` header, if any; asked for each request,
///   since tokens expire
public record RegistryEndpoint(
    List<String> urls,
    @Nullable Supplier<SSLSocketFactory> tls,
    @Nullable Supplier<@Nullable String> authorization) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int CONNECT_TIMEOUT_MS = 5_000;
  private static final int READ_TIMEOUT_MS = 30_000;
  private static final int RESPONSE_BYTES_MAX = 64 << 20;

  public RegistryEndpoint {
    urls = List.copyOf(urls);
    if (urls.isEmpty()) {
      throw new IllegalArgumentException("a registry needs a URL");
    }
  }

  /// Escapes a subject for a path or a query.
  public static String escape(String subject) {
    return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
  }

  /// @throws RegistryException unless a node answers with success
  public JsonNode get(String path) {
    return send("GET", path, null);
  }

  /// @throws RegistryException unless a node answers with success
  public JsonNode send(String method, String path, @Nullable JsonNode body) {
    for (int i = 0; ; i++) {
      try {
        return sendTo(urls.get(i), method, path, body);
      } catch (RegistryException e) {
        if (!e.isRetriable() || i == urls.size() - 1) {
          throw e;
        }
      }
    }
  }

  /// Without the password.
  @Override
  public String toString() {
    return String.join(",", urls);
  }

  private JsonNode sendTo(String url, String method, String path, @Nullable JsonNode body) {
    try {
      HttpURLConnection http = open(url + path);
      http.setRequestMethod(method);
      if (body != null) {
        http.setRequestProperty("Content-Type", "application/vnd.schemaregistry.v1+json");
        http.setDoOutput(true);
        try (OutputStream out = http.getOutputStream()) {
          out.write(JSON.writeValueAsBytes(body));
        }
      }
      int status = http.getResponseCode();
      JsonNode response = read(status < 400 ? http.getInputStream() : http.getErrorStream());
      if (status / 100 == 2 && !response.isMissingNode()) {
        return response;
      }
      String unexpected = url + " answers with status " + status + ", and not as a schema registry";
      throw new RegistryException(
          status,
          response.path("error_code").asInt(),
          response.path("message").asText(unexpected),
          null);
    } catch (IOException e) {
      boolean hungUp = e instanceof SocketException && !(e instanceof ConnectException);
      String hint = hungUp && url.startsWith("http:") ? "; does it need https?" : "";
      throw new RegistryException(
          0, 0, "cannot reach the schema registry at " + url + ": " + e.getMessage() + hint, e);
    }
  }

  private HttpURLConnection open(String url) throws IOException {
    var http = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    if (tls != null && http instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(tls.get());
    }
    http.setConnectTimeout(CONNECT_TIMEOUT_MS);
    http.setReadTimeout(READ_TIMEOUT_MS);
    http.setInstanceFollowRedirects(false);
    http.setRequestProperty("Accept", "application/vnd.schemaregistry.v1+json, application/json");
    if (authorization != null && authorization.get() instanceof String header) {
      http.setRequestProperty("Authorization", header);
    }
    return http;
  }

  /// A missing node if the body is not JSON.
  private static JsonNode read(@Nullable InputStream body) throws IOException {
    try (body) {
      return body == null
          ? MissingNode.getInstance()
          : JSON.readTree(body.readNBytes(RESPONSE_BYTES_MAX));
    } catch (JsonProcessingException _) {
      return MissingNode.getInstance();
    }
  }
}
