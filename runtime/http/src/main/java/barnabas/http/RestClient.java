package barnabas.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElseGet;

import barnabas.auth.Secret;
import barnabas.security.tls.TlsContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/// A blocking client for JSON APIs. It uses no proxy and follows no redirect, so that only the
/// given URL receives the password. Thread-safe; interrupting a virtual thread ends its request.
///
/// @param tls null for the JDK's trust store
/// @param authorization the value of that header, if any
/// @param headers further ones for each request
public record RestClient(
    @Nullable TlsContext tls, @Nullable Secret authorization, Map<String, String> headers) {
  private static final int CONNECT_MS_MAX = 5_000;

  /// A response of any status, whose body the caller reads and closes.
  ///
  /// @param length -1 if unknown
  public record Response(int status, String contentType, long length, InputStream body) {}

  /// Encodes a name as one segment of a path.
  public static String segment(String name) {
    return URLEncoder.encode(name, UTF_8).replace("+", "%20");
  }

  /// @param json ignored for GET and DELETE
  /// @param timeoutMs for each read; 0 for none
  public Response send(String method, String url, String json, int timeoutMs) throws IOException {
    HttpURLConnection http = open(method, url);
    http.setReadTimeout(timeoutMs);
    return exchange(http, json);
  }

  /// Posts a request whose response may pause for any time once it has begun.
  public Response stream(String url, String json, int beginMsMax)
      throws IOException, InterruptedException {
    HttpURLConnection http = open("POST", url);
    var response = new FutureTask<>(() -> exchange(http, json));
    Thread.startVirtualThread(response);
    try {
      return response.get(beginMsMax, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("no response within " + beginMsMax + " ms", e);
    } finally {
      response.cancel(true);
    }
  }

  private HttpURLConnection open(String method, String url) throws IOException {
    var http = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    if (tls != null && http instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(tls.socketFactory());
    }
    http.setRequestMethod(method);
    http.setConnectTimeout(CONNECT_MS_MAX);
    http.setInstanceFollowRedirects(false);
    headers.forEach(http::setRequestProperty);
    if (authorization != null) {
      http.setRequestProperty("Authorization", authorization.reveal());
    }
    return http;
  }

  private static Response exchange(HttpURLConnection http, String json) throws IOException {
    if (!http.getRequestMethod().matches("GET|DELETE")) {
      byte[] bytes = json.getBytes(UTF_8);
      http.setRequestProperty("Content-Type", "application/json");
      // Otherwise the JDK resends a request whose response was lost.
      http.setFixedLengthStreamingMode(bytes.length);
      http.setDoOutput(true);
      try (OutputStream out = http.getOutputStream()) {
        out.write(bytes);
      }
    }
    int status;
    try {
      status = http.getResponseCode();
    } catch (HttpRetryException unauthorized) {
      status = unauthorized.responseCode();
    }
    if (status < 0) {
      throw new IOException("the response is not HTTP");
    }
    InputStream body = status < 400 ? http.getInputStream() : http.getErrorStream();
    return new Response(
        status,
        String.valueOf(http.getContentType()),
        http.getContentLengthLong(),
        requireNonNullElseGet(body, InputStream::nullInputStream));
  }
}
