package barnabas.tools.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.auth.PlainClient;
import barnabas.security.ClientSecurity;
import barnabas.security.tls.TlsContext;
import barnabas.tools.connection.Connecting;
import barnabas.tools.connection.WrongPort;
import barnabas.tools.output.Json;
import barnabas.tools.output.JsonValue;
import barnabas.tools.output.ToolFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// Client for the SQL server's REST API. Thread-safe; interrupting a virtual thread ends its
/// request.
final class SqlRest {
  private static final int CONNECT_MS_MAX = 5_000;
  private static final int INFO_MS_MAX = 10_000;
  private static final int ERROR_BYTES_MAX = 4 << 20;
  private static final String HOST = "([\\w.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?";

  private final String url;
  private final String postgres;
  private final @Nullable PlainClient login;
  private final @Nullable TlsContext tls;
  private volatile boolean hasAnswered;

  /// @param postgres where the same server speaks PostgreSQL's protocol; empty if that is unknown
  SqlRest(String url, String postgres, @Nullable PlainClient login, Map<String, String> client) {
    this.url = (url.contains("://") ? url : "http://" + url).replaceFirst("/+$", "");
    this.postgres = postgres;
    this.login = login;
    if (!this.url.matches("https?://" + HOST + "(/[\\w./-]*)?")) {
      throw ToolFailure.usage("--url has the form http://HOST:PORT or https://HOST:PORT");
    } else if (this.url.startsWith("https:")) {
      var secure = new TreeMap<>(client);
      secure.put("security.protocol", "SSL");
      this.tls = ClientSecurity.of(secure).tls();
    } else if (client.getOrDefault("security.protocol", "").matches("(?i).*SSL")
        && !this.url.matches("http://(localhost|127\\.0\\.0\\.1|\\[::1]):\\d+")) {
      throw new ToolFailure(url + " lacks the TLS that the client's properties ask for");
    } else {
      this.tls = null;
    }
  }

  String url() {
    return url;
  }

  String postgres() {
    return postgres;
  }

  /// The server's response to `/info`.
  JsonValue info() {
    try {
      HttpURLConnection http = open("/info");
      http.setReadTimeout(INFO_MS_MAX);
      try (BufferedReader in = answer(http)) {
        return JsonValue.of(in.readAllAsString()).at("KsqlServerInfo");
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /// The lines of the answer, as they come.
  ///
  /// @throws ToolFailure with the server's error message
  BufferedReader post(String path, Map<String, ?> body) throws IOException {
    byte[] bytes = Json.of(body).getBytes(UTF_8);
    HttpURLConnection http = open(path);
    http.setRequestProperty("Content-Type", "application/json");
    http.setDoOutput(true);
    // Otherwise the JDK resends a request whose response was lost.
    http.setFixedLengthStreamingMode(bytes.length);
    try (OutputStream out = http.getOutputStream()) {
      out.write(bytes);
    }
    return answer(http);
  }

  ToolFailure failure(IOException problem) {
    String mistake = hasAnswered ? null : WrongPort.explain(url, problem);
    if (mistake != null) {
      return new ToolFailure(mistake);
    }
    return new ToolFailure(
        switch (problem) {
          case HttpRetryException retry
              when retry.responseCode() == HttpURLConnection.HTTP_UNAUTHORIZED ->
              needsLogin();
          case SSLHandshakeException _ ->
              "TLS with %s failed (%s); %s sets the trust store"
                  .formatted(url, problem.getMessage(), Connecting.CONFIG);
          case ConnectException _, UnknownHostException _ ->
              "%s can't be reached (%s); './barnabas sql --status' says where the SQL server runs"
                  .formatted(url, problem.getMessage());
          default -> "the connection to %s broke (%s)".formatted(url, problem.getMessage());
        });
  }

  private BufferedReader answer(HttpURLConnection http) throws IOException {
    int status = http.getResponseCode();
    if (status < 0) {
      throw new IOException("the response is not HTTP");
    }
    hasAnswered = true;
    boolean ours = String.valueOf(http.getContentType()).matches(".*(json|ksql).*");
    if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
      throw new ToolFailure(needsLogin());
    } else if (status == HttpURLConnection.HTTP_OK && (ours || http.getContentLength() == 0)) {
      return new BufferedReader(new InputStreamReader(http.getInputStream(), UTF_8));
    }
    try (InputStream in = http.getErrorStream()) {
      String text = in == null || !ours ? "" : new String(in.readNBytes(ERROR_BYTES_MAX), UTF_8);
      String message = JsonValue.of(text).at("message").text();
      throw new ToolFailure(
          message.isEmpty()
              ? "%s does not answer as a SQL server (HTTP %d)".formatted(url, status)
              : message);
    }
  }

  private String needsLogin() {
    return login == null
        ? url + " needs a user with a password (SCRAM) in " + Connecting.CONFIG
        : url + " refuses the password of " + login.user();
  }

  private HttpURLConnection open(String path) throws IOException {
    var http = (HttpURLConnection) URI.create(url + path).toURL().openConnection(Proxy.NO_PROXY);
    if (tls != null && http instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(tls.sslContext().getSocketFactory());
    }
    http.setConnectTimeout(CONNECT_MS_MAX);
    http.setInstanceFollowRedirects(false);
    http.setRequestProperty("Accept", "*/*");
    http.setRequestProperty("Barnabas-Problems", "true");
    http.setRequestProperty("Barnabas-Shell", "true");
    if (login != null) {
      byte[] pair = (login.user() + ":" + login.password().reveal()).getBytes(UTF_8);
      http.setRequestProperty("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }
    return http;
  }
}
