package barnabas.http.jdk;

import barnabas.http.Exchange;
import barnabas.http.LimitedBody;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// An exchange of the JDK's server. Owned by its thread.
public record JdkExchange(HttpExchange jdk) implements Exchange {
  @Override
  public String method() {
    return jdk.getRequestMethod();
  }

  @Override
  public String path() {
    return String.valueOf(jdk.getRequestURI().getRawPath());
  }

  @Override
  public @Nullable String header(String name) {
    return jdk.getRequestHeaders().getFirst(name);
  }

  @Override
  public InetSocketAddress peer() {
    return jdk.getRemoteAddress();
  }

  @Override
  public @Nullable SSLSession tlsSession() {
    return jdk instanceof HttpsExchange secure ? secure.getSSLSession() : null;
  }

  @Override
  public InputStream body(long bytesMax) {
    return new LimitedBody(jdk.getRequestBody(), -1, bytesMax);
  }

  @Override
  public void setHeader(String name, String value) {
    jdk.getResponseHeaders().set(name, value);
  }

  @Override
  public boolean isBegun() {
    return jdk.getResponseCode() >= 0;
  }

  @Override
  public void send(int status, byte[] body) throws IOException {
    boolean head = method().equals("HEAD");
    jdk.sendResponseHeaders(status, head ? -1 : body.length);
    if (!head) {
      jdk.getResponseBody().write(body);
      jdk.getResponseBody().flush();
    }
  }
}
